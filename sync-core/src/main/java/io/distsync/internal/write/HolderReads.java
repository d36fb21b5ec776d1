package io.distsync.internal.write;

import io.distsync.backend.Change;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.internal.context.CachedEntry;
import io.distsync.internal.context.Holder;
import io.distsync.time.Scheduler;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Makes the function of a {@link Holder} start from an entry that is as new as its grant (L22), or reports that it does not (L23). */
final class HolderReads<T> {

    /*
     * A holder's first function on a key reads that key. The cache may later drop the entry and take it from a lagging view, so this class
     * remembers the version that the read or a later commit of this node has shown.
     *
     * Threads. Only the combiner calls the instance methods. The timer sets `overdue`.
     */

    private static final int MAX_KEYS = 1_024;

    /** @param version the version of the entry after the grant, or {@link Version#ABSENT} if it was absent */
    private record Confirmed(long grant, Version version) {

        /** Only the store's replies put an absent entry into the cache. */
        boolean covers(CachedEntry entry) {
            return entry.payload() == null || (!version.isAbsent() && !version.isNewerThan(entry.version()));
        }
    }

    private final TopicClient<T> client;
    private final EntryCache cache;

    /** The keys that holders have updated, in the order of their last use. */
    private @Nullable Map<String, Confirmed> confirmed;

    /** The last read that has outlasted its limit. No holder waits again while it is pending. */
    private volatile @Nullable CompletableFuture<?> overdue;

    HolderReads(TopicClient<T> client, EntryCache cache) {
        this.client = client;
        this.cache = cache;
    }

    static @Nullable HolderCall callOf(WriteOperation<?, ?> write) {
        return write instanceof FunctionOperation<?, ?> function ? function.holderCall() : null;
    }

    /** Returns the cached keys that the holders of the batch must read. Reports and omits those for which a holder waits no longer. */
    Set<String> unconfirmedKeys(List<WriteOperation<T, ?>> batch) {
        Set<String> keys = Set.of();
        for (int i = 0; i < batch.size(); i++) {
            HolderCall call = callOf(batch.get(i));
            if (call != null && batch.get(i) instanceof FunctionOperation<T, ?> function && needsRead(function, call)) {
                CompletableFuture<?> late = overdue;
                if (call.remainingWaitNanos() > 0 && (late == null || late.isDone())) {
                    keys = keys.isEmpty() ? new LinkedHashSet<>() : keys;
                    keys.add(function.key());
                } else {
                    function.waiveHolderRead();
                    client.context().dispatcher().logLater(() -> reportUnconfirmed(call.holder));
                }
            }
        }
        return keys;
    }

    private boolean needsRead(FunctionOperation<T, ?> function, HolderCall call) {
        CachedEntry entry = cache.get(function.key());
        Confirmed known = confirmed == null ? null : confirmed.get(function.key());
        return entry != null
                && !function.isDone()
                && (known == null || known.grant < call.grant || !known.covers(entry));
    }

    private void reportUnconfirmed(Holder holder) {
        holder.reportUnconfirmed(() -> "topic '" + client.givenName() + "'", "the store has not answered in time");
    }

    /** Returns a step that ends with the read of the unconfirmed keys, or without a result when the first wait for them is over. */
    CompletableFuture<?> limit(CompletableFuture<?> read, List<WriteOperation<T, ?>> batch) {
        if (read.isDone()) {
            return read;
        }
        long nanos = batch.stream()
                .map(HolderReads::callOf)
                .filter(call -> call != null && call.hasWaited())
                .mapToLong(HolderCall::remainingWaitNanos)
                .filter(remaining -> remaining > 0)
                .min()
                .orElse(0);
        CompletableFuture<Void> elapsed = new CompletableFuture<>();
        Runnable onTimeout = () -> {
            overdue = read;
            elapsed.complete(null);
        };
        Scheduler.Cancellable timeout = client.context().timer().schedule(onTimeout, Duration.ofNanos(nanos));
        return CompletableFuture.anyOf(read, elapsed).whenComplete((result, failure) -> timeout.cancel());
    }

    /** Records a read that the batch has started, once the cache has its result. */
    void onRead(List<WriteOperation<T, ?>> batch, Set<String> keys) {
        for (WriteOperation<T, ?> write : batch) {
            HolderCall call = callOf(write);
            String key = write.requiredKey();
            if (call != null && key != null && keys.contains(key)) {
                confirmed = confirmed == null ? new LinkedHashMap<>(4, 0.75f, true) : confirmed;
                confirmed.merge(
                        key,
                        new Confirmed(
                                call.grant,
                                Objects.requireNonNull(cache.get(key)).version()),
                        (known, read) -> new Confirmed(Math.max(known.grant, read.grant), read.version));
                if (confirmed.size() > MAX_KEYS) {
                    confirmed.remove(confirmed.keySet().iterator().next());
                }
            }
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
