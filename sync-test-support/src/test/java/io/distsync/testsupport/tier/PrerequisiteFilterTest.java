package io.distsync.testsupport.tier;

import static io.distsync.testsupport.prerequisite.Prerequisite.ADMIN;
import static io.distsync.testsupport.prerequisite.Prerequisite.CONNECTION;
import static io.distsync.testsupport.prerequisite.Prerequisite.TIME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import io.distsync.testsupport.prerequisite.Lacks;
import io.distsync.testsupport.prerequisite.Needs;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherFactory;

class PrerequisiteFilterTest {

    @Test
    void storeThatLacksNothingRunsEveryCase() {
        assertThat(casesOf(Complete.class)).containsExactlyInAnyOrder("plain", "outage", "listing", "expiry");
    }

    @Test
    void caseWithOneLackingPrerequisiteIsNotDiscovered() {
        assertThat(casesOf(WithoutTime.class)).containsExactlyInAnyOrder("plain", "listing");
    }

    @Test
    void prerequisiteOfAClassAppliesToItsSubclasses() {
        assertThat(casesOf(WithoutAdmin.class)).containsExactlyInAnyOrder("plain", "outage");
    }

    private static List<String> casesOf(Class<?> type) {
        TestPlan plan = LauncherFactory.create()
                .discover(request().selectors(selectClass(type)).build());
        return plan.getRoots().stream()
                .flatMap(root -> plan.getDescendants(root).stream())
                .flatMap(test -> test.getSource().stream())
                .filter(MethodSource.class::isInstance)
                .map(source -> ((MethodSource) source).getMethodName())
                .toList();
    }

    @Needs(ADMIN)
    abstract static class InventoryCases {

        @Test
        void listing() {}

        @Test
        @Needs(TIME)
        void expiry() {}
    }

    abstract static class Kit {

        @Test
        void plain() {}

        @ParameterizedTest
        @ValueSource(ints = 1)
        @Needs({CONNECTION, TIME})
        void outage(int seconds) {}

        @Nested
        class Inventory extends InventoryCases {}
    }

    static class Complete extends Kit {}

    @Lacks(TIME)
    static class WithoutTime extends Kit {}

    @Lacks(ADMIN)
    static class WithoutAdmin extends Kit {}
}
