package io.distsync.boot.internal.service;

import io.distsync.boot.autoconfigure.InvalidSyncPropertyException;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;

/**
 * Reports a {@link SyncConfigurationException} with its corrective action. Runs before the analyzers that would report
 * only the enclosing binding or bean failure.
 */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class SyncConfigurationFailureAnalyzer extends AbstractFailureAnalyzer<SyncConfigurationException> {

    private final @Nullable Environment environment;

    SyncConfigurationFailureAnalyzer(@Nullable Environment environment) {
        this.environment = environment;
    }

    @Override
    protected FailureAnalysis analyze(Throwable rootFailure, SyncConfigurationException cause) {
        String description = String.valueOf(cause.getMessage());
        if (cause instanceof InvalidSyncPropertyException invalid) {
            description += origin(invalid.property());
        }
        return new FailureAnalysis(description, cause.action(), cause);
    }

    private String origin(String property) {
        if (environment == null) {
            return "";
        }
        ConfigurationPropertyName name = ConfigurationPropertyName.of(property);
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            ConfigurationProperty found = source.getConfigurationProperty(name);
            if (found != null) {
                return found.getOrigin() == null ? "" : " (" + found.getOrigin() + ")";
            }
        }
        return "";
    }
}
