package io.distsync.boot.internal.restore;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Configures the restore and the check of the store. The beans are unconditional, because AOT processing fixes conditions. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(SyncRestoreProperties.class)
public class RestoreConfiguration {

    @Bean
    static RestoreTrigger syncRestoreTrigger(ConfigurableListableBeanFactory beans, Environment environment) {
        return new RestoreTrigger(beans, environment);
    }

    /** The service depends on this bean, so the check ends after the service has closed. */
    @Bean
    RestoreGuard syncRestoreGuard(RestoreTrigger trigger, ConfigurableListableBeanFactory beans) {
        return new RestoreGuard(trigger, beans);
    }
}
