package io.distsync.backend.faults;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.Call.UnknownReason;
import io.distsync.backend.faults.FaultRun.Settings;
import io.distsync.testsupport.tier.FullBuildTest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * Fault scenarios in which three nodes use one server while its connections or the server itself fail.
 * Every scenario checks these guarantees:
 *
 * <ul>
 *   <li>No update is applied twice.
 *   <li>No update that was reported as not applied is applied.
 *   <li>No acknowledged update is lost while the server keeps its data.
 *   <li>Every listener receives each change in order, or a reset.
 * </ul>
 *
 * <p>{@link FaultTestBase} runs the scenarios. A subclass adds those that are specific to its store.
 */
abstract class StoreFaultScenarios extends FaultTestBase {

    /** Returns a text that the request of each commit contains. */
    abstract String commitRequestText();

    // --- connections ------------------------------------------------------------------------------------------------

    @FullBuildTest
    @Test
    @DisplayName("connections are reset")
    void resets() throws Exception {
        runScenario(Settings.DEFAULT, FaultImpact.NO_LOSS.allowing(UnknownReason.ABSENCE), (run, random) -> {
            for (int i = 0; i < 15; i++) {
                randomNode(run, random).proxy().cut();
                run.awaitAcknowledged(25);
            }
            assertThat(faults(run)).isGreaterThanOrEqualTo(15);
        });
    }

    @FullBuildTest
    @Test
    @DisplayName("requests are lost")
    void lostRequests() throws Exception {
        runScenario(Settings.DEFAULT, FaultImpact.NO_LOSS.allowing(UnknownReason.ABSENCE), (run, random) -> {
            for (int i = 1; i <= 15; i++) {
                randomNode(run, random).proxy().loseRequests(1);
                run.awaitAcknowledged(25);
                awaitFaults(run, i);
            }
        });
    }

    @Test
    @DisplayName("replies are lost after the server has executed the request")
    void lostReplies() throws Exception {
        runScenario(Settings.DEFAULT, FaultImpact.NO_LOSS.allowing(UnknownReason.ABSENCE), (run, random) -> {
            for (int i = 1; i <= 15; i++) {
                randomNode(run, random).proxy().loseRepliesTo(commitRequestText(), 1);
                run.awaitAcknowledged(25);
                awaitFaults(run, i);
            }
        });
    }

    @FullBuildTest
    @Test
    @DisplayName("the connections of two nodes are half-open for three seconds, then deliver their data late")
    void halfOpen() throws Exception {
        FaultImpact impact = FaultImpact.NO_LOSS.withLongOutage().allowing(UnknownReason.ABSENCE);
        runScenario(Settings.DEFAULT.timeout(SHORTER_THAN_THE_OUTAGE), impact, (run, random) -> {
            List<Node> disconnected = run.nodes().subList(0, 2);
            disconnected.forEach(node -> node.proxy().hold());
            CompletableFuture<Void> outageEnd = after(OUTAGE);
            eventually().until(() -> disconnected.stream().noneMatch(Node::isCurrent));
            run.awaitAcknowledged(100); // only the third node can write
            outageEnd.join();
            disconnected.forEach(node -> node.proxy().release());
        });
    }

    // --- the server -------------------------------------------------------------------------------------------------

    @FullBuildTest
    @Test
    @DisplayName("the server is paused for three seconds")
    void pausedServer() throws Exception {
        FaultImpact impact = FaultImpact.NO_LOSS.withLongOutage().allowing(UnknownReason.ABSENCE);
        runScenario(Settings.DEFAULT.timeout(SHORTER_THAN_THE_OUTAGE), impact, (run, random) -> {
            run.store().pause();
            CompletableFuture<Void> outageEnd = after(OUTAGE);
            eventually().until(() -> run.nodes().stream().noneMatch(Node::isCurrent));
            outageEnd.join();
            run.store().resume();
        });
    }

    @Test
    @DisplayName("the server is killed and keeps all acknowledged writes")
    void killed() throws Exception {
        runScenario(Settings.DEFAULT, FaultImpact.NO_LOSS.allowing(UnknownReason.ABSENCE), (run, random) -> {
            for (int i = 0; i < 3; i++) {
                run.store().kill();
                run.store().start();
                run.awaitEachNode(30);
            }
        });
    }
}
