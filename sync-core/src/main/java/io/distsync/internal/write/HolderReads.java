package io.distsync.internal.write;

import io.distsync.backend.Change;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.internal.context.CachedEntry;
import io.distsync.internal.context.GrantScope;
import io.distsync.version.Version;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Makes the function of a {@link GrantScope} start from an entry that is as new as its grant (L22). */
final class HolderReads<T> {

    /*
     * A holder's first function on a key reads that key. The cache may later drop the entry and take it from a lagging view, so this class
     * remembers the version that the read or a later commit of this node has shown.
     *
     * Threads. Only the combiner calls the instance methods.
     */

    private static final int MAX_KEYS = 1_024;

    /** @param version the version of the entry after the grant, or {@link Version#ABSENT} if it was absent */
    private record Confirmed(long grant, Version version) {

        /** An absent entry has no version, so its age is unknown. */
        boolean covers(CachedEntry entry) {
            return version.isAbsent()
                    ? entry.payload() == null
                    : entry.payload() != null && !version.isNewerThan(entry.version());
        }
    }

    private final EntryCache cache;

    /** The keys that holders have updated, in the order of their last use. */
    private @Nullable Map<String, Confirmed> confirmed;

    HolderReads(EntryCache cache) {
        this.cache = cache;
    }

    /** Returns the grant under which the function of a write runs, or 0. */
    static long grantOf(WriteOperation<?, ?> write) {
        return write instanceof FunctionOperation<?, ?> function ? function.grant() : 0;
    }

    /** Returns the cached keys that the holders of the batch must read. */
    Set<String> unconfirmedKeys(List<WriteOperation<T, ?>> batch) {
        Set<String> keys = Set.of();
        for (int i = 0; i < batch.size(); i++) {
            WriteOperation<T, ?> write = batch.get(i);
            for (int k = 0;
                    grantOf(write) > 0
                            && !write.isDone()
                            && k < write.requiredKeys().size();
                    k++) {
                String key = write.requiredKeys().get(k);
                if (needsRead(key, grantOf(write))) {
                    keys = keys.isEmpty() ? new LinkedHashSet<>() : keys;
                    keys.add(key);
                }
            }
        }
        return keys;
    }

    private boolean needsRead(String key, long grant) {
        CachedEntry entry = cache.get(key);
        Confirmed known = confirmed == null ? null : confirmed.get(key);
        return entry != null && (known == null || known.grant < grant || !known.covers(entry));
    }

    /** Records a read that the batch has started, once the cache has its result. */
    void onRead(List<WriteOperation<T, ?>> batch, Set<String> keys) {
        for (WriteOperation<T, ?> write : batch) {
            long grant = grantOf(write);
            if (grant > 0) {
                write.requiredKeys().stream().filter(keys::contains).forEach(key -> confirm(key, grant));
            }
        }
    }

    private void confirm(String key, long grant) {
        confirmed = confirmed == null ? new LinkedHashMap<>(4, 0.75f, true) : confirmed;
        confirmed.merge(
                key,
                new Confirmed(grant, Objects.requireNonNull(cache.get(key)).version()),
                (known, read) -> new Confirmed(Math.max(known.grant, read.grant), read.version));
        if (confirmed.size() > MAX_KEYS) {
            confirmed.remove(confirmed.keySet().iterator().next());
        }
    }

    /** Successive holders of this node may share a grant, so each must also see the writes of the one before it. */
    void onCommitted(Committed committed) {
        if (confirmed != null) {
            for (Change change : committed.outcomes()) {
                if (change != null) {
                    Version version = change.isTombstone() ? Version.ABSENT : change.version();
                    confirmed.computeIfPresent(change.key(), (key, known) -> new Confirmed(known.grant, version));
                }
            }
        }
    }
}
