package io.distsync.boot.internal.job;

import io.distsync.boot.EachShard;
import io.distsync.boot.SyncJob;
import io.distsync.boot.SyncShardGroups;
import io.distsync.boot.autoconfigure.SyncLifecycleProperties;
import io.distsync.boot.autoconfigure.job.JobTransactions;
import io.distsync.boot.internal.TestClockCustomizer;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.log.LogLimiter;
import io.distsync.internal.message.Text;
import io.distsync.job.JobOptions;
import io.distsync.job.JobSchedule;
import io.distsync.job.JobTask;
import io.distsync.job.SyncJobs;
import io.distsync.shard.ShardGroup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.util.function.SingletonSupplier;

/** Keeps the jobs of this node in line with the current values of their {@link SyncJob} annotations. Thread-safe. */
public final class DeclaredJobs {

    private static final Logger log = LoggerFactory.getLogger(DeclaredJobs.class);

    private final ConfigurableListableBeanFactory beans;
    private final SyncJobs jobs;
    private final JobSchedulers schedulers;
    private final JobAttributes.Defaults defaults;
    private final List<Declaration> declarations = new ArrayList<>();
    private final Map<String, Plan> enabled = new HashMap<>();

    /** One annotation. Its group and its task are not live, so they keep the values with which the job was first enabled. */
    private record Declaration(
            String name,
            JobMethod method,
            JobAttributes attributes,
            Supplier<Optional<TaskScheduler>> scheduler,
            Supplier<Optional<ShardGroup>> group,
            Supplier<JobTask> task) {

        /** Reads the live attributes, and returns nothing if the job is disabled. */
        Optional<Plan> plan() {
            JobOptions options = attributes.options();
            return Optional.ofNullable(attributes.schedule())
                    .map(schedule -> new Plan(this, schedule, options, attributes.optionTexts()));
        }
    }

    private record Plan(Declaration job, JobSchedule schedule, JobOptions options, List<String> optionTexts) {

        /** A schedule that differs from the one before the dash was never in force, so it has missed nothing. */
        Plan afterDisabling() {
            return new Plan(job, schedule, options.withoutCatchUpOnChange(), optionTexts);
        }

        boolean isSameAs(@Nullable Plan other) {
            return other != null
                    && job.equals(other.job)
                    && schedule.description().equals(other.schedule.description())
                    && optionTexts.equals(other.optionTexts);
        }
    }

    public DeclaredJobs(
            ConfigurableListableBeanFactory beans,
            SyncJobs jobs,
            JobSchedulers schedulers,
            JobAttributes.Defaults defaults) {
        this.beans = beans;
        this.jobs = jobs;
        this.schedulers = schedulers;
        this.defaults = defaults;
    }

    /** Validates and schedules the jobs of a method, and returns whether this node runs any of them. */
    boolean add(JobMethod method) {
        List<Declaration> added = JobMethod.jobsOf(method.method()).stream()
                .map(job -> declare(method, job))
                .toList();
        synchronized (this) {
            List<Plan> plans = plansOf(added);
            plans.forEach(this::enable);
            declarations.addAll(added);
            return !plans.isEmpty() && defaults.properties().enabled();
        }
    }

    private Declaration declare(JobMethod method, SyncJob job) {
        JobAttributes attributes =
                new JobAttributes(method.described(), job, new EmbeddedValueResolver(beans), defaults);
        var scheduler = attributes.read("scheduler", job.scheduler(), schedulers::find);
        return new Declaration(
                attributes.name(),
                method,
                attributes,
                scheduler,
                SingletonSupplier.of(() -> groupOf(method, attributes)),
                SingletonSupplier.of(() -> taskOf(method, attributes, scheduler)));
    }

    /** Schedules each job again whose attributes have changed. A running attempt continues with its former options. */
    public synchronized void refresh() {
        List<Plan> plans = plansOf(declarations);
        Set<String> wasEnabled = Set.copyOf(enabled.keySet());
        for (Plan former : List.copyOf(enabled.values())) {
            if (plans.stream().noneMatch(former::isSameAs)) {
                enabled.remove(former.job().name());
                jobs.unschedule(former.job().name());
                if (plans.stream()
                        .noneMatch(plan -> plan.job().name().equals(former.job().name()))) {
                    logChange(
                            former,
                            "is disabled on this node, and catches up if its schedule returns. Use 'manual' to prevent that");
                }
            }
        }
        plans.stream()
                .filter(plan -> !plan.isSameAs(enabled.get(plan.job().name())))
                .forEach(plan -> {
                    enable(wasEnabled.contains(plan.job().name()) ? plan : plan.afterDisabling());
                    logChange(plan, "has a new schedule or new options");
                });
    }

    private static void logChange(Plan plan, String change) {
        LogEvent.JOBS_RESCHEDULED
                .on(log)
                .log("Job '{}' {}", Text.quote(plan.job().name()), change);
    }

    private static List<Plan> plansOf(List<Declaration> declared) {
        return declared.stream().flatMap(job -> job.plan().stream()).toList();
    }

    private void enable(Plan plan) {
        Declaration job = plan.job();
        requireUnique(job);
        ShardGroup group = job.group().get().orElse(null);
        if (defaults.properties().enabled()) {
            schedulers.whenConfigured(() -> job.attributes().checkSchedulerZone(job.scheduler()));
            schedule(plan, group, job.task().get());
        }
        enabled.put(job.name(), plan);
    }

    private void requireUnique(Declaration job) {
        Plan rival = enabled.get(job.name());
        if (rival != null) {
            JobMethod other = rival.job().method();
            throw job.method()
                    .described()
                    .invalid(
                            "of bean '" + job.method().beanName() + "' has the name '" + Text.quote(job.name())
                                    + "', as does " + other.described().place() + " of bean '" + other.beanName()
                                    + "'.",
                            "Give each job its own name.");
        }
    }

    private Optional<ShardGroup> groupOf(JobMethod method, JobAttributes attributes) {
        return Optional.ofNullable(AnnotatedElementUtils.findMergedAnnotation(method.method(), EachShard.class))
                .map(each -> attributes.read("@EachShard", each.value(), beans.getBean(SyncShardGroups.class)::group));
    }

    private JobTask taskOf(JobMethod method, JobAttributes attributes, Supplier<Optional<TaskScheduler>> scheduler) {
        boolean testClock = beans.getBeanNamesForType(TestClockCustomizer.class).length > 0;
        FormerLock lock = FormerLock.of(method, attributes, beans, testClock).orElse(null);
        if (finishesInTransaction(method)) {
            RollbackRules.warnOfExemptions(method);
        }
        boolean keepAlive = beans.getBean(SyncLifecycleProperties.class).keepAlive();
        return new MethodTask(method, beans, jobs, scheduler, keepAlive, lock, testClock, new LogLimiter());
    }

    private boolean finishesInTransaction(JobMethod method) {
        return method.isTransactional()
                && beans.getBeanProvider(JobTransactions.class).stream().anyMatch(JobTransactions::canJoin);
    }

    private void schedule(Plan plan, @Nullable ShardGroup group, JobTask task) {
        JobOptions options =
                finishesInTransaction(plan.job().method()) ? plan.options().transactional() : plan.options();
        try {
            if (group == null) {
                jobs.schedule(plan.job().name(), plan.schedule(), options, task);
            } else {
                jobs.scheduleForEachShard(plan.job().name(), group, plan.schedule(), options, task);
            }
        } catch (IllegalArgumentException e) {
            throw plan.job()
                    .method()
                    .described()
                    .invalid("cannot be scheduled: " + e.getMessage(), "Give each job its own name.");
        }
    }
}
