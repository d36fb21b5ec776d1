package io.distsync.event;

import io.distsync.CommitBuilder;
import io.distsync.CommitOutcome;
import io.distsync.error.RejectedException;
import io.distsync.event.internal.format.AggregateSnapshot;
import io.distsync.event.internal.format.Chunk;
import io.distsync.event.internal.format.Keys;
import io.distsync.event.internal.format.Origin;
import io.distsync.event.internal.format.StoredEvent;
import io.distsync.event.internal.format.Totals;
import io.distsync.event.internal.format.TrimmedStream;
import io.distsync.event.internal.read.StreamReader;
import io.distsync.internal.message.Text;
import io.distsync.internal.service.RawTopic;
import io.distsync.version.Version;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Erases or replaces single events. The same commit discards the snapshot of the stream, which may hold their data. */
record Erasures(RawTopic topic) {

    /** A stored event and its chunk. */
    private record Located(Chunk chunk, StoredEvent event) {

        void replace(CommitBuilder<byte[]> commit, Function<StoredEvent, byte[]> replacement) {
            Totals.resize(commit, chunk.rewrite(commit, each -> each.position().equals(event.position()), replacement));
        }
    }

    boolean erase(String stream, long number, boolean acceptsLoss) {
        StreamReader reader = new StreamReader(topic.map(), stream);
        while (number <= reader.version()) {
            Located found = locate(reader, number);
            if (found != null && !found.event().isLive()) {
                return false; // A snapshot that was taken after the erasure is free of the data.
            }
            Origin origin = Origin.read(topic.map(), stream);
            if (found == null && number <= origin.deletion().number()) {
                return false;
            }
            Map<String, Version> expected = acceptsLoss ? Map.of() : requireDispensableSnapshot(origin);
            CommitOutcome<byte[]> outcome = topic.map().commit(commit -> {
                expected.forEach(commit::expect);
                if (found != null) {
                    found.replace(commit, StoredEvent::erased);
                } else {
                    commit.expect(Keys.snapshot(stream), origin.snapshotEntry().version()); // It determines the result.
                }
                discardSnapshot(commit, origin, found); // It can hold the data even of a trimmed event.
            });
            if (outcome.isCommitted()) {
                return found != null || origin.holdsState();
            }
        }
        return false;
    }

    boolean redact(String stream, long number, StoredEvent.Content content) {
        int limit = topic.limits().maxPayloadBytes();
        if (content.data().length > limit) {
            throw new IllegalArgumentException("the replacement has " + content.data().length
                    + " bytes, but a commit may have at most " + limit + " (sync.max-payload-size)");
        }
        StreamReader reader = new StreamReader(topic.map(), stream);
        while (true) {
            Located found = locate(reader, number);
            Origin origin = Origin.read(topic.map(), stream);
            if (found == null || number <= origin.deletion().number()) {
                return false;
            }
            Map<String, Version> expected = requireDispensableSnapshot(origin);
            CommitOutcome<byte[]> outcome = topic.map().commit(commit -> {
                expected.forEach(commit::expect);
                commit.expect(Keys.deletion(stream), origin.deletion().version());
                found.replace(commit, event -> event.with(content));
                discardSnapshot(commit, origin, found);
            });
            if (outcome.isCommitted()) {
                return true;
            }
        }
    }

    /** Returns {@code null} if the event does not exist or was trimmed. */
    private static @Nullable Located locate(StreamReader reader, long number) {
        return reader.backwards(number, 1).slices().stream()
                .flatMap(slice -> slice.event(number).stream().map(event -> new Located(slice.chunk(), event)))
                .filter(found -> !found.event().isTrimmed())
                .findAny()
                .orElse(null);
    }

    private static void discardSnapshot(CommitBuilder<byte[]> commit, Origin origin, @Nullable Located found) {
        boolean aggregate =
                origin.marksAggregate() || (found != null && found.event().isCommanded());
        commit.put(
                Keys.snapshot(origin.stream()),
                aggregate ? AggregateSnapshot.placeholder() : AggregateSnapshot.discarded());
    }

    /** Returns the entry versions which prove that the stream is complete or has no snapshot. */
    private Map<String, Version> requireDispensableSnapshot(Origin origin) {
        String trimmed = TrimmedStream.key(origin.stream());
        if (topic.map().get(trimmed).isEmpty()) {
            return Map.of(trimmed, Version.ABSENT);
        }
        if (origin.holdsState()) {
            throw new RejectedException(
                    "stream '" + Text.quote(origin.stream())
                            + "' was trimmed, so an erasure or a redaction would remove a snapshot that its events cannot"
                            + " restore; copy the state that you need to a new stream, then call eraseAcceptingLoss or deleteStream");
        }
        return Map.of(Keys.snapshot(origin.stream()), origin.snapshotEntry().version());
    }
}
