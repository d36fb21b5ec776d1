package io.distsync.internal.write;

import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Keeps the order of the reads and writes of one topic, which wait for the window in different lanes (S44). */
final class CallOrder {

    /*
     * Read, then write. Each waiting read has a ticket, and each write notes the last ticket. A batch first sends the earlier reads of
     * its keys. Equal reads share a request, so that a flood of them neither passes the window nor starves the write.
     *
     * Write, then read. While a batch without functions waits, later reads are held. They enter their lane after its first request,
     * or when it begins to wait for a turn. The batch ends before a function, and before a write that must follow a held read.
     *
     * Threads. Only the combiner holds, releases and sends reads. It calls them without the monitor.
     */

    /** A read that has not been sent. */
    interface Read {

        Selection selection();

        boolean isDone();

        /** Continues a held read. */
        void enterLane();

        /** Sends a request without waiting for the window. Any failure is reported through the stage. */
        CompletionStage<Page> request();

        /** Leaves the lane, and takes the reply to a request that was sent for it. */
        void share(CompletionStage<Page> reply);
    }

    /** A write of a batch. */
    interface Write {

        /** Returns the keys that the operation checks or writes. */
        Collection<String> keys();

        boolean hasFunction();

        /** Returns the value of {@link #lastTicket} at the time of the call. */
        long lastEarlierTicket();
    }

    /** One key, or a prefix of all keys that a read selects. */
    private record Target(String text, boolean isPrefix) {

        static Target of(Selection selection) {
            if (selection instanceof Selection.Range range) {
                return new Target(range.prefix(), true);
            }
            List<String> keys = ((Selection.Keys) selection).keys();
            return new Target(keys.stream().reduce(Target::commonPrefix).orElse(""), keys.size() > 1);
        }

        private static String commonPrefix(String one, String other) {
            int length = 0;
            while (one.regionMatches(length, other, length, 1)) {
                length++;
            }
            return one.substring(0, length);
        }
    }

    /** The waiting reads with their tickets, oldest first. */
    private Map<Target, Map<Read, Long>> waiting = Map.of();

    private int prefixReads;
    private volatile boolean hasWaiting;
    private volatile long lastTicket;

    /** Is {@code null} unless a batch holds the later reads. */
    private volatile @Nullable Set<Read> held;

    long lastTicket() {
        return lastTicket;
    }

    /** Returns whether the read must wait for {@link Read#enterLane}. */
    boolean tryHold(Read read) {
        if (held == null) {
            return false;
        }
        synchronized (this) {
            return held != null && held.add(read);
        }
    }

    /** Makes later writes follow the read, until it is removed. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // only the holder of the monitor writes
    synchronized void add(Read read) {
        Target target = Target.of(read.selection());
        waiting = hasWaiting ? waiting : new HashMap<>();
        hasWaiting = true;
        Map<Read, Long> reads = waiting.computeIfAbsent(target, absent -> new LinkedHashMap<>(2));
        if (reads.putIfAbsent(read, ++lastTicket) == null && target.isPrefix) {
            prefixReads++;
        }
    }

    synchronized void remove(Read read) {
        if (held != null && read.isDone()) {
            held.remove(read);
        }
        Target target = Target.of(read.selection());
        Map<Read, Long> reads = waiting.get(target);
        if (reads != null && reads.remove(read) != null) {
            prefixReads -= target.isPrefix ? 1 : 0;
            waiting.remove(target, Map.of());
            hasWaiting = !waiting.isEmpty();
            waiting = hasWaiting ? waiting : Map.of();
        }
    }

    // --- the combiner -----------------------------------------------------------------------------------------------

    synchronized void holdLaterReads() {
        held = held == null ? new LinkedHashSet<>() : held;
    }

    void releaseReads() {
        Set<Read> released = held;
        if (released != null) {
            synchronized (this) {
                held = null;
            }
            released.forEach(Read::enterLane);
        }
    }

    boolean isIdle() {
        return !hasWaiting && held == null;
    }

    /** Sends the reads that precede the writes, in at most the given number of requests. Returns how many writes may follow now. */
    int sendEarlierReads(List<? extends Write> batch, int maxRequests) {
        int requests = 0;
        for (int i = 0; i < batch.size(); i++) {
            Write write = batch.get(i);
            List<Target> targets = targetsOf(write);
            if (held != null && (write.hasFunction() || followsHeldRead(write, targets))) {
                if (i > 0) {
                    return i;
                }
                releaseReads();
            }
            for (Target target : targets) {
                for (List<Read> reads = oldest(target, write); !reads.isEmpty(); reads = oldest(target, write)) {
                    if (requests++ == maxRequests) {
                        return i;
                    }
                    reads.forEach(this::remove);
                    CompletionStage<Page> reply = reads.get(0).request();
                    reads.forEach(read -> read.share(reply));
                }
            }
        }
        return batch.size();
    }

    private synchronized List<Target> targetsOf(Write write) {
        Set<Target> targets = new LinkedHashSet<>();
        for (String key : write.keys()) {
            targets.add(new Target(key, false));
            for (int length = 0; prefixReads > 0 && length <= key.length(); length++) {
                targets.add(new Target(key.substring(0, length), true));
            }
        }
        return targets.stream().filter(waiting::containsKey).toList();
    }

    private synchronized boolean followsHeldRead(Write write, List<Target> targets) {
        return targets.stream()
                .anyMatch(target -> waiting.getOrDefault(target, Map.of()).entrySet().stream()
                        .takeWhile(read -> read.getValue() <= write.lastEarlierTicket())
                        .anyMatch(read -> isHeld(read.getKey())));
    }

    /** Returns the oldest read and the equal ones behind it, or nothing if it is younger than the write. */
    private synchronized List<Read> oldest(Target target, Write write) {
        List<Read> equal = new ArrayList<>();
        for (Map.Entry<Read, Long> next : waiting.getOrDefault(target, Map.of()).entrySet()) {
            Read read = next.getKey();
            boolean belongs = equal.isEmpty()
                    ? next.getValue() <= write.lastEarlierTicket()
                    : !isHeld(read) && read.selection().equals(equal.get(0).selection());
            if (!belongs) {
                break;
            }
            equal.add(read);
        }
        return equal;
    }

    private boolean isHeld(Read read) {
        return held != null && held.contains(read);
    }
}
