package io.distsync.boot.autoconfigure.job;

import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.boot.internal.UsedRecipe;
import io.distsync.job.JobStatus;
import io.distsync.job.SyncJobs;
import io.distsync.time.TimeSource;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.function.Supplier;
import org.springframework.aot.hint.annotation.RegisterReflectionForBinding;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/** Auto-configuration for the meters and the health of {@link SyncJobs}. */
@AutoConfiguration(
        after = SyncJobsAutoConfiguration.class,
        afterName = {
            "org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration",
            "org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration"
        })
@ConditionalOnBean(SyncProperties.class)
@ConditionalOnSingleCandidate(SyncJobs.class)
@Lazy
public final class SyncJobsActuatorAutoConfiguration {

    @Bean
    @RegisterReflectionForBinding(JobDescriptors.Job.class)
    JobsSection syncJobsSection(BeanFactory beans) {
        return new JobsSection(status(beans));
    }

    private static Supplier<List<JobStatus>> status(BeanFactory beans) {
        UsedRecipe<SyncJobs> jobs = new UsedRecipe<>(beans, SyncJobs.class);
        return () -> jobs.isUsed() ? beans.getBean(SyncJobs.class).status() : List.of();
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    @ConditionalOnBean(MeterRegistry.class)
    static class MetricsConfiguration {

        @Bean
        MicrometerJobMetrics syncJobMetrics(
                MeterRegistry registry, BeanFactory beans, TimeSource time, SyncProperties properties) {
            return new MicrometerJobMetrics(
                    registry, status(beans), time, properties.metrics().maxTopics());
        }
    }
}
