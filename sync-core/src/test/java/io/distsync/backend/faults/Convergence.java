package io.distsync.backend.faults;

import static io.distsync.backend.faults.StoreReader.get;
import static io.distsync.backend.faults.StoreReader.sums;
import static io.distsync.backend.faults.StoreReader.versioned;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.Versioned;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Compares the replicas and listeners of a stopped {@link FaultRun} with the store. */
final class Convergence {

    private Convergence() {}

    /** Waits until every replica and every listener matches the store. */
    static void awaitConvergence(FaultRun run, SyncBackend store) {
        eventually("listeners converge")
                .pollInterval(Duration.ofMillis(20))
                .untilAsserted(() -> assertThat(diverged(run, store)).isEmpty());
    }

    private static List<String> diverged(FaultRun run, SyncBackend store) {
        List<String> diverged = new ArrayList<>();
        for (String topic : FaultRun.topics()) {
            Page page = get(store.read(topic, Selection.keys("")));
            Versioned<Ledger> stored = page.entries().isEmpty()
                    ? new Versioned<>(Ledger.EMPTY, Version.ABSENT, false)
                    : versioned(page.entries().get(0));
            for (Node node : run.nodes()) {
                if (!node.handle(topic).status().isCurrent()) {
                    diverged.add(node + ", " + topic + " is not current");
                }
                compare(node + ", " + topic, node.handle(topic).versioned(), stored, diverged);
                for (StateRecorder recorder : node.recorders(topic)) {
                    compare(recorder.name(), recorder.last(), stored, diverged);
                }
            }
        }
        Map<String, Long> sums = sums(store);
        for (Node node : run.nodes()) {
            if (!node.sums().equals(sums) || !node.sumsRecorder().sums().equals(sums)) {
                diverged.add(node + ": sums are " + sums + ", but the replica holds " + node.sums()
                        + ", and its listener received " + node.sumsRecorder().sums());
            }
        }
        return diverged;
    }

    private static void compare(
            String subject, Versioned<Ledger> held, Versioned<Ledger> stored, List<String> diverged) {
        boolean same = held.present() == stored.present() && (!held.present() || held.equals(stored));
        if (!same) {
            diverged.add(subject + " holds " + held + ", but the store holds " + stored);
        }
    }
}
