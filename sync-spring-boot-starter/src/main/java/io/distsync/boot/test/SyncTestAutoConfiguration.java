package io.distsync.boot.test;

import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.boot.internal.TestClockCustomizer;
import io.distsync.internal.backend.SimulatedConnection;
import io.distsync.job.SyncJobs;
import java.time.Duration;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;

/** Auto-configuration for the in-memory store of {@link AutoConfigureSync} tests. */
@AutoConfiguration(before = SyncAutoConfiguration.class)
public final class SyncTestAutoConfiguration {

    /** About one round trip to a server on the same machine. */
    private static final Duration DELAY = Duration.ofNanos(200_000);

    @Bean
    LocalSyncBackend syncTestBackend(ObjectProvider<SyncProperties> properties) {
        LocalSyncBackend.Builder builder = LocalSyncBackend.builder();
        properties.ifAvailable(it ->
                builder.maxPayloadBytes(Math.toIntExact(it.maxPayloadSize().toBytes())));
        return builder.build();
    }

    /** Takes precedence over a backend that the application defines. */
    @Bean
    @Primary
    SimulatedConnection syncTestConnection(LocalSyncBackend syncTestBackend) {
        return new SimulatedConnection(syncTestBackend, DELAY);
    }

    @Bean
    SyncTestStore syncTestStore(
            LocalSyncBackend syncTestBackend, SimulatedConnection connection, ConfigurableListableBeanFactory beans) {
        return new SyncTestStore(syncTestBackend, connection, beans);
    }

    /** Jobs that the application defines itself keep their own clock. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnMissingBean(value = SyncJobs.class, search = SearchStrategy.CURRENT)
    static class JobsConfiguration {

        private final TestClock clock = new TestClock();

        @Bean
        TestClockCustomizer syncTestJobClock() {
            return builder -> builder.clock(clock);
        }

        @Bean
        JobResults syncTestJobResults() {
            return new JobResults();
        }

        @Bean
        SyncTestJobs syncTestJobs(ObjectProvider<SyncJobs> jobs, JobResults results) {
            return new SyncTestJobs(jobs, clock, results);
        }

        @Bean
        JobIsolation syncTestJobIsolation(SyncTestJobs jobs, JobResults results) {
            return new JobIsolation(jobs, results);
        }
    }
}
