package io.distsync.boot.autoconfigure.metrics;

import io.distsync.SyncMetrics;
import io.distsync.SyncService;
import io.distsync.boot.autoconfigure.ActiveService;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.boot.internal.metrics.BackendMeters;
import io.distsync.boot.internal.metrics.LeaderMeters;
import io.distsync.boot.internal.metrics.MicrometerHoldMetrics;
import io.distsync.boot.internal.metrics.MicrometerSyncMetrics;
import io.distsync.boot.internal.metrics.RegistrationMeters;
import io.distsync.boot.internal.metrics.ServiceMeters;
import io.distsync.boot.internal.restore.LossStatusSection;
import io.distsync.lease.HoldMetrics;
import io.distsync.lock.SyncLocks;
import io.distsync.registry.SyncRegistry;
import io.distsync.semaphore.SyncSemaphores;
import io.distsync.time.TimeSource;
import io.micrometer.core.instrument.MeterRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/** Auto-configuration for the meters of the {@link SyncService}. */
@AutoConfiguration(
        after = SyncAutoConfiguration.class,
        afterName = {
            "org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration",
            "org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration"
        })
@ConditionalOnClass(MeterRegistry.class)
@ConditionalOnBean({SyncService.class, SyncProperties.class, MeterRegistry.class})
public final class SyncMetricsAutoConfiguration {

    /** The service depends on this bean, so the gauges look up the service lazily. */
    @Bean
    @ConditionalOnMissingBean(SyncMetrics.class)
    MicrometerSyncMetrics syncMetrics(
            MeterRegistry registry,
            ObjectProvider<SyncService> service,
            ObjectProvider<ActiveService> active,
            ObjectProvider<SyncRegistry> registries,
            TimeSource time,
            SyncProperties properties) {
        int maxTopics = properties.metrics().maxTopics();
        return new MicrometerSyncMetrics(
                registry,
                new ServiceMeters(registry, registries, maxTopics),
                () -> ActiveService.of(active, service.getObject()),
                time,
                maxTopics);
    }

    @Bean
    @ConditionalOnMissingBean(HoldMetrics.class)
    MicrometerHoldMetrics syncLockMetrics(MeterRegistry registry, ObjectProvider<SyncLocks> locks) {
        return new MicrometerHoldMetrics(
                registry,
                MicrometerHoldMetrics.Recipe.LOCKS,
                () -> locks.stream().flatMap(each -> each.status().stream()).toList());
    }

    /** This bean is injected only by name. An unqualified {@link HoldMetrics} bean applies to locks. */
    @Bean(defaultCandidate = false)
    @ConditionalOnMissingBean(name = "syncSemaphoreMetrics")
    MicrometerHoldMetrics syncSemaphoreMetrics(MeterRegistry registry, ObjectProvider<SyncSemaphores> semaphores) {
        return new MicrometerHoldMetrics(
                registry,
                MicrometerHoldMetrics.Recipe.SEMAPHORES,
                () -> semaphores.stream()
                        .flatMap(each -> each.status().stream())
                        .toList());
    }

    @Bean
    LeaderMeters syncLeaderMeters(MeterRegistry registry) {
        return new LeaderMeters(registry);
    }

    @Bean
    RegistrationMeters syncRegistrationMeters(ObjectProvider<SyncRegistry> registries) {
        return new RegistrationMeters(registries);
    }

    /** These meters need the service, so they are bound separately, after all beans are created. */
    @Bean
    BackendMeters syncBackendMeters(
            SyncService service,
            ObjectProvider<ActiveService> active,
            TimeSource time,
            ObjectProvider<LossStatusSection> losses) {
        return new BackendMeters(ActiveService.of(active, service), time, losses);
    }
}
