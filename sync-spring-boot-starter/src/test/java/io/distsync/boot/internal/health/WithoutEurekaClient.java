package io.distsync.boot.internal.health;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.context.annotation.ImportSelector;
import org.springframework.core.type.AnnotationMetadata;

/** Turns off the auto-configuration of Eureka, so that no test looks for its server. */
public final class WithoutEurekaClient implements AutoConfigurationImportFilter {

    private static final String EUREKA = "org.springframework.cloud.netflix.eureka.";

    @Override
    public boolean[] match(@Nullable String[] candidates, AutoConfigurationMetadata metadata) {
        boolean[] matches = new boolean[candidates.length];
        for (int i = 0; i < candidates.length; i++) {
            matches[i] = !String.valueOf(candidates[i]).startsWith(EUREKA);
        }
        return matches;
    }

    /** Imports Eureka's own configuration of its health check. */
    public static final class HealthCheck implements ImportSelector {

        @Override
        public String[] selectImports(AnnotationMetadata metadata) {
            return new String[] {EUREKA + "EurekaDiscoveryClientConfiguration$EurekaHealthCheckHandlerConfiguration"};
        }
    }
}
