package com.example.memory;

import static com.example.memory.Measurement.onOtherNode;
import static com.example.memory.Measurement.run;
import static io.distsync.testsupport.wait.Waits.eventually;

import io.distsync.MapReplica;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import java.util.Optional;
import java.util.stream.IntStream;

/** Holds a replica of 20,000 tiny entries, and of one entry of 20 kB that changes often. */
@Measured
public class OneLargeEntry {

    private static final Topic<String> NOTES = Topic.of("notes", String.class);
    private static final int ENTRIES = 20_000;
    private static final int COMMIT = 250;
    private static final int CHANGES = 1_500;
    private static final int BURST = 100;

    private final MapReplica<String> replica;

    OneLargeEntry(SyncService sync) {
        replica = sync.map(NOTES).replica();
    }

    public static void main(String[] arguments) {
        onOtherNode(OneLargeEntry::fill);
        run(OneLargeEntry.class, application -> onOtherNode(application::rewrite));
    }

    private static void fill(SyncService node) {
        for (int from = 0; from < ENTRIES; from += COMMIT) {
            IntStream ids = IntStream.range(from, from + COMMIT);
            node.map(NOTES).commit(commit -> ids.forEach(id -> commit.put("note-" + id, "x")));
        }
    }

    private void rewrite(SyncService other) {
        for (int change = 1; change <= CHANGES; change++) {
            Versioned<String> index = other.map(NOTES).put("index", "x".repeat(20_000));
            if (change % BURST == 0) {
                eventually().until(() -> replica.get("index").equals(Optional.of(index)));
            }
        }
        eventually().until(() -> replica.size() == ENTRIES + 1);
    }
}
