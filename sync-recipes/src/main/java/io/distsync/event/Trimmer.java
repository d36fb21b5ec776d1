package io.distsync.event;

import io.distsync.CommitBuilder;
import io.distsync.CommitOutcome;
import io.distsync.Versioned;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.event.internal.format.Chunk;
import io.distsync.event.internal.format.IndexItem;
import io.distsync.event.internal.format.Keys;
import io.distsync.event.internal.format.Origin;
import io.distsync.event.internal.format.Run;
import io.distsync.event.internal.format.StoredEvent;
import io.distsync.event.internal.format.Totals;
import io.distsync.event.internal.format.TrimMark;
import io.distsync.event.internal.format.TrimmedStream;
import io.distsync.event.internal.read.StoreCursor;
import io.distsync.internal.service.RawTopic;
import io.distsync.version.Version;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One trim, which removes the oldest events in several commits. Not thread-safe. */
final class Trimmer {

    /**
     * An event needs up to four mutations: its chunk, the previous entry, an index entry and the mark of its cohort.
     */
    private static final int EVENTS_PER_COMMIT = 63;

    private final RawTopic topic;
    private final Version through;
    private final ProjectionRegistry projections;
    private final @Nullable TrimGuard guard;
    private boolean checked;
    private long trimmed;

    /** Prepares a trim. Without a guard, it may strand aggregates. */
    Trimmer(RawTopic topic, Version through, ProjectionRegistry projections, @Nullable TrimGuard guard) {
        this.topic = topic;
        this.through = through;
        this.projections = projections;
        this.guard = guard;
    }

    /** Returns the number of trimmed events. */
    long run() {
        try {
            boolean more = true;
            while (more) {
                more = step();
            }
            TrimmedCohorts.remove(topic);
            DeletedStreams.remove(topic);
            return trimmed;
        } catch (NotAppliedException e) {
            throw trimmed == 0
                    ? e
                    : new OutcomeUnknownException(
                            "trimming stopped after " + trimmed + " events; it is safe to repeat", e);
        }
    }

    /** Returns whether events may be left to trim. */
    private boolean step() {
        Optional<Versioned<byte[]>> stored = topic.map().get(Keys.TRIMMED);
        TrimMark mark = stored.map(TrimMark::of).orElse(TrimMark.NONE);
        try {
            return through.isNewerThan(mark.position())
                    && trimAfter(mark, stored.map(Versioned::version).orElse(Version.ABSENT));
        } catch (EventsGoneException e) {
            if (TrimMark.read(topic.map()).equals(mark)) {
                throw e;
            }
            return true; // Another trim has overtaken this one.
        }
    }

    private boolean trimAfter(TrimMark mark, Version markVersion) {
        new StoreCursor(topic.map(), through).next(1); // Rejects a position of another history.
        projections.requireProcessed(through);
        if (guard != null && !checked) {
            guard.checkAll(through);
            checked = true;
            return true; // The check takes time, so the projections are checked again.
        }
        StoreCursor cursor = new StoreCursor(topic.map(), Version.ABSENT);
        List<StoredEvent> events = cursor.next(EVENTS_PER_COMMIT).stream()
                .filter(event -> !event.position().isNewerThan(through))
                .toList();
        if (events.isEmpty()) {
            return false;
        }
        List<Origin> opened = readFirstTrimmed(events);
        Version last = events.get(events.size() - 1).position();
        CommitOutcome<byte[]> outcome = topic.commit(commit -> {
            long freed = mark.freedBytes() + trimIndex(commit, cursor.lastPage().keySet(), last);
            long resized = markStreams(commit, opened);
            for (Map.Entry<IndexItem, Chunk> each : cursor.lastPage().entrySet()) {
                Chunk chunk = each.getValue();
                Predicate<StoredEvent> removed =
                        event -> !event.isTrimmed() && !event.position().isNewerThan(last);
                if (chunk.events().stream().noneMatch(removed)) {
                    continue;
                }
                long growth = trimChunk(commit, chunk, removed);
                if (chunk.end().isNewerThan(last)) {
                    resized += growth;
                } else {
                    freed += each.getKey().size();
                    resized += each.getKey().size() - chunk.size(); // Undoes the earlier corrections of this chunk.
                }
            }
            Totals.resize(commit, resized);
            commit.expect(Keys.TRIMMED, markVersion).put(Keys.TRIMMED, new TrimMark(last, freed).encode());
        });
        trimmed += outcome.isCommitted() ? events.size() : 0;
        return true;
    }

    /** Reads and checks the origins of the streams that lose their first event. */
    private List<Origin> readFirstTrimmed(List<StoredEvent> events) {
        List<Origin> origins = Origin.read(
                topic.map(),
                events.stream()
                        .filter(event -> event.number() == 1)
                        .map(StoredEvent::stream)
                        .toList());
        if (guard != null) {
            Map<String, TrimGuard.Cut> cuts = new HashMap<>();
            events.forEach(event -> TrimGuard.Cut.addTo(cuts, event));
            origins.stream().filter(Origin::marksAggregate).forEach(origin -> guard.check(origin, cuts));
        }
        return origins;
    }

    /**
     * Marks the streams as trimmed, and returns the size of their remains. An erasure may discard a snapshot until this
     * commit, and is refused afterwards.
     */
    private long markStreams(CommitBuilder<byte[]> commit, List<Origin> origins) {
        long total = 0;
        for (Origin origin : origins) {
            long bytes = TrimmedStream.remainingBytes(origin);
            commit.put(TrimmedStream.key(origin.stream()), TrimmedStream.encode(origin.stream(), bytes));
            if (guard != null) {
                commit.expect(
                        Keys.snapshot(origin.stream()), origin.snapshotEntry().version());
            }
            total += bytes;
        }
        return total;
    }

    /** Returns the growth of the chunk. A stream keeps only its last trimmed entry, for its version. */
    private static long trimChunk(CommitBuilder<byte[]> commit, Chunk chunk, Predicate<StoredEvent> removed) {
        if (Keys.isOfCohort(chunk.key())) {
            TrimmedCohorts.mark(commit, Keys.cohortOf(chunk.key()));
        }
        for (Run run : chunk.runs()) {
            if (run.previous() > 0 && removed.test(chunk.eventsOf(run.stream()).get(0))) {
                commit.delete(Keys.chunk(run.stream(), run.previous()));
            }
        }
        return chunk.rewrite(commit, removed, StoredEvent::trimmed);
    }

    /** Keeps the index entry of the last trimmed event, which readers need for their anchor. Returns the freed size. */
    private static long trimIndex(CommitBuilder<byte[]> commit, Set<IndexItem> items, Version last) {
        List<Long> revisions = items.stream()
                .map(item -> item.index().revision())
                .filter(revision -> revision < Chunk.revisionOf(last))
                .distinct()
                .toList();
        revisions.forEach(revision -> commit.delete(Keys.index(revision)));
        return (long) revisions.size() * IndexItem.ENTRY_OVERHEAD;
    }
}
