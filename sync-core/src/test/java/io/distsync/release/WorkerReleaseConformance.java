package io.distsync.release;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Store;
import io.distsync.release.WorkerCommands.Task;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Continues {@link ApplicationReleaseConformance} for the formats that release 0.2.0 added. */
abstract class WorkerReleaseConformance extends TwoReleases<KilledWorker> {

    private static final Duration LEASE = Duration.ofMinutes(10);

    WorkerReleaseConformance(Store.Kind mode) {
        super(mode, KilledWorker::of);
    }

    @Override
    List<Release> releases() {
        return super.releases().stream().filter(each -> each.isAtLeast("0.2.0")).toList();
    }

    @ParameterizedTest
    @MethodSource("killedNodes")
    void jobsKeepTheirHistoryAndRepeatTheLostRun(KilledWorker killed, Node node) {
        killed.assertJobsContinueOn(node);
    }

    @ParameterizedTest
    @MethodSource("killedNodes")
    void handlerContinuesFromItsCheckpoint(KilledWorker killed, Node node) {
        killed.assertHandlerContinuesOn(node);
    }

    @ParameterizedTest
    @MethodSource("killedNodes")
    void projectionKeepsItsVersion(KilledWorker killed, Node node) {
        killed.assertProjectionKeepsItsVersionOn(node);
    }

    @ParameterizedTest
    @MethodSource("killedNodes")
    void streamsStayFencedRedactedAndDeleted(KilledWorker killed, Node node) {
        killed.assertEditedStreamsOn(node);
    }

    @ParameterizedTest
    @MethodSource("killedNodes")
    void auditTrailIsRead(KilledWorker killed, Node node) {
        killed.assertAuditTrailOn(node);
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
