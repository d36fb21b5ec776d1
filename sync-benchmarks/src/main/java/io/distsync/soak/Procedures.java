package io.distsync.soak;

import io.distsync.backup.BackupSummary;
import io.distsync.backup.SyncBackups;
import io.distsync.benchmarks.runner.Fixture;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The planned operations that work in every mode. They run one after another, on the node that is never replaced. */
final class Procedures {

    /* Threads. One thread at a time runs them. A trim and a rebuild must not overlap. */

    private final RunContext context;
    private final Node node;
    private final List<Map.Entry<String, Runnable>> cycle;
    private int next;

    Procedures(RunContext context, Node node) {
        this.context = context;
        this.node = node;
        cycle = List.of(
                Map.entry("trim of the event store", this::trimAllEvents),
                Map.entry("backup", () -> context.repeat("a backup completes", this::backUp)),
                Map.entry("rebuild of a projection", node.events()::rebuild),
                Map.entry("pause of a job", node.jobs()::pauseAndResume),
                Map.entry("new weight of a shard member", node.shards()::changeWeight));
    }

    void runNext() {
        Map.Entry<String, Runnable> procedure = cycle.get(next++ % cycle.size());
        procedure.getValue().run();
        context.procedures().add(procedure.getKey());
    }

    void trimAllEvents() {
        node.events().trim();
    }

    private void backUp() {
        try (Fixture fixture = new Fixture()) {
            Path file = fixture.directory().resolve("soak.backup");
            BackupSummary written = SyncBackups.of(node.backend()).backUp(file);
            if (written.entries() == 0 || SyncBackups.verify(file).entries() != written.entries()) {
                context.violations().report("The backup file does not match " + written);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
