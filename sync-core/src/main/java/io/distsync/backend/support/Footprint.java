package io.distsync.backend.support;

import io.distsync.backend.Change;
import io.distsync.backend.Commit;
import io.distsync.backend.Entry;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.TopicPart;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the memory of one {@link TopicStore}. Each change counts once, as long as the log retains it or it is the
 * current value of an entry. Equal stores have equal estimates. Not thread-safe.
 */
final class Footprint {

    /** The objects and index slots of one change, in addition to its key, payload and headers. */
    private static final int CHANGE_BYTES = 300;

    private static final int HEADER_BYTES = 100;

    private final StoredEntries table;
    private final ChangeLog log;
    private long bytes;

    /** The part of {@code bytes} that only the log holds: deletions and values that were replaced. */
    private long obsoleteBytes;

    /** While a topic is being loaded, its entries and its log share nothing, and nothing can be trimmed. */
    private final boolean loading;

    Footprint(StoredEntries table, ChangeLog log, boolean loading) {
        this.table = table;
        this.log = log;
        this.loading = loading;
        for (TopicImage.LoggedCommit commit : log.commits()) {
            bytes += sizeOf(commit.outcomes());
        }
        for (StoredEntry entry : table.values()) {
            bytes += sizeOutsideLog(entry);
        }
        obsoleteBytes = loading ? 0 : freedByTrimming(log.size(), Set.of());
    }

    long bytes() {
        return bytes;
    }

    long obsoleteBytes() {
        return obsoleteBytes;
    }

    /** Must be called before a change replaces or removes the value of the entry. */
    void onReplacing(StoredEntry entry) {
        long released = sizeOutsideLog(entry);
        bytes -= released;
        obsoleteBytes += sizeOf(entry.written) - released;
    }

    void onAppended(List<@Nullable Change> outcomes) {
        for (Change change : ChangeLog.effective(outcomes)) {
            bytes += sizeOf(change);
            obsoleteBytes += change.payload() == null ? sizeOf(change) : 0;
        }
    }

    /** Counts a change that a load adds to the entries or the log. */
    void onLoaded(Change change) {
        bytes += sizeOf(change);
    }

    /** Discounts an entry that a load replaces or removes. */
    void onUnloaded(Change written) {
        bytes -= sizeOf(written);
    }

    /** Must be called before the log trims the given number of commits. */
    void onTrimming(int commits) {
        long freed = freedByTrimming(commits, Set.of());
        bytes -= freed;
        obsoleteBytes -= freed;
    }

    /** Returns the growth that a commit causes if the log then trims the given number of commits. */
    long growth(Commit commit, int expendable) {
        Set<String> replaced = new HashSet<>();
        long growth = 0;
        for (int i = 0; i < commit.mutations().size(); i++) {
            Mutation mutation = commit.mutations().get(i);
            String key = keyOf(mutation);
            growth += sizeOf(key, mutation.payload(), commit.headers(i));
            StoredEntry entry = mutation instanceof Mutation.PutSequential ? null : table.get(key);
            if (entry != null && replaced.add(key)) {
                growth -= sizeOutsideLog(entry);
            }
        }
        return growth - freedByTrimming(expendable, replaced);
    }

    private long freedByTrimming(int commits, Set<String> replaced) {
        long freed = 0;
        for (int i = 0; i < commits; i++) {
            for (Change change : ChangeLog.effective(log.outcomes(i))) {
                StoredEntry entry = table.get(change.key());
                if (entry == null || !entry.version().equals(change.version()) || replaced.contains(change.key())) {
                    freed += sizeOf(change);
                }
            }
        }
        return freed;
    }

    private long sizeOutsideLog(StoredEntry entry) {
        return loading || entry.version().revision() < log.oldestRevision() ? sizeOf(entry.written) : 0;
    }

    private static String keyOf(Mutation mutation) {
        if (mutation instanceof Mutation.Put put) {
            return put.key();
        }
        if (mutation instanceof Mutation.PutSequential put) {
            return put.key(0);
        }
        return mutation instanceof Mutation.Add add ? add.key() : ((Mutation.Delete) mutation).key();
    }

    /** Returns the size of the entries and the log of a part. */
    static long sizeOf(TopicPart part) {
        long size = 0;
        for (Change change : part.log()) {
            size += sizeOf(change);
        }
        for (Entry entry : part.entries()) {
            size += sizeOf(entry.key(), entry.payload(), Map.of());
        }
        return size;
    }

    private static long sizeOf(List<@Nullable Change> outcomes) {
        long size = 0;
        for (Change change : ChangeLog.effective(outcomes)) {
            size += sizeOf(change);
        }
        return size;
    }

    private static long sizeOf(Change change) {
        return sizeOf(change.key(), change.payload(), change.headers());
    }

    private static long sizeOf(String key, @Nullable Payload payload, Map<String, String> headers) {
        long size = (long) CHANGE_BYTES + key.length() + (payload == null ? 0 : payload.bytes().length);
        for (Map.Entry<String, String> header : headers.entrySet()) {
            size += HEADER_BYTES + header.getKey().length() + header.getValue().length();
        }
        return size;
    }
}
