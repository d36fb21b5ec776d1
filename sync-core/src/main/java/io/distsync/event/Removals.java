package io.distsync.event;

import io.distsync.CommitBuilder;
import io.distsync.CommitOutcome;
import io.distsync.InternalRawMap;
import io.distsync.Versioned;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.log.Text;
import io.distsync.version.Version;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Erases single events and trims the oldest events. */
final class Removals {

    /** An event needs up to four mutations: its chunk, the previous entry, an index entry and the mark of its group. */
    private static final int EVENTS_PER_TRIM = 63;

    private final InternalRawMap topic;

    Removals(InternalRawMap topic) {
        this.topic = topic;
    }

    boolean erase(String stream, long number, boolean acceptsLoss) {
        StreamReader reader = new StreamReader(topic.map(), stream);
        while (number <= reader.version()) {
            List<StreamReader.Slice> slices = reader.backwards(number, 1).slices();
            StoredEvent event =
                    slices.isEmpty() ? null : slices.get(0).event(number).orElse(null);
            boolean live = event != null && event.isLive();
            if (event != null && !live && !event.isTrimmed()) {
                return false; // A snapshot that was taken after the erasure is free of the data.
            }
            Map<String, Version> expected = acceptsLoss ? Map.of() : requireDispensableSnapshot(stream);
            CommitOutcome<byte[]> outcome = topic.map().commit(commit -> {
                expected.forEach(commit::expect);
                if (event != null && live) {
                    Chunk chunk = slices.get(0).chunk();
                    commit.expect(chunk.key(), chunk.version())
                            .put(
                                    chunk.key(),
                                    chunk.without(
                                            each -> each.position().equals(event.position()), StoredEvent::erased));
                }
                // The snapshot can hold the data even of a trimmed event. Unlike a deletion, a new version also defeats
                // a snapshot that another node is about to write.
                commit.put(Keys.snapshot(stream), new byte[0]);
            });
            if (outcome.isCommitted()) {
                return live;
            }
        }
        return false;
    }

    /** Returns the entry versions which prove that the stream is complete or has no snapshot. */
    private Map<String, Version> requireDispensableSnapshot(String stream) {
        String trimmedMarker = Keys.chunk(stream, 0);
        if (topic.map().get(trimmedMarker).isEmpty()) {
            return Map.of(trimmedMarker, Version.ABSENT);
        }
        Optional<Versioned<byte[]>> snapshot = topic.map().get(Keys.snapshot(stream));
        if (snapshot.isPresent() && snapshot.get().value().length > 0) {
            throw new RejectedException(
                    "stream '" + Text.quote(stream) + "' was trimmed, so an erasure would remove a snapshot"
                            + " that its events cannot restore; copy the state that you need to a new stream, then call eraseAcceptingLoss");
        }
        return Map.of(Keys.snapshot(stream), snapshot.map(Versioned::version).orElse(Version.ABSENT));
    }

    /** Returns the number of trimmed events. The guard runs before each commit and may throw. */
    long trim(Version through, Runnable guard) {
        long trimmed = 0;
        try {
            for (int step = trimStep(through, guard); step >= 0; step = trimStep(through, guard)) {
                trimmed += step;
            }
            TrimmedGroups.remove(topic);
            return trimmed;
        } catch (NotAppliedException e) {
            throw trimmed == 0
                    ? e
                    : new OutcomeUnknownException(
                            "trimming stopped after " + trimmed + " events; it is safe to repeat", e);
        }
    }

    /** Returns the number of trimmed events, which is 0 after a conflict, or -1 if no event is left to trim. */
    private int trimStep(Version through, Runnable guard) {
        Optional<Versioned<byte[]>> stored = topic.map().get(Keys.TRIMMED);
        TrimMark mark = stored.map(TrimMark::of).orElse(TrimMark.NONE);
        if (!through.isNewerThan(mark.position())) {
            return -1;
        }
        new StoreCursor(topic.map(), through).next(1); // Rejects a position of another history.
        guard.run();
        StoreCursor cursor = new StoreCursor(topic.map(), Version.ABSENT);
        List<StoredEvent> events = cursor.next(EVENTS_PER_TRIM).stream()
                .filter(event -> !event.position().isNewerThan(through))
                .toList();
        if (events.isEmpty()) {
            return -1;
        }
        Version last = events.get(events.size() - 1).position();
        CommitOutcome<byte[]> outcome = topic.commit(commit -> {
            long freed = mark.freedBytes() + trimIndex(commit, cursor.lastPage().keySet(), last);
            for (Map.Entry<IndexItem, Chunk> each : cursor.lastPage().entrySet()) {
                freed +=
                        trimChunk(commit, each.getValue(), last) ? each.getKey().size() : 0;
            }
            commit.expect(Keys.TRIMMED, stored.map(Versioned::version).orElse(Version.ABSENT))
                    .put(Keys.TRIMMED, new TrimMark(last, freed).encode());
        });
        return outcome.isCommitted() ? events.size() : 0;
    }

    /**
     * A stream keeps its last trimmed entry for its version, and number 0 as proof that the stream exists.
     *
     * @return whether this commit removes the last event of the chunk
     */
    private static boolean trimChunk(CommitBuilder<byte[]> commit, Chunk chunk, Version last) {
        Predicate<StoredEvent> removed =
                event -> !event.isTrimmed() && !event.position().isNewerThan(last);
        if (chunk.events().stream().noneMatch(removed)) {
            return false;
        }
        commit.expect(chunk.key(), chunk.version()).put(chunk.key(), chunk.without(removed, StoredEvent::trimmed));
        if (Keys.isOfGroup(chunk.key())) {
            TrimmedGroups.mark(commit, Keys.groupOf(chunk.key()));
        }
        for (Run run : chunk.runs()) {
            if (run.startsEntry() && removed.test(chunk.eventsOf(run.stream()).get(0))) {
                String previous = Keys.chunk(run.stream(), run.previous());
                if (run.previous() == 0) {
                    commit.put(previous, Chunk.encode(previous, null, List.of(new Run(run.stream(), 0, 0, List.of()))));
                } else {
                    commit.delete(previous);
                }
            }
        }
        return !chunk.end().isNewerThan(last);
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
