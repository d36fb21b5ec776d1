package io.distsync.boot.internal.config.importing;

import io.distsync.boot.internal.config.document.LogLevels;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.event.ApplicationPreparedEvent;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.boot.logging.LoggerGroups;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;

/** Applies the stored log levels as soon as Spring Boot has published its logging system and groups as beans. */
final class LogLevelsListener implements ApplicationListener<ApplicationPreparedEvent>, Ordered {

    @Override
    public int getOrder() {
        return LoggingApplicationListener.DEFAULT_ORDER + 1;
    }

    @Override
    public void onApplicationEvent(ApplicationPreparedEvent event) {
        ConfigurableListableBeanFactory beans = event.getApplicationContext().getBeanFactory();
        if (beans.getSingleton(ImportListener.BEAN_NAME) instanceof ConfigImport imported) {
            imported.startLogging(logLevels(event.getApplicationContext().getEnvironment(), beans));
        }
    }

    private static @Nullable LogLevels logLevels(Environment environment, BeanFactory beans) {
        if (!beans.containsBean(LoggingApplicationListener.LOGGER_GROUPS_BEAN_NAME)) {
            return null;
        }
        return new LogLevels(
                environment,
                beans.getBean(LoggingApplicationListener.LOGGING_SYSTEM_BEAN_NAME, LoggingSystem.class),
                beans.getBean(LoggingApplicationListener.LOGGER_GROUPS_BEAN_NAME, LoggerGroups.class));
    }
}
