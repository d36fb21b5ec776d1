package io.distsync.boot.autoconfigure.job;

import io.distsync.boot.EachShard;
import io.distsync.boot.SyncJob;
import io.distsync.boot.SyncShardGroups;
import io.distsync.boot.autoconfigure.method.InterceptedMethod;
import io.distsync.boot.internal.method.BeanMethods;
import io.distsync.internal.message.Text;
import io.distsync.job.JobOptions;
import io.distsync.job.JobSchedule;
import io.distsync.job.JobTask;
import io.distsync.job.SyncJobs;
import io.distsync.shard.ShardGroup;
import io.distsync.time.Scheduler;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.Environment;

/** Validates and schedules the {@link SyncJob} methods of the context after all singletons are created. */
final class JobScanner implements SmartInitializingSingleton, DisposableBean {

    private final ConfigurableListableBeanFactory beans;
    private final SyncJobs jobs;
    private final JobAttributes.Defaults defaults;
    private final Map<String, JobMethod> methods = new HashMap<>();
    private final Set<String> declaredNames = new HashSet<>();
    private volatile boolean scanned;
    private volatile @Nullable ForeignRuns foreignRuns;

    JobScanner(ConfigurableListableBeanFactory beans, SyncJobs jobs, JobAttributes.Defaults defaults) {
        this.beans = beans;
        this.jobs = jobs;
        this.defaults = defaults;
    }

    @Override
    public void afterSingletonsInstantiated() {
        BeanMethods.forEach(beans, SyncJob.class, (beanName, type, method, annotation) -> {
            declaredNames.add(annotation.name());
            InterceptedMethod described = InterceptedMethod.of(SyncJob.class, method, type);
            add(
                    new JobMethod(beanName, type, method, described),
                    new JobAttributes(described, annotation, new EmbeddedValueResolver(beans), defaults));
        });
        scanned = true;
        SyncJobsProperties properties = defaults.properties();
        if (!methods.isEmpty() && properties.enabled() && properties.namespace() == null && defaults.clustered()) {
            foreignRuns =
                    new ForeignRuns(jobs, beans.getBean(Environment.class), Scheduler.threaded("distsync-jobs-check"));
        }
    }

    /** Rejects a job that appears only after the scan, because it would never run. */
    void requireScanned(InterceptedMethod method, SyncJob annotation) {
        if (scanned && !declaredNames.contains(annotation.name())) {
            throw method.invalid(
                    "is not scheduled, because the declared type of its bean did not show it at startup.",
                    "Declare the bean with its own class, or as a singleton that is not lazy.");
        }
    }

    @Override
    public void destroy() {
        if (foreignRuns != null) {
            foreignRuns.close();
        }
    }

    private void add(JobMethod method, JobAttributes attributes) {
        String name = attributes.name();
        JobSchedule schedule = attributes.schedule();
        JobOptions options = attributes.options();
        if (schedule == null) {
            return;
        }
        requireUnique(name, method);
        ShardGroup group = group(method, attributes);
        if (!defaults.properties().enabled()) {
            return;
        }
        if (beans.isSingleton(method.beanName())) { // A lazy bean must fail now, instead of at its first run.
            method.checkProxy(beans.getBean(method.beanName()));
        }
        JobTask task = new MethodTask(
                method,
                beans,
                jobs,
                beans.getBeanProvider(JobTransactions.class).getIfAvailable(),
                FormerLock.of(method, attributes, beans).orElse(null));
        try {
            if (group == null) {
                jobs.schedule(name, schedule, options, task);
            } else {
                jobs.scheduleForEachShard(name, group, schedule, options, task);
            }
        } catch (IllegalArgumentException e) {
            throw method.described().invalid("cannot be scheduled: " + e.getMessage(), "Give each job its own name.");
        }
    }

    private void requireUnique(String name, JobMethod method) {
        JobMethod other = methods.putIfAbsent(name, method);
        if (other != null) {
            throw method.described()
                    .invalid(
                            "of bean '" + method.beanName() + "' has the name '" + Text.quote(name) + "', as does "
                                    + other.described().place() + " of bean '" + other.beanName() + "'.",
                            "Give each job its own name.");
        }
    }

    private @Nullable ShardGroup group(JobMethod method, JobAttributes attributes) {
        EachShard each = AnnotatedElementUtils.findMergedAnnotation(method.method(), EachShard.class);
        return each == null
                ? null
                : attributes.read("@EachShard", each.value(), beans.getBean(SyncShardGroups.class)::group);
    }
}
