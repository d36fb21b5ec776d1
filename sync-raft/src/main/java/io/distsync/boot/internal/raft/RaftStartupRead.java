package io.distsync.boot.internal.raft;

import io.distsync.backend.Commit;
import io.distsync.backend.Entry;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.RequestId;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.backend.raft.RaftSyncBackend;
import io.distsync.version.Version;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/**
 * Reads the directory of a member that has not started yet. If it asked the cluster, restarting members would all wait
 * for a majority that none of them can form.
 */
final class RaftStartupRead {

    private RaftStartupRead() {}

    /** Passes an in-memory copy to the reader. Its entries have new versions, in the original order. */
    static <R> R read(Path directory, String topic, Function<SyncBackend, R> reader) {
        List<Entry> entries = readEntries(directory, topic).stream()
                .sorted(Comparator.comparing(Entry::version))
                .toList();
        try (SyncBackend copy = LocalSyncBackend.create()) {
            Version head = Version.ABSENT;
            for (Entry entry : entries) {
                Commit commit = Commit.of(
                        topic,
                        new RequestId(1, head.revision()),
                        head,
                        List.of(),
                        List.of(Mutation.put(entry.key(), entry.payload())));
                head = copy.commit(commit).toCompletableFuture().join().head();
            }
            return reader.apply(copy);
        }
    }

    /**
     * Treats a damaged directory like an empty one, so that the import reads from the cluster. The member then
     * replaces the directory, or fails the start with the cause and its remedy.
     */
    private static List<Entry> readEntries(Path directory, String topic) {
        try {
            Page page = RaftSyncBackend.readOffline(directory, topic);
            return page.more() ? List.of() : page.entries();
        } catch (UncheckedIOException unusable) {
            return List.of();
        }
    }
}
