package io.distsync.boot.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.metrics.SyncMetricsAutoConfiguration;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

class SyncJdbcMetricsAutoConfigurationTest {

    @Test
    void gaugesFollowTheMetersOfTheStarter() {
        ApplicationContextRunner application = new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(SyncAutoConfiguration.class, SyncJdbcMetricsAutoConfiguration.class))
                .withBean(MeterRegistry.class, SimpleMeterRegistry::new)
                .withPropertyValues("sync.mode=local");

        application.run(context -> assertThat(context).doesNotHaveBean("syncJdbcMeters"));
        application
                .withConfiguration(AutoConfigurations.of(SyncMetricsAutoConfiguration.class))
                .run(context -> assertThat(context).hasBean("syncJdbcMeters"));
    }
}
