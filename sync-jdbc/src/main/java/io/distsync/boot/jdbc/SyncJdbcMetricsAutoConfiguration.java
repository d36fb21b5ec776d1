package io.distsync.boot.jdbc;

import io.distsync.SyncService;
import io.distsync.boot.autoconfigure.ActiveService;
import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.boot.autoconfigure.metrics.SyncMetricsAutoConfiguration;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;

/** Auto-configuration for the gauges of a {@link SyncService} that uses PostgreSQL. */
@AutoConfiguration(after = SyncMetricsAutoConfiguration.class)
@ConditionalOnClass({MeterBinder.class, SyncProperties.class})
@ConditionalOnBean(SyncMetricsAutoConfiguration.class)
public final class SyncJdbcMetricsAutoConfiguration {

    @Bean
    MeterBinder syncJdbcMeters(SyncService bean, ObjectProvider<ActiveService> active) {
        SyncService service = ActiveService.of(active, bean);
        return registry -> {
            if (service.status().backend().name().equals("jdbc")) {
                for (JdbcMeter meter : JdbcMeter.values()) {
                    meter.gauge(service, it -> meter.read(it.status().backend()))
                            .register(registry);
                }
            }
        };
    }
}
