package io.distsync.internal.write;

import io.distsync.backend.Change;
import io.distsync.backend.Check;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.internal.context.CachedEntry;
import io.distsync.internal.context.TopicFormat;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A commit under construction. Operations add their checks and mutations in turn, and each operation sees the writes of the
 * operations before it. Only the combiner uses a draft.
 */
final class Draft<T> {

    private final TopicFormat<T> format;
    private final EntryCache cache;
    private final int expectedSize;

    // Most drafts touch one key and never allocate the map.
    private @Nullable DraftEntry firstEntry;
    private @Nullable Map<String, DraftEntry> otherEntries;

    private List<Check> checks = List.of();
    private List<Mutation> mutations = List.of();
    private List<Map<String, String>> headers = List.of();
    private Map<String, String> currentHeaders = Map.of();
    private long payloadBytes;
    private int operationCount;
    private boolean resent;

    Draft(TopicFormat<T> format, EntryCache cache, int expectedSize) {
        this.format = format;
        this.cache = cache;
        this.expectedSize = expectedSize;
    }

    int operationCount() {
        return operationCount;
    }

    boolean isResent() {
        return resent;
    }

    void markResent() {
        resent = true;
    }

    List<Check> checks() {
        return checks;
    }

    List<Mutation> mutations() {
        return mutations;
    }

    /** Returns the headers of each mutation, or an empty list if no mutation has headers. */
    List<Map<String, String>> headers() {
        return headers;
    }

    /** Returns whether another operation could exceed a limit of the commit, or the payloads have the given size. */
    boolean isFull(long bytes) {
        return payloadBytes >= bytes
                || mutations.size() >= Limits.MAX_MUTATIONS
                || checks.size() >= Limits.MAX_MUTATIONS
                || isTooLarge();
    }

    /** Returns whether the payloads exceed the size limit of a commit, or the checks or mutations their number. */
    boolean isTooLarge() {
        return payloadBytes > format.limits().maxPayloadBytes()
                || Math.max(checks.size(), mutations.size()) > Limits.MAX_MUTATIONS;
    }

    /** Returns the payload that an entry of this draft has after the commit. */
    @Nullable
    Payload payloadOf(String key) {
        return entry(key).payload();
    }

    /** Returns the payload from which the next operation on a cached key would start. */
    @Nullable
    Payload inputOf(String key) {
        DraftEntry entry = entry(key);
        return entry.assumed != null || entry.isWritten()
                ? entry.payload()
                : Objects.requireNonNull(cache.get(key)).payload();
    }

    /** Caches the written entries with the versions that the store assigned. */
    void updateCache(Committed committed) {
        if (firstEntry != null) {
            updateCache(firstEntry, committed);
        }
        if (otherEntries != null) {
            otherEntries.values().forEach(entry -> updateCache(entry, committed));
        }
    }

    private void updateCache(DraftEntry entry, Committed committed) {
        if (entry.isWritten()) {
            Change change = committed.outcome(entry.mutationIndex);
            Payload payload = entry.payload();
            CachedEntry stored = change == null || payload == null
                    ? CachedEntry.ABSENT
                    : new CachedEntry(change.version(), payload, entry.mayHaveLease());
            cache.put(entry.key, stored);
        }
    }

    // --- for operations ---------------------------------------------------------------------------------------------

    /** Starts the next operation and returns its entry. The operation's mutation will carry the headers. */
    DraftEntry beginOperation(String key, Map<String, String> operationHeaders) {
        operationCount++;
        currentHeaders = operationHeaders;
        return entry(key);
    }

    DraftEntry entry(String key) {
        if (firstEntry == null) {
            firstEntry = new DraftEntry(key);
        }
        if (firstEntry.key.equals(key)) {
            return firstEntry;
        }
        if (otherEntries == null) {
            otherEntries = new HashMap<>();
        }
        return otherEntries.computeIfAbsent(key, DraftEntry::new);
    }

    /** Makes the commit conditional on the cached version of the entry, unless the draft has already written the entry. */
    void check(DraftEntry entry) {
        if (entry.assumed == null && !entry.isWritten()) {
            assume(entry, Objects.requireNonNull(cache.get(entry.key), "a required key is not cached"));
        }
    }

    /**
     * Returns whether the entry has the version, and adds the check that confirms this result. An uncached entry is assumed to
     * match, which saves a read.
     */
    boolean hasVersion(DraftEntry entry, Version version) {
        if (entry.isWritten()) {
            // A write in this draft has no version yet, so only a delete can match.
            return entry.payload() == null && version.isAbsent();
        }
        CachedEntry assumed = entry.assumed;
        if (assumed == null) {
            CachedEntry cached = cache.get(entry.key);
            assumed = cached == null ? new CachedEntry(version, null) : cached;
            assume(entry, assumed);
        }
        return assumed.version().equals(version);
    }

    private void assume(DraftEntry entry, CachedEntry stored) {
        entry.assumed = stored;
        require(Check.versionIs(entry.key, stored.version()));
    }

    void require(Check check) {
        checks = append(checks, check);
    }

    /** Adds a put. In a conflated topic, the put replaces the entry's latest mutation if that is also a put. */
    void put(DraftEntry entry, Payload payload, LeaseRule lease) {
        payloadBytes += Math.max(0, payload.knownSize());
        int index = mutations.size();
        boolean conflated = format.topic().conflated();
        if (conflated && entry.isWritten() && mutations.get(entry.mutationIndex) instanceof Mutation.Put earlier) {
            index = entry.mutationIndex;
            LeaseRule combined = lease instanceof LeaseRule.Keep ? earlier.lease() : lease;
            mutations = replace(mutations, index, Mutation.put(entry.key, payload, combined));
        } else {
            mutations = append(mutations, Mutation.put(entry.key, payload, lease));
        }
        attachHeaders(index);
        entry.write(index, payload, lease);
    }

    void delete(DraftEntry entry) {
        int index = mutations.size();
        mutations = append(mutations, Mutation.delete(entry.key));
        attachHeaders(index);
        entry.write(index, null, LeaseRule.none());
    }

    private void attachHeaders(int mutationIndex) {
        if (headers.isEmpty() && currentHeaders.isEmpty()) {
            return;
        }
        if (headers.isEmpty()) {
            headers = new ArrayList<>(expectedSize);
        }
        while (headers.size() <= mutationIndex) {
            headers.add(Map.of());
        }
        headers.set(mutationIndex, currentHeaders);
    }

    /** Keeps a list of one element immutable, so the commit does not have to copy it. */
    private <E> List<E> append(List<E> list, E element) {
        if (list.isEmpty()) {
            return List.of(element);
        }
        List<E> mutable = list;
        if (list.size() == 1) {
            mutable = new ArrayList<>(expectedSize);
            mutable.add(list.get(0));
        }
        mutable.add(element);
        return mutable;
    }

    private static <E> List<E> replace(List<E> list, int index, E element) {
        if (list.size() == 1) {
            return List.of(element);
        }
        list.set(index, element);
        return list;
    }
}
