package io.distsync.event;

import io.distsync.CommitBuilder;
import io.distsync.CommitOutcome;
import io.distsync.error.DeadlineExceededException;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.StaleTokenException;
import io.distsync.event.internal.append.Fencing;
import io.distsync.event.internal.format.AggregateSnapshot;
import io.distsync.event.internal.format.Cohort;
import io.distsync.event.internal.format.CohortPointer;
import io.distsync.event.internal.format.Deletion;
import io.distsync.event.internal.format.Keys;
import io.distsync.event.internal.format.StoredEvent;
import io.distsync.event.internal.format.Tail;
import io.distsync.event.internal.format.Totals;
import io.distsync.event.internal.read.StreamReader;
import io.distsync.event.internal.read.StreamReader.Slice;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.RetryTurn;
import io.distsync.internal.service.RawTopic;
import io.distsync.lease.Fence;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Deletes one stream. The first commit writes the {@link Deletion} and erases the newest chunk, so every load notices the
 * deletion from then on. Further commits erase the older chunks.
 */
record StreamDeleter(RawTopic topic, ProjectionRegistry projections, String stream) {

    /** Returns whether the stream had events that were not deleted before. */
    boolean delete(Expected expected) {
        try (RetryTurn turn = new RetryTurn(topic.map(), stream)) {
            return delete(expected, turn);
        }
    }

    private boolean delete(Expected expected, RetryTurn turn) {
        while (turn.awaitAttempt()) {
            List<Slice> newest = reader().backwards(Long.MAX_VALUE, 1).slices();
            long version = newest.isEmpty() ? 0 : newest.get(0).entry().number();
            if (!expected.precondition().matches(version)) {
                throw new WrongVersionException(stream, expected, version);
            }
            if (version == 0) {
                return false;
            }
            Deletion earlier = Deletion.read(topic.map(), stream);
            if (earlier.number() == version
                    || tryMark(newest.get(0), earlier, expected.precondition().fence())) {
                turn.close();
                finish(version);
                return earlier.number() < version;
            }
        }
        throw new DeadlineExceededException("stream '" + Text.quote(stream)
                + "' was not deleted within the timeout; the store is slow or the stream is contended");
    }

    private boolean tryMark(Slice newest, Deletion earlier, @Nullable Fence fence) {
        Tail tail = newest.entry();
        StoredEvent last = newest.events().get(newest.events().size() - 1);
        projections.requireReceived(last);
        String tailKey = Keys.chunk(stream, tail.first());
        Tail.Shared shared = tail.shared();
        CommitOutcome<byte[]> outcome = topic.map().commit(commit -> {
            if (fence != null) {
                Fencing.addTo(commit, fence.tokens());
            }
            commit.expectAbsent(Keys.chunk(stream, tail.number() + 1))
                    .expect(Keys.deletion(stream), earlier.version())
                    .put(Keys.deletion(stream), Deletion.encode(last));
            if (shared != null) {
                // Like the rewritten chunk of a stream, this defeats a command that was decided before.
                commit.expect(shared.cohort(), shared.cohortVersion())
                        .expect(tailKey, tail.version())
                        .put(tailKey, new CohortPointer(shared.cohort(), shared.member()).encode());
            }
            long added = earlier.version().isAbsent() ? DeletedStreams.markBytes(stream) : 0;
            Totals.resize(commit, added + erase(commit, List.of(newest), last.number()));
        });
        StaleTokenException stale = Fencing.failureOf(fence, outcome);
        // An earlier call may have deleted the stream meanwhile, and the next attempt then finishes that deletion.
        if (stale != null && Deletion.read(topic.map(), stream).equals(earlier)) {
            throw stale;
        }
        if (!outcome.isCommitted() && shared != null) {
            // Appends to the other members could defeat every retry.
            var unused = topic.map()
                    .commitAsync(commit -> Cohort.seal(commit.expectExists(shared.cohort()), shared.cohort()));
        }
        return outcome.isCommitted();
    }

    private void finish(long version) {
        try {
            long next = version;
            while (next > 0) {
                next = eraseThrough(next);
            }
            DeletedStreams.remove(topic, stream);
        } catch (NotAppliedException e) {
            throw new OutcomeUnknownException(
                    "stream '" + Text.quote(stream)
                            + "' is deleted, but some of its events may remain; repeat the call",
                    e);
        }
    }

    /** Erases some chunks up to the number, and returns the number at which to continue, or 0. */
    private long eraseThrough(long number) {
        StreamReader.Page page = reader().backwards(number, Integer.MAX_VALUE);
        List<Slice> batch = new ArrayList<>();
        long bytes = 0;
        long next = number;
        for (Slice slice : page.slices()) {
            if (slice.events().stream().anyMatch(StoredEvent::isLive)) {
                bytes += slice.chunk().size();
                if (!batch.isEmpty() && bytes > topic.limits().maxPayloadBytes() / 2) {
                    break;
                }
                batch.add(slice);
            }
            next = slice.events().isEmpty() ? 0 : slice.events().get(0).number() - 1;
        }
        if (page.slices().isEmpty()) {
            return 0;
        }
        return batch.isEmpty()
                        || topic.commit(commit -> Totals.resize(commit, erase(commit, batch, number)))
                                .isCommitted()
                ? next
                : number;
    }

    /** Returns the growth of the chunks. A node of release 7b9415ca can store a snapshot of the remaining events. */
    private long erase(CommitBuilder<byte[]> commit, List<Slice> slices, long through) {
        commit.put(Keys.snapshot(stream), AggregateSnapshot.discarded());
        long growth = 0;
        for (Slice slice : slices) {
            growth += slice.chunk()
                    .rewrite(
                            commit,
                            event -> event.stream().equals(stream) && event.number() <= through && event.isLive(),
                            StoredEvent::erased);
        }
        return growth;
    }

    private StreamReader reader() {
        return new StreamReader(topic.map(), stream);
    }
}
