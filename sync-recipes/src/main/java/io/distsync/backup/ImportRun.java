package io.distsync.backup;

import io.distsync.backend.Check;
import io.distsync.backend.Entry;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.internal.recipe.inventory.StoreAccess;
import io.distsync.version.Version;
import java.io.IOException;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Brings the entries of one topic into a store that is in use. A first pass only checks, so that a refusal leaves the topic as it was.
 * Fences are not imported, because those of another store could lock out the present holders.
 */
final class ImportRun {

    private final StoreRequests store;
    private final Predicate<CheckedWrites.Difference> rule;
    private final Function<CheckedWrites.Difference, Check> condition;
    private final Consumer<Entry> typeCheck;
    private final CheckedWrites writes;
    private long differences;
    private long selected;

    ImportRun(StoreRequests store, ImportRule rule, Version seen, Consumer<Entry> typeCheck) {
        this.store = store;
        this.rule = difference -> rule.selects(difference, seen);
        this.condition = rule::check;
        this.typeCheck = typeCheck;
        this.writes = new CheckedWrites(store, () -> {});
    }

    void run(BackupFile file, Manifest manifest, String topic) throws IOException {
        SavedTopics topics = new SavedTopics(file, manifest, Set.of(topic), position -> {});
        int batchBytes = PartLoader.partBytes(store);
        topics.forEachBatch(
                batchBytes, (saved, batch) -> writes.compare(topic, batch).forEach(this::check));
        if (selected == 0) {
            throw new RejectedException(
                    differences == 0
                            ? "topic '" + topic + "' already has every entry of the backup that has not expired"
                            : "this action would change nothing; the entries that differ from the backup ("
                                    + differences
                                    + ") need the action overwrite, unless they are counters that are already higher");
        }
        new StoreAccess(store.backend(), store.replyTimeout()).requireRoom(topic);
        try {
            topics.forEachBatch(batchBytes, (saved, batch) -> writes.put(saved, batch, rule, condition));
        } catch (IOException | RuntimeException e) {
            if (writes.mayHaveWritten()) {
                throw new OutcomeUnknownException(
                        "topic '" + topic + "' may be partly imported, so import it again: " + e.getMessage(), e);
            }
            throw e;
        }
    }

    private void check(CheckedWrites.Difference difference) {
        differences++;
        if (!rule.test(difference)) {
            return;
        }
        selected++;
        long bytes = difference.saved().payloadBytes();
        int limit = store.backend().info().maxPayloadBytes();
        if (bytes > limit) {
            throw new RejectedException(ImportRule.nameOf(difference.key()) + " has " + bytes
                    + " bytes, but the store accepts at most " + limit + "; raise sync.max-payload-size");
        }
        typeCheck.accept(difference.saved().entry());
    }
}
