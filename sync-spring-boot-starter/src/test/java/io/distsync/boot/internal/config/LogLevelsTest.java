package io.distsync.boot.internal.config;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.config.SyncConfig;
import io.distsync.testsupport.tier.SlowTest;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggerGroups;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.event.EventListener;

@SlowTest
class LogLevelsTest extends ConfigApplications {

    private static final String IMPORT = "--spring.config.import=sync:";
    private static final String EVENTS = "--sync.config.publish-event=true";
    private static final LoggingSystem LOGGING = LoggingSystem.get(LogLevelsTest.class.getClassLoader());

    private final String a = "a" + UUID.randomUUID();
    private final String b = "b" + UUID.randomUUID();

    static @Nullable LogLevel level(String logger) {
        LoggerConfiguration configuration = LOGGING.getLoggerConfiguration(logger);
        return configuration == null ? null : configuration.getConfiguredLevel();
    }

    @Test
    void levelsChangeAndReturnToThoseOfTheFiles() {
        App app = start(application().properties("logging.level." + a + "=warn"), IMPORT);
        LogLevel root = level("ROOT");

        app.set("logging.level." + a + "=debug", "logging.level." + b + "=trace", "logging.level.root=off");
        assertThat(level(a)).isEqualTo(LogLevel.DEBUG);
        assertThat(level(b)).isEqualTo(LogLevel.TRACE);
        assertThat(level("ROOT")).isEqualTo(LogLevel.OFF);

        app.write(app.change("default").rollBackTo(0));
        assertThat(level(a)).isEqualTo(LogLevel.WARN);
        assertThat(level(b)).isNull();
        assertThat(level("ROOT")).isEqualTo(root);
    }

    @Test
    void groupsChangeAndReset() {
        App app = start(application(), IMPORT);
        LoggerGroups groups = app.bean(LoggerGroups.class);

        app.set("logging.group.shop=" + a + "," + b, "logging.level.shop=debug", "logging.level.sql=error");
        assertThat(level(b)).isEqualTo(LogLevel.DEBUG);
        assertThat(level("org.hibernate.SQL")).isEqualTo(LogLevel.ERROR);
        assertThat(Objects.requireNonNull(groups.get("shop")).getConfiguredLevel())
                .isEqualTo(LogLevel.DEBUG);

        app.set("logging.group.shop=" + a);
        assertThat(level(a)).isEqualTo(LogLevel.DEBUG);
        assertThat(level(b)).isNull();

        app.write(app.change("default").rollBackTo(0));
        assertThat(level(a)).isNull();
        assertThat(level("org.hibernate.SQL")).isNull();
        assertThat(Objects.requireNonNull(groups.get("shop")).getMembers()).isEmpty();
    }

    @Test
    void storedLevelBeatsAGroupInTheFile() {
        App app =
                start(application().properties("logging.group.shop=" + a + "," + b, "logging.level.shop=warn"), IMPORT);

        app.set("logging.level." + a + "=debug");
        assertThat(level(a)).isEqualTo(LogLevel.DEBUG);
        assertThat(level(b)).isEqualTo(LogLevel.WARN);

        app.write(app.change("default").rollBackTo(0));
        assertThat(level(a)).isEqualTo(LogLevel.WARN);
    }

    @Test
    void changeKeepsALevelThatAnOperatorHasSetOnThisNode() {
        App app = start(application(ChangedKeys.class), IMPORT, EVENTS);
        setAndAwaitListeners(app, "logging.level." + a, "debug");
        LOGGING.setLogLevel(a, LogLevel.TRACE);

        setAndAwaitListeners(app, "logging.level." + b, "debug");

        assertThat(level(a)).isEqualTo(LogLevel.TRACE);
    }

    /** A node sets the changed levels again after the event of a change. It has done so when the next event arrives. */
    private static void setAndAwaitListeners(App app, String key, String value) {
        Set<String> changed = app.bean(ChangedKeys.class).keys;
        app.set(key + "=" + value);
        eventually().until(() -> changed.remove(key));
        app.set("pool.name=" + UUID.randomUUID());
        eventually().until(() -> changed.remove("pool.name"));
    }

    static class ChangedKeys {

        final Set<String> keys = ConcurrentHashMap.newKeySet();

        @EventListener
        void changed(EnvironmentChangeEvent event) {
            keys.addAll(event.getKeys());
        }
    }

    @Test
    void localLevelFollowsItsPlaceholder() {
        App app = start(application(), IMPORT, "--logging.level." + a + "=${pool.level:info}");

        app.set("pool.level=debug");

        assertThat(level(a)).isEqualTo(LogLevel.DEBUG);
        assertThatThrownBy(() -> app.set("pool.level=loud")).hasMessageStartingWith("logging.level." + a);
    }

    /** Sets a level that it has read before a later change, as Spring Cloud's listener may. */
    static class SlowRebinder {

        volatile Runnable action = () -> {};

        @EventListener
        void changed(EnvironmentChangeEvent event) {
            Runnable once = action;
            action = () -> {};
            once.run();
        }
    }

    @Test
    void lateListenerOfSpringCloudDoesNotUndoAReset() {
        App app = start(application(SlowRebinder.class), IMPORT, EVENTS);
        app.bean(SlowRebinder.class).action = () -> {
            app.write(app.change("default").rollBackTo(0));
            LOGGING.setLogLevel(a, LogLevel.DEBUG);
            LOGGING.setLogLevel(b, LogLevel.DEBUG);
        };

        app.bean(SyncConfig.class).write(app.change("default", "logging.level." + a + "=debug"));

        eventually().until(() -> level(b) == LogLevel.DEBUG && level(a) == null);
    }
}
