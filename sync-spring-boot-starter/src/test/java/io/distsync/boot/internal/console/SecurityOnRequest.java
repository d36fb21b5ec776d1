package io.distsync.boot.internal.console;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.context.EnvironmentAware;
import org.springframework.core.env.Environment;

/** Turns off Spring Boot's auto-configuration of Spring Security, unless a test sets {@code test.security=true}. */
final class SecurityOnRequest implements AutoConfigurationImportFilter, EnvironmentAware {

    private boolean isRequested;

    @Override
    public void setEnvironment(Environment environment) {
        isRequested = Boolean.parseBoolean(environment.getProperty("test.security"));
    }

    @Override
    public boolean[] match(@Nullable String[] candidates, AutoConfigurationMetadata metadata) {
        boolean[] matches = new boolean[candidates.length];
        for (int i = 0; i < candidates.length; i++) {
            matches[i] = isRequested || !String.valueOf(candidates[i]).startsWith("org.springframework.boot.security.");
        }
        return matches;
    }
}
