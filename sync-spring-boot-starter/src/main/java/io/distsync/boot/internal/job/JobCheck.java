package io.distsync.boot.internal.job;

import io.distsync.boot.SyncJob;
import io.distsync.boot.autoconfigure.ActiveService;
import io.distsync.boot.internal.method.AnnotationCheck;
import io.distsync.boot.internal.method.SchedulerQualifiers;
import io.distsync.job.JobOptions;
import java.time.ZoneId;
import java.util.List;
import java.util.Set;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** Connects the attributes of {@link SyncJob} to live configuration. */
public final class JobCheck implements AnnotationCheck<SyncJob> {

    private final ConfigurableListableBeanFactory beans;
    private final Environment environment;
    private volatile Runnable onRefresh = () -> {};

    public JobCheck(ConfigurableListableBeanFactory beans, Environment environment) {
        this.beans = beans;
        this.environment = environment;
    }

    public void onRefresh(Runnable action) {
        onRefresh = action;
    }

    @Override
    public Class<SyncJob> type() {
        return SyncJob.class;
    }

    @Override
    public void check(Candidate<SyncJob> candidate) {
        SyncJob job = candidate.annotation();
        if (!JobMethod.jobsOf(candidate.method()).contains(job)) {
            return;
        }
        JobMethod method = JobMethod.of(candidate.beanName(), candidate.beanType(), candidate.method());
        JobAttributes attributes = new JobAttributes(method.described(), job, candidate::evaluate, defaults(candidate));
        String name = attributes.name();
        JobOptions unusedOptions = attributes.options();
        Object unusedScheduler = attributes.read(
                "scheduler",
                job.scheduler(),
                text -> candidate.isStarted()
                        ? beans.getBean(JobSchedulers.class).find(text)
                        : SchedulerQualifiers.require(text, beans));
        if (attributes.schedule() == null) {
            return;
        }
        if (!candidate.claim(name, List.of(candidate.beanName(), candidate.method(), job))) {
            throw method.described().invalid("has the name of another job.", "Give each job its own name.");
        }
        if (candidate.isStarted()
                && attributes.defaults().properties().enabled()
                && beans.containsSingleton(candidate.beanName())) {
            JobTarget.check(method, beans);
            attributes.checkSchedulerZone(
                    attributes.read("scheduler", job.scheduler(), beans.getBean(JobSchedulers.class)::find));
        }
    }

    private JobAttributes.Defaults defaults(Candidate<SyncJob> candidate) {
        SyncJobsProperties properties = Binder.get(environment).bindOrCreate("sync.jobs", SyncJobsProperties.class);
        return candidate.isStarted()
                ? JobAttributes.Defaults.of(properties, beans.getBean(ActiveService.class))
                : new JobAttributes.Defaults(properties, ZoneId.systemDefault(), false);
    }

    @Override
    public Set<String> liveAttributes() {
        return JobAttributes.LIVE;
    }

    @Override
    public void refresh() {
        onRefresh.run();
    }
}
