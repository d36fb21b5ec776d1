package io.distsync.boot.autoconfigure.health;

import io.distsync.SyncService;
import io.distsync.boot.autoconfigure.ActiveService;
import io.distsync.boot.autoconfigure.StatusSection;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.boot.internal.health.DegradedStatusOrder;
import io.distsync.boot.internal.health.EurekaHealthCheck;
import io.distsync.boot.internal.health.SyncHealthIndicator;
import io.distsync.time.TimeSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportRuntimeHints;

/** Auto-configuration for {@link SyncHealthIndicator}. */
@AutoConfiguration(after = SyncAutoConfiguration.class)
@ConditionalOnClass({HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class})
@ConditionalOnBean({SyncService.class, SyncProperties.class})
@ConditionalOnEnabledHealthIndicator("sync")
@Import({DegradedStatusOrder.class, EurekaHealthCheck.class})
@ImportRuntimeHints(EurekaHealthCheck.Hints.class)
public final class SyncHealthAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean(name = {"syncHealthIndicator", "syncHealthContributor"})
    SyncHealthIndicator syncHealthContributor(
            SyncService service,
            ObjectProvider<ActiveService> active,
            ObjectProvider<StatusSection> sections,
            TimeSource time,
            SyncProperties properties) {
        return new SyncHealthIndicator(
                ActiveService.of(active, service),
                sections,
                time,
                properties.health().downAfter());
    }
}
