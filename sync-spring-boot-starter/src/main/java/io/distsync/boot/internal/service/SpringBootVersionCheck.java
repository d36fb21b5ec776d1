package io.distsync.boot.internal.service;

import io.distsync.boot.autoconfigure.SyncConfigurationException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;

/**
 * Fails the start on a Spring Boot older than 4, unless the starter is disabled. It also hides the auto-configurations
 * there, because those versions cannot read their annotations. This class may use only the API that Spring Boot 3 has.
 */
final class SpringBootVersionCheck
        implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, AutoConfigurationImportFilter, Ordered {

    private final String version = String.valueOf(SpringBootVersion.getVersion());
    private final boolean isTooOld = version.matches("[1-3]\\..*");

    /** Runs after the configuration files are read, and before the {@code sync:} import. */
    @Override
    public int getOrder() {
        return LoggingApplicationListener.DEFAULT_ORDER - 2;
    }

    @Override
    public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
        if (isTooOld
                && Binder.get(event.getEnvironment())
                        .bind("sync.enabled", Boolean.class)
                        .orElseGet(() -> true)) {
            throw new SyncConfigurationException(
                    "sync-spring-boot-starter requires Spring Boot 4, but the application runs on Spring Boot "
                            + version + ".",
                    "Upgrade to Spring Boot 4; or replace the starter with io.distsync:sync-core and define a SyncService"
                            + " bean; or set sync.enabled=false.");
        }
    }

    @Override
    public boolean[] match(@Nullable String[] classNames, AutoConfigurationMetadata metadata) {
        boolean[] matches = new boolean[classNames.length];
        for (int i = 0; i < matches.length; i++) {
            matches[i] = !isTooOld || !String.valueOf(classNames[i]).startsWith("io.distsync.boot.");
        }
        return matches;
    }
}
