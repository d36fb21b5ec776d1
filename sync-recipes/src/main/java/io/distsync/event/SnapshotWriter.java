package io.distsync.event;

import io.distsync.error.RejectedException;
import io.distsync.event.AggregateLoader.Loaded;
import io.distsync.event.internal.format.AggregateSnapshot;
import io.distsync.event.internal.format.Keys;
import io.distsync.event.internal.format.Origin;
import io.distsync.event.internal.format.TrimmedStream;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.log.LogLimiter;
import io.distsync.internal.message.Text;
import io.distsync.internal.service.RawTopic;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores the snapshots of one decider. Thread-safe. */
final class SnapshotWriter<S> {

    private static final Logger log = LoggerFactory.getLogger(SnapshotWriter.class);
    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);
    private static final int MAX_REFUSALS = 10_000;

    private final RawTopic topic;
    private final SnapshotSettings<S> snapshots;

    /** The version at which the state of a stream was last refused. The next attempt waits for a whole interval. */
    private final Map<String, Long> refusals = new ConcurrentHashMap<>();

    private final LogLimiter logLimiter;

    SnapshotWriter(RawTopic topic, SnapshotSettings<S> snapshots) {
        this(topic, snapshots, new LogLimiter());
    }

    private SnapshotWriter(RawTopic topic, SnapshotSettings<S> snapshots, LogLimiter logLimiter) {
        this.topic = topic;
        this.snapshots = snapshots;
        this.logLimiter = logLimiter;
    }

    /** Returns a writer whose snapshots commit or roll back with a transaction. */
    SnapshotWriter<S> on(RawTopic joined) {
        return new SnapshotWriter<>(joined, snapshots, logLimiter);
    }

    /** Stores the state after a command. The events are already appended, so a failure is only logged. */
    void storeIfDue(Loaded<S> loaded, Aggregate<S> current) {
        long refused = refusals.getOrDefault(loaded.origin().stream(), 0L);
        long lastAttempt = Math.max(loaded.replayedAfter(), refused <= current.version() ? refused : 0);
        if (current.version() - lastAttempt >= snapshots.everyEvents()) {
            try {
                store(loaded, current);
            } catch (RuntimeException e) {
                logFailure(loaded.origin().stream(), e);
            }
        }
    }

    /**
     * Stores the state unless a removal or another snapshot has replaced the entry since the load.
     *
     * @throws RejectedException if the state does not survive encoding or is too large
     */
    boolean store(Loaded<S> loaded, Aggregate<S> current) {
        Origin origin = loaded.origin();
        try {
            boolean stored = replaceEntry(origin, snapshots.take(topic, current).encode());
            refusals.remove(origin.stream());
            return stored;
        } catch (IllegalArgumentException | RejectedException e) {
            onRefused(loaded, current.version());
            throw new RejectedException(
                    "the state of stream '" + Text.quote(origin.stream()) + "' cannot be stored as a snapshot: "
                            + e.getMessage(),
                    e);
        }
    }

    private boolean replaceEntry(Origin origin, byte[] value) {
        String key = Keys.snapshot(origin.stream());
        return topic.commit(commit -> {
                    if (origin.snapshotEntry().version().isAbsent()) {
                        // The entry is also absent after the stream has been deleted and trimmed.
                        commit.expectExists(Keys.chunk(origin.stream(), 1));
                    }
                    commit.expect(key, origin.snapshotEntry().version()).put(key, value);
                })
                .isCommitted();
    }

    /** Leaves a placeholder, so that no trim passes this aggregate or relies on a snapshot that the load has not used. */
    private void onRefused(Loaded<S> loaded, long version) {
        Origin origin = loaded.origin();
        if (refusals.size() >= MAX_REFUSALS) {
            refusals.clear();
        }
        refusals.put(origin.stream(), version);
        if (loaded.usedSnapshot() || (origin.marksAggregate() && !origin.holdsState())) {
            return;
        }
        String key = Keys.snapshot(origin.stream());
        topic.commit(commit -> {
            if (origin.holdsState()) {
                commit.expectAbsent(TrimmedStream.key(origin.stream())); // A trim may have made it the only copy.
            }
            commit.expect(key, origin.snapshotEntry().version()).put(key, AggregateSnapshot.placeholder());
        });
    }

    private void logFailure(String stream, RuntimeException failure) {
        if (logLimiter.isDue(LogEvent.SNAPSHOT_FAILED, topic.time().nanos(), WARNING_INTERVAL)) {
            LogEvent.SNAPSHOT_FAILED
                    .on(log)
                    .setCause(failure)
                    .log("Failed to store the snapshot of stream '{}'", Text.quote(stream));
        } else {
            log.debug("Failed to store the snapshot of stream '{}'", Text.quote(stream), failure);
        }
    }
}
