package io.distsync.boot.internal.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.config.ConfigChange;
import io.distsync.config.InvalidConfigException;
import io.distsync.testsupport.tier.SlowTest;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@SlowTest
class PlaceholderLimitsTest extends ConfigApplications {

    private App app;

    @BeforeEach
    void startApplication() {
        app = start(application(), "--spring.config.import=sync:");
    }

    /** Each level refers to the level below it several times. */
    private ConfigChange levels(String text, int levels, int references) {
        ConfigChange change = app.change("default")
                .set("pool.name", "${pool.p" + levels + "}")
                .set("pool.p0", text);
        for (int i = 1; i <= levels; i++) {
            change = change.set("pool.p" + i, ("${pool.p" + (i - 1) + "}").repeat(references));
        }
        return change;
    }

    private void assertRefused(ConfigChange change, String limit) {
        assertThatThrownBy(() -> app.write(change))
                .isInstanceOf(InvalidConfigException.class)
                .hasMessageContaining(limit);
        app.write(change.force());
        assertThat(app.status().problems()).singleElement().asString().contains(limit);
        assertThat(app.pool().name()).isEqualTo("main");
    }

    @Test
    void longExpansionIsRefused() {
        assertRefused(levels("x".repeat(100), 7, 10), "16777216 characters");
    }

    @Test
    void manyEmptyExpansionsAreRefused() {
        assertRefused(levels("", 10, 10), "200000 placeholders");
    }

    @Test
    void longChainIsRefused() {
        assertRefused(levels("x", 3000, 1), "256 levels");
    }

    @Test
    void deepNestingInOneValueIsRefused() {
        for (String value : List.of("${".repeat(50_000) + "}".repeat(50_000), "${{}".repeat(50_000))) {
            assertRefused(app.change("default").set("pool.name", value), "256 levels");
        }
    }

    @Test
    void cycleIsRefusedEvenIfNoTypeBindsIt() {
        assertRefused(app.change("default", "pool.a=${pool.b}", "pool.b=${pool.a}"), "circular");
    }

    @Test
    void everyKeyOfALargeDocumentMayHaveAPlaceholder() {
        ConfigChange change = app.change("default").set("pool.name", "${pool.k1}");
        for (int i = 1; i < 5000; i++) {
            change = change.set("pool.k" + i, "${pool.x" + i + ":a}");
        }

        app.write(change);

        assertThat(app.pool().name()).isEqualTo("a");
    }

    @Test
    void valuesWithinTheLimitsResolve() {
        app.write(levels("x", 250, 1));
        assertThat(app.pool().name()).isEqualTo("x");

        app.write(app.change("default").clear());
        app.write(levels("x".repeat(100), 3, 10).set("pool.hosts", "\\${pool.hosts}"));
        assertThat(app.pool().name()).hasSize(100_000);
        assertThat(app.pool().hosts()).containsExactly("${pool.hosts}");
    }
}
