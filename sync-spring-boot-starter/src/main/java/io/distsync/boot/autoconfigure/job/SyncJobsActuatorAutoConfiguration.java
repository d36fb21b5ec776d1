package io.distsync.boot.autoconfigure.job;

import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.boot.internal.job.JobDescriptors;
import io.distsync.boot.internal.job.JobsSection;
import io.distsync.boot.internal.job.MicrometerJobMetrics;
import io.distsync.job.JobStatus;
import io.distsync.job.SyncJobs;
import io.distsync.time.TimeSource;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.function.Supplier;
import org.springframework.aot.hint.annotation.RegisterReflectionForBinding;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Auto-configuration for the meters and the health of {@link SyncJobs}. */
@AutoConfiguration(
        after = SyncJobsAutoConfiguration.class,
        afterName = {
            "org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration",
            "org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration"
        })
@ConditionalOnBean(SyncProperties.class)
@ConditionalOnSingleCandidate(SyncJobs.class)
public final class SyncJobsActuatorAutoConfiguration {

    @Bean
    @RegisterReflectionForBinding(JobDescriptors.Job.class)
    JobsSection syncJobsSection(ObjectProvider<SyncJobs> jobs) {
        return new JobsSection(status(jobs));
    }

    private static Supplier<List<JobStatus>> status(ObjectProvider<SyncJobs> jobs) {
        return () -> jobs.getObject().status();
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    @ConditionalOnBean(MeterRegistry.class)
    static class MetricsConfiguration {

        @Bean
        MicrometerJobMetrics syncJobMetrics(
                MeterRegistry registry, ObjectProvider<SyncJobs> jobs, TimeSource time, SyncProperties properties) {
            return new MicrometerJobMetrics(
                    registry, status(jobs), time, properties.metrics().maxTopics());
        }
    }
}
