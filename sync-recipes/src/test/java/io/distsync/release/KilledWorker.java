package io.distsync.release;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.Release;
import io.distsync.release.EventCommands.Progress;
import io.distsync.release.WorkerCommands.Run;
import io.distsync.release.WorkerCommands.Task;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * A node that stored the formats of release 0.2.0, and was then killed. The components contain its data as the node read it
 * back. The assertions apply to the same store and to a restored one.
 *
 * @param history the history of the job {@code paused}
 * @param status the status of that job
 * @param hangingDue the due time of the unfinished run of the job {@code hanging}
 * @param handler the state of the handler of the store {@code mailed}
 * @param projection the state of version 2 of the projection of the store {@code versioned}
 */
record KilledWorker(
        Release release,
        List<Run> history,
        String status,
        long hangingDue,
        Progress handler,
        Progress projection,
        List<String> audit) {

    private static final Duration DAY = Duration.ofDays(1);

    /** Stores every kind of data through the node. The caller kills the node afterwards. */
    static KilledWorker of(Release release, Node node) {
        String paused = "paused-" + release;
        String hanging = "hanging-" + release;
        node.schedule(paused, DAY, Task.FAILS);
        node.schedule(hanging, DAY, Task.HANGS);
        eventually().untilAsserted(() -> assertThat(node.jobHistory(paused)).hasSize(1));
        eventually().untilAsserted(() -> assertThat(node.startedHere(hanging)).hasSize(1));
        node.pauseJob(paused);
        node.audit("audited-" + release);
        edit(node, "edited-" + release);
        return new KilledWorker(
                release,
                node.jobHistory(paused),
                node.jobStatus(paused),
                node.startedHere(hanging).get(0),
                handle(node, "mailed-" + release),
                project(node, "versioned-" + release),
                node.auditTrail("audited-" + release));
    }

    private static void edit(Node node, String store) {
        node.appendFenced(store, "fenced", 2);
        node.appendEvents(store, "redacted", 0, 2);
        node.redact(store, "redacted", 1, 40);
        node.appendEvents(store, "deleted", 0, 2);
        node.deleteStream(store, "deleted");
    }

    private static Progress handle(Node node, String store) {
        node.appendOnce(store, "a", "poison", EventCommands.POISON);
        Version last = node.appendOnce(store, "a", "last", 1);
        node.startHandler(store);
        // The status of the owner is ahead of its stored checkpoint.
        eventually()
                .untilAsserted(
                        () -> assertThat(node.stored("projection:" + store).values())
                                .singleElement()
                                .asString()
                                .contains("\"link\":" + last.link()));
        return eventually()
                .until(
                        () -> node.handlerProgress(store),
                        each -> each.checkpoint().equals(last));
    }

    private static Progress project(Node node, String store) {
        Version last = node.appendOnce(store, "a", "last", 1);
        node.startSecondVersion(store, Duration.ofSeconds(2));
        return eventually()
                .until(() -> node.progress(store), each -> each.checkpoint().equals(last));
    }

    void assertJobsContinueOn(Node node) {
        assertThat(node.jobHistory("paused-" + release)).isEqualTo(history);
        assertThat(node.jobStatus("paused-" + release)).contains("PAUSED").isEqualTo(status);

        node.schedule("hanging-" + release, DAY, Task.SUCCEEDS);

        eventually()
                .untilAsserted(() -> assertThat(node.jobHistory("hanging-" + release))
                        .allMatch(run -> run.dueMillis() == hangingDue)
                        .extracting(Run::outcome)
                        .containsExactlyInAnyOrder("LOST", "SUCCEEDED"));
    }

    void assertHandlerContinuesOn(Node node) {
        String store = "mailed-" + release;
        Version appended = node.appendOnce(store, "a", "appended", 1);

        node.startHandler(store);

        eventually().until(() -> node.handlerProgress(store).checkpoint(), appended::equals);
        assertThat(node.handledHere(store)).containsExactly(appended);
        assertThat(node.handlerProgress(store).parked()).hasSize(1).isEqualTo(handler.parked());
    }

    void assertProjectionKeepsItsVersionOn(Node node) {
        String store = "versioned-" + release;
        Version appended = node.appendOnce(store, "a", "appended", 1);

        node.startSecondVersion(store, Duration.ofMinutes(10));

        eventually().until(() -> node.progress(store).checkpoint(), appended::equals);
        assertThat(node.projected(store)).isEqualTo(Map.of("a", 20L));
        assertThat(node.projectedHere(store)).containsExactly(appended);
        assertThat(node.progress(store).generation()).isEqualTo(projection.generation());
    }

    void assertEditedStreamsOn(Node node) {
        String store = "edited-" + release;
        assertThat(node.appendFenced(store, "fenced", 1)).isFalse();
        assertThat(node.load(store, "redacted").sum()).isEqualTo(41);
        assertThat(node.streamEvents(store, "deleted")).isEmpty();
    }

    void assertAuditTrailOn(Node node) {
        assertThat(node.auditTrail("audited-" + release)).hasSize(1).isEqualTo(audit);
    }

    @Override
    public String toString() {
        return "killed node of " + release;
    }
}
