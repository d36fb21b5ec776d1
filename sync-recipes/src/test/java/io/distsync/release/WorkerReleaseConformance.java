package io.distsync.release;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.Store;
import io.distsync.release.WorkerCommands.Task;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Continues {@link ApplicationReleaseConformance} for jobs and the versions of projections. */
abstract class WorkerReleaseConformance extends TwoNodes {

    private static final Duration LEASE = Duration.ofMinutes(10);

    WorkerReleaseConformance(Store.Kind mode) {
        super(mode);
    }

    @Test
    void eachDueTimeRunsOnOneNode() {
        Duration period = Duration.ofMillis(50);
        published.schedule("shared", period, Task.SUCCEEDS);
        eventually().until(() -> runs(published) > 0);

        current.schedule("shared", period, Task.SUCCEEDS);
        int alone = runs(published);
        eventually().until(() -> runs(published) + runs(current) > alone + 10);
        published.unschedule("shared");
        eventually().until(() -> runs(current) > 0);
        current.unschedule("shared");

        assertThat(current.startedHere("shared")).doesNotContainAnyElementsOf(published.startedHere("shared"));
    }

    private static int runs(Node node) {
        return node.startedHere("shared").size();
    }

    @Test
    void higherVersionReplacesGenerationOfPublishedOwner() {
        published.appendEvents("upgraded", "a", 0, 2);
        published.startProjection("upgraded", LEASE);
        awaitSum(2);

        current.startSecondVersion("upgraded", LEASE);
        awaitSum(20);
        Version later = published.appendOnce("upgraded", "a", "later", 1);

        awaitSum(30);
        assertThat(published.projectedHere("upgraded")).doesNotContain(later);
    }

    private void awaitSum(long sum) {
        eventually()
                .untilAsserted(() -> assertThat(published.projected("upgraded")).isEqualTo(Map.of("a", sum)));
    }
}
