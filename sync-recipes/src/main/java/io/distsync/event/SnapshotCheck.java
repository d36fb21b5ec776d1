package io.distsync.event;

import io.distsync.event.AggregateLoader.Loaded;
import io.distsync.event.internal.format.Origin;
import io.distsync.internal.codec.ExactFormat;
import io.distsync.internal.deployment.Disagreements;
import io.distsync.internal.message.Text;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects snapshots that another {@code evolve} has stored under the same schema name. Functions cannot be compared, so the check
 * compares their results: it repeats a sample of the loads without the snapshot. Thread-safe.
 */
final class SnapshotCheck {

    /** The sample has the first streams of a process, and then the loads whose count is a power of two. */
    static final int FIRST_STREAMS = 16;

    private static final int FIRST_LATER_LOAD = 256;

    /** Bounds the delay of a load in the sample. */
    private static final int MAX_EVENTS = 10_000;

    private static final int MAX_REPLAYED_STREAMS = 1_000;
    private static final Logger log = LoggerFactory.getLogger(SnapshotCheck.class);

    private final Set<String> replayed = new HashSet<>();
    private int checks;
    private long loads;
    private volatile boolean failed;

    /**
     * Returns whether a snapshot has differed from its events. Loads must then prefer the events. Commands must store no snapshots,
     * because the next process would sample the repaired ones and trust all others.
     */
    boolean hasFailed() {
        return failed;
    }

    /** Notes that this node has computed the state from all events, so the stream's next snapshot would waste a check. */
    synchronized void onReplayed(String stream) {
        if (replayed.size() < MAX_REPLAYED_STREAMS) {
            replayed.add(stream);
        }
    }

    /** Returns the load that has used a snapshot, or the result of the replay if that shows the snapshot to be outdated. */
    <S> Loaded<S> verify(EventLog<?> events, String schema, Loaded<S> loaded, Supplier<@Nullable Loaded<S>> replay) {
        String stream = loaded.origin().stream();
        if (loaded.replayedAfter() - loaded.origin().deletion().number() > MAX_EVENTS || !isDue(stream)) {
            return loaded;
        }
        try {
            Loaded<S> first = replay.get();
            if (first == null
                    || first.aggregate().version() != loaded.aggregate().version()
                    || !first.aggregate().position().equals(loaded.aggregate().position())
                    || hasSameState(first, loaded)) {
                return loaded;
            }
            // A function that reads a clock, or a concurrent erasure, also explains the difference.
            Loaded<S> second = replay.get();
            if (second == null
                    || !hasSameState(first, second)
                    || !Origin.read(events.map(), stream).hasSameVersions(loaded.origin())) {
                return loaded;
            }
            fail(events, schema, stream);
            return first;
        } catch (RuntimeException e) {
            log.debug("Cannot compare the snapshot of stream '{}' with its events", Text.quote(stream), e);
            return loaded;
        } finally {
            onChecked(stream);
        }
    }

    private synchronized boolean isDue(String stream) {
        loads++;
        return (checks < FIRST_STREAMS && !replayed.contains(stream))
                || (loads >= FIRST_LATER_LOAD && Long.bitCount(loads) == 1);
    }

    /** A check counts at its end, so that no concurrent load relies on a check without a result. */
    private synchronized void onChecked(String stream) {
        if (replayed.add(stream)) {
            checks++;
        }
    }

    private static boolean hasSameState(Loaded<?> one, Loaded<?> other) {
        return ExactFormat.haveSameFields(
                one.aggregate().state(), other.aggregate().state());
    }

    private void fail(EventLog<?> events, String schema, String stream) {
        failed = true;
        Disagreements.of(events.service().backend())
                .report(
                        Disagreements.Kind.SNAPSHOT,
                        events.name() + "/" + schema,
                        "The snapshot of stream '" + Text.quote(stream) + "' in event store '"
                                + Text.quote(events.name())
                                + "' differs from its events, so evolve or the initial state has changed. This node now replays"
                                + " the events for each load. Change the schema name '" + Text.quote(schema)
                                + "' in withSnapshots. If the event store was trimmed, keep the name, call saveSnapshot"
                                + " for each stream on this node, and restart");
    }
}
