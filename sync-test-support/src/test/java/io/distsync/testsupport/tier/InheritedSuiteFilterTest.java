package io.distsync.testsupport.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherFactory;

class InheritedSuiteFilterTest {

    @Test
    void inheritedSuitesRun() {
        assertThat(classesThatRun(Plain.class)).containsExactlyInAnyOrder(Kit.First.class, Kit.Second.class);
    }

    @Test
    void listedSuiteDoesNotRun() {
        assertThat(classesThatRun(Listing.class)).containsExactly(Kit.Second.class);
    }

    @Test
    void subclassRunsInsteadOfTheInheritedSuite() {
        assertThat(classesThatRun(Overriding.class)).containsExactlyInAnyOrder(Overriding.Own.class, Kit.Second.class);
    }

    private static List<Class<?>> classesThatRun(Class<?> type) {
        TestPlan plan = LauncherFactory.create()
                .discover(request().selectors(selectClass(type)).build());
        return plan.getRoots().stream()
                .flatMap(root -> plan.getDescendants(root).stream())
                .filter(TestIdentifier::isTest)
                .<Class<?>>map(test -> ((MethodSource) test.getSource().orElseThrow()).getJavaClass())
                .toList();
    }

    abstract static class Kit {

        @Nested
        class First {
            @Test
            void first() {}
        }

        @Nested
        class Second {
            @Test
            void second() {}
        }
    }

    static class Plain extends Kit {}

    @WithoutSuites(Kit.First.class)
    static class Listing extends Kit {}

    static class Overriding extends Kit {

        @Nested
        class Own extends First {}
    }
}
