package io.distsync.backup;

import io.distsync.backend.Change;
import io.distsync.backend.Entry;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.Selection;
import io.distsync.internal.recipe.inventory.StoreAccess;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Copies the entries of a topic that needs several pages, so that the result is its state at one head. */
final class EntryCut {

    /*
     * Invariant. Take any key that the pages have passed. Unless it is in `outdated`, the written items give it the state that it had at
     * `head`. Each read moves `head` to its own, and the log tells which keys have changed in between. The copy is complete when
     * the pages have passed all keys and none is outdated.
     *
     * A change does not tell whether its entry has a lease, and a keys-only log has no payloads. Outdated keys are therefore read
     * again. On a busy topic, other keys change meanwhile. One atomic read of the busiest keys then fixes the head. The remaining
     * keys are read without moving it, and count if they still have the version that the log names. A key that has changed again
     * joins the busiest keys of the next round.
     */

    private static final int ROUNDS = 50;

    /** From this round on, a topic without any sign of leases may take a value from its log. */
    private static final int FIRST_ROUND_WITH_LOGGED_VALUES = 3;

    private static final int CUT_BYTES = 8 << 20;
    private static final long REFRESH_ABOVE_BYTES = 12 << 20;
    private static final long MAX_OUTDATED_BYTES = 48 << 20;

    private final StoreRequests store;
    private final String topic;
    private final TopicWriter out;

    /** The last write of each outdated key, oldest first. */
    private final Map<String, LogTail.Weighed> outdated = new LinkedHashMap<>();

    /** The keys that were last overwritten, oldest first. */
    private final Set<String> busiest = new LinkedHashSet<>();

    private long outdatedBytes;
    private Version head = Version.ABSENT;
    private boolean sawExpiry;

    /** The last key that the pages have passed, or {@code null} after the last page. */
    private @Nullable String passed;

    EntryCut(StoreRequests store, String topic, TopicWriter out) {
        this.store = store;
        this.topic = topic;
        this.out = out;
    }

    /** Returns the head whose state the written items describe. */
    Version run() {
        Reading first = nextPage();
        head = first.page().head();
        if (!first.page().more()) {
            addPage(first);
            return head;
        }
        try (LogTail tail = new LogTail(store, topic, head)) {
            addPage(first);
            while (passed != null) {
                Reading next = nextPage();
                advance(tail, next.page());
                addPage(next);
                catchUp(tail, () -> outdatedBytes > REFRESH_ABOVE_BYTES);
            }
            catchUp(tail, () -> outdated.size() > Limits.MAX_PAGE);
            for (int round = 0; !outdated.isEmpty(); round++) {
                if (round == ROUNDS) {
                    throw new OvertakenException(topic, "changes too many keys too fast to be read at one revision");
                }
                refresh(tail, keysForCut());
                readWithoutAdvancing(round);
            }
            return head;
        }
    }

    private Reading nextPage() {
        Selection range = new Selection.Range("", passed, Limits.MAX_PAGE, Selection.Order.ASCENDING);
        return read(range, StoreAccess.PAGE_BYTES);
    }

    private Reading read(Selection selection, int maxBytes) {
        return store.call(() -> store.read(topic, selection, maxBytes));
    }

    private void addPage(Reading reading) {
        out.addAll(reading);
        passed = reading.page().more() ? lastKey(reading.page()) : null;
    }

    /** Reads the oldest outdated keys while there are too many, and while that reduces their number. */
    private void catchUp(LogTail tail, BooleanSupplier tooMany) {
        int before = Integer.MAX_VALUE;
        while (tooMany.getAsBoolean() && outdated.size() < before) {
            before = outdated.size();
            refresh(tail, outdated.keySet().stream().limit(Limits.MAX_PAGE).toList());
        }
    }

    private List<String> keysForCut() {
        List<String> newestFirst = new ArrayList<>(busiest);
        Collections.reverse(newestFirst);
        return Stream.concat(newestFirst.stream(), outdated.keySet().stream())
                .distinct()
                .limit(Limits.MAX_PAGE)
                .toList();
    }

    private void refresh(LogTail tail, List<String> keys) {
        Reading reading = read(Selection.keys(keys), CUT_BYTES);
        advance(tail, reading.page());
        reading.page().entries().forEach(entry -> replaceIfCurrent(entry, out.expiryOf(entry, reading)));
    }

    private void readWithoutAdvancing(int round) {
        List<String> keys = List.copyOf(outdated.keySet());
        Set<String> leased = new HashSet<>();
        for (int from = 0; from < keys.size(); ) {
            List<String> some = keys.subList(from, Math.min(keys.size(), from + Limits.MAX_PAGE));
            Reading reading = read(Selection.keys(some), CUT_BYTES);
            Page page = reading.page();
            for (Entry entry : page.entries()) {
                replaceIfCurrent(entry, out.expiryOf(entry, reading));
                if (entry.leaseId() != null) {
                    leased.add(entry.key());
                }
            }
            from += page.more() ? some.indexOf(lastKey(page)) + 1 : some.size();
        }
        if (!outdated.isEmpty() && round >= FIRST_ROUND_WITH_LOGGED_VALUES && leased.isEmpty() && hasNoLeases()) {
            List.copyOf(outdated.values()).forEach(write -> replaceFromLog(write.change()));
        }
    }

    private boolean hasNoLeases() {
        return !sawExpiry
                && !out.hasLeases()
                && store.call(() -> store.admin().describe(topic))
                        .filter(now -> now.longestLeaseMillis() == 0)
                        .isPresent();
    }

    private void replaceFromLog(Change write) {
        Payload payload = write.payload();
        if (payload != null) {
            replaceIfCurrent(new Entry(write.key(), payload, write.version(), null), null);
        }
    }

    private void replaceIfCurrent(Entry entry, @Nullable Expiry expiry) {
        LogTail.Weighed write = outdated.get(entry.key());
        if (write != null && write.change().version().equals(entry.version())) {
            markCurrent(entry.key());
            out.replace(entry, expiry);
        }
    }

    private void advance(LogTail tail, Page page) {
        tail.advanceTo(page.head(), this::onChange);
        head = page.head();
    }

    private void onChange(Change change) {
        String key = change.key();
        sawExpiry |= change.cause() == Change.Cause.EXPIRED;
        busiest.remove(key);
        if (!change.isTombstone() && !change.previous().isAbsent()) {
            busiest.add(key);
            if (busiest.size() > Limits.MAX_PAGE) {
                busiest.remove(busiest.iterator().next());
            }
        }
        if (passed != null && key.compareTo(passed) > 0) {
            return;
        }
        markCurrent(key);
        if (change.isTombstone()) {
            out.remove(key);
            return;
        }
        LogTail.Weighed write = LogTail.Weighed.of(change, outdatedBytes);
        outdated.put(key, write);
        outdatedBytes += write.bytes();
        if (outdatedBytes > MAX_OUTDATED_BYTES) {
            throw new OvertakenException(topic, "changes faster than the backup can read it");
        }
    }

    private void markCurrent(String key) {
        LogTail.Weighed write = outdated.remove(key);
        outdatedBytes -= write == null ? 0 : write.bytes();
    }

    static String lastKey(Page page) {
        return page.entries().get(page.entries().size() - 1).key();
    }
}
