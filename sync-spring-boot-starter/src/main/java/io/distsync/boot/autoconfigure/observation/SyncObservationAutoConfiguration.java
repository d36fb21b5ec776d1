package io.distsync.boot.autoconfigure.observation;

import io.distsync.SyncTracing;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.boot.internal.ConditionalOnFlag;
import io.distsync.boot.internal.JobsCustomizer;
import io.micrometer.observation.ObservationRegistry;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.AnyNestedCondition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;

/** Auto-configuration for observations. Applies if a tracer is present or observations are explicitly enabled. */
@AutoConfiguration(
        after = SyncAutoConfiguration.class,
        afterName = {
            "org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration",
            "org.springframework.boot.micrometer.tracing.brave.autoconfigure.BraveAutoConfiguration",
            "org.springframework.boot.micrometer.tracing.opentelemetry.autoconfigure.OpenTelemetryTracingAutoConfiguration"
        })
@ConditionalOnClass(ObservationRegistry.class)
@ConditionalOnBean({SyncProperties.class, ObservationRegistry.class})
@Conditional(SyncObservationAutoConfiguration.OnEnabledOrTracerCondition.class)
public final class SyncObservationAutoConfiguration {

    private static final String ENABLED = "sync.observation.enabled";

    @Bean
    @ConditionalOnMissingBean(SyncTracing.class)
    ObservationSyncTracing syncTracing(ObservationRegistry registry) {
        return new ObservationSyncTracing(registry);
    }

    @Bean
    JobsCustomizer syncJobTracing(ObservationRegistry registry) {
        return jobs -> jobs.decorator(new ObservationSyncTracing(registry)::observed);
    }

    /** Without a tracer, observations are off by default, because the meters provide the same data at a lower cost. */
    static final class OnEnabledOrTracerCondition extends AnyNestedCondition {

        OnEnabledOrTracerCondition() {
            super(ConfigurationPhase.REGISTER_BEAN);
        }

        @ConditionalOnFlag(ENABLED)
        static final class ExplicitlyEnabled {}

        @ConditionalOnFlag(value = ENABLED, matchIfMissing = true)
        @ConditionalOnBean(type = "io.micrometer.tracing.Tracer")
        static final class TracerPresent {}
    }
}
