package io.distsync.backend.kafka;

import io.distsync.backend.Change;
import io.distsync.backend.redis.Outbox;
import io.distsync.internal.backend.feed.Commits;
import io.distsync.time.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The commits that await their acknowledgement by Kafka. The node keeps them in the outbox as long as the brokers acknowledge any of
 * its records, because another sender would only add duplicates to the load of a slow broker.
 */
final class InFlightCommits {

    /* Threads. Any thread adds and removes commits. Only the scheduler thread ticks. */

    private static final Duration TICK = Duration.ofMillis(500);

    /** Most commits are acknowledged before their second tick, and never have to be kept. */
    private static final int FIRST_KEEPING_TICK = 2;

    private static final int TICKS_PER_KEEPING = 4;

    /** The time without an acknowledgement, in addition to a pause that a quota demands, after which other nodes may take over. */
    private static final Duration LONGEST_SILENCE = Duration.ofSeconds(10);

    /** With its headers and its framing, a record is about this much larger than its change on the heap. */
    private static final long EXTRA_BYTES_PER_RECORD = 200;

    /** Above this size, the node takes over no further commits. */
    private static final long FULL_BYTES = 2 << 20;

    /** Above this size, its own commits wait in the outbox too. A full buffer of the producer would accept half a commit. */
    private static final long MAX_BYTES = 12 << 20;

    private final Outbox outbox;
    private final Scheduler scheduler;
    private final LongSupplier throttleMillis;
    private final Map<Publisher.Id, Entry> commits = new ConcurrentHashMap<>();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicBoolean acknowledged = new AtomicBoolean();
    private long silentMillis;
    private long throttledMillis;
    private volatile boolean stalled;
    private volatile boolean closed;

    private static final class Entry {

        final CompletableFuture<Boolean> done;
        final long bytes;
        int ticks;

        Entry(CompletableFuture<Boolean> done, long bytes) {
            this.done = done;
            this.bytes = bytes;
        }
    }

    /** @param throttleMillis returns the longest pause that a broker has recently demanded */
    InFlightCommits(Outbox outbox, Scheduler scheduler, LongSupplier throttleMillis) {
        this.outbox = outbox;
        this.scheduler = scheduler;
        this.throttleMillis = throttleMillis;
        scheduler.schedule(this::tick, TICK);
    }

    /**
     * Adds a commit that the caller then sends.
     *
     * @return {@code null} if the commit was added. Otherwise the result of its current send, or false if there is no room
     */
    @Nullable
    CompletableFuture<Boolean> add(Publisher.Id id, List<Change> commit, CompletableFuture<Boolean> done) {
        if (bytes.get() >= MAX_BYTES) {
            return CompletableFuture.completedFuture(false);
        }
        Entry added = new Entry(done, Commits.bytes(commit) + EXTRA_BYTES_PER_RECORD * commit.size());
        Entry present = commits.putIfAbsent(id, added);
        if (present != null) {
            return present.done;
        }
        bytes.addAndGet(added.bytes);
        return null;
    }

    /** Removes the send with this result. A failed producer can report one record twice, so a later send must stay. */
    @SuppressWarnings("ReferenceEquality")
    void remove(Publisher.Id id, CompletableFuture<Boolean> done) {
        Entry entry = commits.get(id);
        if (entry != null && entry.done == done && commits.remove(id, entry)) {
            bytes.addAndGet(-entry.bytes);
        }
    }

    void onAcknowledged() {
        if (!acknowledged.get()) {
            acknowledged.set(true);
        }
    }

    int count() {
        return commits.size();
    }

    /** Returns whether further commits would only wait. */
    boolean isFull() {
        return stalled || bytes.get() >= FULL_BYTES;
    }

    private void tick() {
        if (closed) {
            return;
        }
        scheduler.schedule(this::tick, TICK);
        if (acknowledged.getAndSet(false) || commits.isEmpty()) {
            silentMillis = 0;
            throttledMillis = 0;
        } else {
            silentMillis += TICK.toMillis();
            throttledMillis = Math.max(throttledMillis, throttleMillis.getAsLong());
        }
        stalled = silentMillis > LONGEST_SILENCE.toMillis() + throttledMillis;
        commits.forEach((id, entry) -> {
            if (!stalled && ++entry.ticks % TICKS_PER_KEEPING == FIRST_KEEPING_TICK) {
                outbox.keep(id.topic(), id.last());
            }
        });
    }

    void close() {
        closed = true;
    }
}
