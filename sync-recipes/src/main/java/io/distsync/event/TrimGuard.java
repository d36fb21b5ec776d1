package io.distsync.event;

import io.distsync.error.RejectedException;
import io.distsync.event.internal.format.AggregateSnapshot;
import io.distsync.event.internal.format.Origin;
import io.distsync.event.internal.format.StoredEvent;
import io.distsync.event.internal.read.StoreCursor;
import io.distsync.event.internal.read.StreamReader;
import io.distsync.internal.message.Text;
import io.distsync.internal.service.RawTopic;
import io.distsync.version.Version;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Refuses a trim after which an aggregate could no longer be loaded. A stream is an aggregate if a command has appended
 * to it, or if a node has tried to store its snapshot. Thread-safe.
 */
final class TrimGuard {

    /** Bounds the memory of a check. A stream that spans several rounds is checked in each. */
    private static final int STREAMS_PER_ROUND = 50_000;

    private static final int SNAPSHOTS_PER_READ = 32;

    private final RawTopic topic;
    private final Deciders deciders;

    /**
     * The events of one stream that a trim removes.
     *
     * @param commanded whether a command has caused one of them
     */
    record Cut(long first, long last, Version lastPosition, boolean commanded) {

        static void addTo(Map<String, Cut> cuts, StoredEvent event) {
            cuts.merge(
                    event.stream(),
                    new Cut(event.number(), event.number(), event.position(), event.isCommanded()),
                    (older, newer) ->
                            new Cut(older.first, newer.last, newer.lastPosition, older.commanded || newer.commanded));
        }
    }

    TrimGuard(RawTopic topic, Deciders deciders) {
        this.topic = topic;
        this.deciders = deciders;
    }

    /** Checks all streams before the first commit, so that a refused trim removes nothing. */
    void checkAll(Version through) {
        StoreCursor cursor = new StoreCursor(topic.map(), Version.ABSENT);
        Map<String, Cut> cuts = new LinkedHashMap<>();
        do {
            cursor.next(StoreCursor.MAX_PAGE_EVENTS).stream()
                    .filter(event -> !event.position().isNewerThan(through))
                    .forEach(event -> Cut.addTo(cuts, event));
            if (cuts.size() >= STREAMS_PER_ROUND) {
                checkAll(cuts);
                cuts.clear();
            }
        } while (!cursor.isAtEnd() && through.isNewerThan(cursor.position()));
        checkAll(cuts);
    }

    private void checkAll(Map<String, Cut> cuts) {
        List<String> streams = List.copyOf(cuts.keySet());
        for (int from = 0; from < streams.size(); from += SNAPSHOTS_PER_READ) {
            List<String> some = streams.subList(from, Math.min(from + SNAPSHOTS_PER_READ, streams.size()));
            Origin.read(topic.map(), some).forEach(origin -> check(origin, cuts));
        }
    }

    /** Checks the stream of the origin, which must have a cut. */
    void check(Origin origin, Map<String, Cut> cuts) {
        Cut cut = Objects.requireNonNull(cuts.get(origin.stream()));
        if (cut.last() > origin.deletion().number() && strands(origin, cut)) {
            throw new RejectedException("the trim would remove event " + cut.last() + " of aggregate '"
                    + Text.quote(origin.stream()) + "', which has no usable snapshot of that event;"
                    + " call Aggregates.saveSnapshot or deleteStream for each such stream, or call trimAcceptingLoss");
        }
    }

    private boolean strands(Origin origin, Cut cut) {
        boolean complete = cut.first() <= origin.deletion().number() + 1;
        AggregateSnapshot snapshot = origin.snapshot();
        if (snapshot == null) {
            return complete && (origin.marksAggregate() || cut.commanded() || hasLaterCommand(origin));
        }
        if (!complete) {
            // The snapshot is already the only copy, or an earlier trim has passed it.
            return snapshot.number() >= cut.first() - 1 && snapshot.number() < cut.last();
        }
        return snapshot.number() < cut.last()
                || !isTrusted(origin.stream(), snapshot)
                || !matchesHistory(origin.stream(), snapshot, cut);
    }

    /** Finds an aggregate that was opened with a plain append. One page bounds the cost for a stream without commands. */
    private boolean hasLaterCommand(Origin origin) {
        return new StreamReader(topic.map(), origin.stream())
                .backwards(Long.MAX_VALUE, Integer.MAX_VALUE).slices().stream()
                        .flatMap(slice -> slice.events().stream())
                        .anyMatch(StoredEvent::isCommanded);
    }

    /** Without a decider for the stream, this node relies on the check of the snapshot's writer. */
    private boolean isTrusted(String stream, AggregateSnapshot snapshot) {
        List<Decider<?, ?, ?>> owners = deciders.ownersOf(stream);
        if (owners.isEmpty()) {
            return snapshot.shape() != null;
        }
        return deciders.typesOf(stream).stream().noneMatch(snapshot::isForeignTo)
                && owners.stream()
                        .map(Decider::snapshots)
                        .anyMatch(
                                each -> each != null && each.read(topic, snapshot) instanceof SnapshotSettings.Trusted);
    }

    private boolean matchesHistory(String stream, AggregateSnapshot snapshot, Cut cut) {
        if (snapshot.number() == cut.last()) {
            return snapshot.position().equals(cut.lastPosition());
        }
        return new StreamReader(topic.map(), stream)
                .backwards(snapshot.number(), 1).slices().stream()
                        .flatMap(slice -> slice.event(snapshot.number()).stream())
                        .anyMatch(event -> event.position().equals(snapshot.position()));
    }
}
