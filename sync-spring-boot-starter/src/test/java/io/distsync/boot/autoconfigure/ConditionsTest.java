package io.distsync.boot.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.SyncTracing;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.SyncOwnRegistration;
import io.distsync.boot.autoconfigure.lock.SyncLockAutoConfiguration;
import io.distsync.boot.autoconfigure.observation.SyncObservationAutoConfiguration;
import io.distsync.boot.autoconfigure.registry.SyncRegistrationAutoConfiguration;
import io.distsync.boot.internal.breaker.BackendGuard;
import io.micrometer.observation.ObservationRegistry;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.MapPropertySource;
import org.springframework.integration.support.locks.LockRegistry;

/** Tests that conditions accept every spelling that Spring Boot's binder accepts. */
class ConditionsTest {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(
                    SyncAutoConfiguration.class,
                    SyncLockAutoConfiguration.class,
                    SyncRegistrationAutoConfiguration.class,
                    SyncObservationAutoConfiguration.class))
            .withBean(ObservationRegistry.class, ObservationRegistry::create)
            .withPropertyValues("spring.application.name=orders");

    /** Adds a property source directly, because {@code withPropertyValues} trims whitespace. */
    private ApplicationContextRunner with(String value, String... properties) {
        Map<String, Object> values = Arrays.stream(properties).collect(Collectors.toMap(name -> name, name -> value));
        return runner.withInitializer(context ->
                context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("values", values)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"true", "TRUE", "true ", " true", "yes", "on", "1"})
    void everySpellingOfTrueEnables(String value) {
        with(
                        value,
                        "sync.enabled",
                        "sync.lock.shedlock.enabled",
                        "sync.lock.integration.enabled",
                        "sync.circuit-breaker.enabled",
                        "sync.observation.enabled",
                        "sync.registry.register",
                        "spring.cloud.service-registry.auto-registration.enabled")
                .run(context -> assertThat(context)
                        .hasSingleBean(SyncService.class)
                        .hasSingleBean(LockProvider.class)
                        .hasSingleBean(LockRegistry.class)
                        .hasSingleBean(BackendGuard.class)
                        .hasSingleBean(SyncTracing.class)
                        .hasSingleBean(SyncOwnRegistration.class));
    }

    @ParameterizedTest
    @ValueSource(strings = {"false", "False", "false ", "no", "off", "0"})
    void everySpellingOfFalseDisables(String value) {
        with(
                        value,
                        "sync.lock.shedlock.enabled",
                        "sync.lock.integration.enabled",
                        "sync.circuit-breaker.enabled",
                        "spring.cloud.service-registry.auto-registration.enabled")
                .withPropertyValues("sync.registry.register=true")
                .run(context -> assertThat(context)
                        .hasSingleBean(SyncService.class)
                        .doesNotHaveBean(LockProvider.class)
                        .doesNotHaveBean(LockRegistry.class)
                        .doesNotHaveBean(BackendGuard.class)
                        .doesNotHaveBean(SyncOwnRegistration.class));
        with(value, "sync.enabled")
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(SyncService.class));
    }

    @Test
    void emptyValueCountsAsUnset() {
        with("", "sync.lock.shedlock.enabled", "sync.registry.register", "sync.observation.enabled")
                .run(context -> assertThat(context)
                        .hasSingleBean(LocalSyncBackend.class)
                        .hasSingleBean(LockProvider.class)
                        .doesNotHaveBean(SyncOwnRegistration.class));
        with("", "sync.mode")
                .withPropertyValues("sync.raft.name=a")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("sync.mode is not set"));
    }

    /** The binder rejects an empty value for a primitive boolean. */
    @Test
    void emptyEnabledPropertyFailsStartup() {
        with("", "sync.enabled")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("Failed to bind properties under 'sync.enabled' to boolean"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"sync.enabled", "sync.registry.register", "sync.lock.shedlock.enabled"})
    void invalidBooleanFailsStartup(String property) {
        with("ja", property)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining(
                                "Failed to bind properties under '" + property + "' to java.lang.Boolean")
                        .hasRootCauseMessage("Invalid boolean value 'ja'"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"local", "LOCAL", "local ", " Local"})
    void localModeUsesRelaxedBinding(String value) {
        with(value, "sync.mode").run(context -> assertThat(context).hasSingleBean(LocalSyncBackend.class));
    }

    /**
     * Only the mode's configuration reports the missing connection factory, so the failure proves that the mode
     * matched.
     */
    @ParameterizedTest
    @ValueSource(strings = {"redis", "REDIS", "redis ", " Redis", "re-dis", "kafka", "kafka ", "Kafka"})
    void remoteModesUseRelaxedBinding(String value) {
        with(value, "sync.mode")
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .isInstanceOf(SyncConfigurationException.class)
                        .hasMessageContaining("LettuceConnectionFactory"));
    }
}
