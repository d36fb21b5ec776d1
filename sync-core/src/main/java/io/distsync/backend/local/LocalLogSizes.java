package io.distsync.backend.local;

import io.distsync.backend.Commit;
import io.distsync.backend.Entry;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.support.TopicStore;
import io.distsync.internal.backend.HeldForm;
import io.distsync.internal.backend.LogSizeWarning;
import io.distsync.internal.backend.LogSizeWarning.Forecast;
import io.distsync.internal.value.Weight;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the logs that will take more than a quarter of the heap. A log alone holds the parts of a replaced value that its successor
 * does not share.
 *
 * <p>The first changes of a topic are weighed, and later one in {@value #CHANGES_PER_SAMPLE}. A large one makes its topic a suspect. All
 * changes of a suspect are weighed, until their mean is small, they fill the retention, or the warning is logged.
 */
final class LocalLogSizes {

    /* Threads. The caller holds the monitor of the topic only to take a sample. The monitor of a tally guards its fields. */

    private static final int CHANGES_PER_SAMPLE = 128;
    private static final int FIRST_CHANGES = 4;
    private static final int MIN_LARGE_CHANGES = 4;
    private static final int REMEMBERED_VALUES = 8;
    private static final int MAX_SUSPECTS = 1_000;

    /** Large and small changes may come in runs, so a topic stays a suspect down to this fraction of the limit. */
    private static final double SUSPECT_FRACTION = 1.0 / 16;

    /** Multiples of the golden ratio are evenly spread, and follow no rhythm of the writes. */
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    /** The values of an entry before and after a change. */
    record Replacement(@Nullable Payload before, @Nullable Payload after) {}

    private final Map<String, Tally> suspects = new ConcurrentHashMap<>();
    private final LogSizeWarning warning = new LogSizeWarning("the heap");
    private final long heapBytes;
    private final long limit;

    LocalLogSizes(long heapBytes) {
        this.heapBytes = heapBytes;
        this.limit = heapBytes / 4;
    }

    /** Returns the changes to weigh if the store applies the commit. There are usually none. */
    List<Replacement> sample(TopicStore store, Commit commit) {
        int count = commit.mutations().size();
        int picked = changesUntilSample(store.head().revision());
        if (!suspects.containsKey(commit.topic())) {
            return picked < count ? List.of(replacement(store, commit.mutations(), picked)) : List.of();
        }
        List<Replacement> all = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            all.add(replacement(store, commit.mutations(), i));
        }
        return all;
    }

    private static int changesUntilSample(long revision) {
        long block = revision / CHANGES_PER_SAMPLE;
        long offset = Math.multiplyHigh(block * GOLDEN_RATIO, CHANGES_PER_SAMPLE);
        return revision < FIRST_CHANGES ? 0 : Math.floorMod(offset - revision, CHANGES_PER_SAMPLE);
    }

    /** Weighs the sample of an applied commit. */
    void weigh(Commit commit, List<Replacement> sample) {
        String topic = commit.topic();
        long retained = commit.options().retention().changes();
        if (!warning.appliesTo(topic, retained)) {
            suspects.remove(topic);
            return;
        }
        Tally known = suspects.get(topic);
        Tally tally = known != null ? known : new Tally();
        Forecast forecast = tally.add(sample, retained);
        if (forecast.outgrows((double) limit) && tally.isRecurring()) {
            warning.report(topic, forecast, heapBytes);
        } else if (forecast.finalBytes() <= (known == null ? limit : limit * SUSPECT_FRACTION)
                || forecast.changes() >= retained) {
            suspects.remove(topic);
        } else if (known == null) {
            if (suspects.size() >= MAX_SUSPECTS) {
                suspects.clear(); // Most of them are idle or removed, and a sample finds the others again.
            }
            suspects.putIfAbsent(topic, tally);
        }
    }

    private static Replacement replacement(TopicStore store, List<Mutation> mutations, int index) {
        String key = replacedKey(mutations.get(index));
        Payload after = mutations.get(index).payload();
        for (int i = index - 1; key != null && i >= 0; i--) {
            if (key.equals(replacedKey(mutations.get(i)))) {
                return new Replacement(mutations.get(i).payload(), after);
            }
        }
        Entry entry = key == null ? null : store.find(key);
        return new Replacement(entry == null ? null : entry.payload(), after);
    }

    private static @Nullable String replacedKey(Mutation mutation) {
        if (mutation instanceof Mutation.Put put) {
            return put.key();
        }
        return mutation instanceof Mutation.Delete delete ? delete.key() : null;
    }

    /** The growth of a topic's log since it became a suspect. */
    private final class Tally {

        /** A topic may alternate between a few large objects, which the log holds only once. */
        private final Deque<WeakReference<Payload>> counted = new ArrayDeque<>(0);

        private long changes;
        private long bytes;

        synchronized Forecast add(List<Replacement> sample, long retained) {
            for (Replacement change : sample) {
                bytes += addedBytes(change, limit / retained);
            }
            changes += sample.size();
            return new Forecast(bytes / changes, changes, retained);
        }

        synchronized boolean isRecurring() {
            return counted.size() >= MIN_LARGE_CHANGES;
        }

        /** Comparing two values can take long, so a small value counts as nothing. */
        private long addedBytes(Replacement change, long smallBytes) {
            Payload before = change.before();
            Object value = HeldForm.of(before);
            if (before == null || Weight.of(value) <= smallBytes) {
                return 0;
            }
            long added = Weight.beyond(value, HeldForm.of(change.after()));
            for (WeakReference<Payload> earlier : counted) {
                if (added > smallBytes) {
                    added = Math.min(added, Weight.beyond(value, HeldForm.of(earlier.get())));
                }
            }
            if (added > smallBytes) {
                counted.addLast(new WeakReference<>(before));
            }
            if (counted.size() > REMEMBERED_VALUES) {
                counted.removeFirst();
            }
            return added;
        }
    }
}
