package io.distsync.testsupport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherFactory;

class TestInventoryTest {

    @Test
    void listsPlainParameterizedAndNestedTestsUnderTheirClass() {
        TestPlan plan = LauncherFactory.create()
                .discover(request().selectors(selectClass(Example.class)).build());

        String prefix = "%1$s [engine:junit-jupiter]/[class:%1$s]/".formatted(Example.class.getName());
        assertThat(TestInventory.lines(plan))
                .containsExactlyInAnyOrder(
                        prefix + "[method:plain()]",
                        prefix + "[test-template:parameterized(int)]",
                        prefix + "[nested-class:Inner]/[method:nested()]");
    }

    /** Is discovered, but never runs. */
    static class Example {

        @Test
        void plain() {}

        @ParameterizedTest
        @ValueSource(ints = {1, 2})
        void parameterized(int unused) {}

        @Nested
        class Inner {

            @Test
            void nested() {}
        }
    }
}
