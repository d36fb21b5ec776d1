package io.distsync.backend.raft;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.distsync.backend.BackendInfo;
import io.distsync.backend.Selection;
import io.distsync.backend.Turns;
import io.distsync.backend.raft.internal.disk.Settings;
import io.distsync.backend.raft.internal.state.Command;
import io.distsync.backend.raft.internal.state.CommandCodec;
import io.distsync.backend.raft.internal.state.Topics;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.ServiceClosedException;
import io.distsync.time.TimeSource;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Admits the calls of one member, and turns its applied log entries into results and a feed. It outlives the server. */
final class ReplicatedStore implements Store, TopicStateMachine.Observer, AutoCloseable {

    /*
     * Threads. Callers encode and admit their commands. Everything else runs on the event loop, which performs no I/O.
     * The loop receives the events of the state machine in log order.
     */

    private static final Duration TICK = Duration.ofMillis(25);
    private static final int MAX_PENDING_READS = 200_000;

    private final Settings settings;
    private final Router router;
    private final EventLoop loop = EventLoop.start("distsync-raft");
    private final EventLoop scanner = EventLoop.start("distsync-raft-scan");
    private final TimeSource clock = TimeSource.system();
    private final Proposer proposer;
    private final ReadBarrier barrier;
    private final Liveness liveness;
    private final RaftTurns turns;
    private final List<Feed> feeds = new ArrayList<>();
    private final Semaphore freeCalls;
    private final Semaphore freeBytes = new Semaphore(Settings.MAX_PENDING_BYTES);
    private final OpenCalls reads = new OpenCalls(() -> new ServiceClosedException("the backend is closed"));
    private final OpenCalls writes =
            new OpenCalls(() -> new OutcomeUnknownException("the backend closed before the result arrived"));
    private CompletableFuture<?> maintenance = completedFuture(null);

    ReplicatedStore(Settings settings, Router router) {
        this.settings = settings;
        this.router = router;
        proposer = new Proposer(router, loop);
        barrier = new ReadBarrier(router, () -> router.group().map(RunningGroup::local), loop);
        liveness = new Liveness(settings, barrier, clock, () -> feeds.forEach(this::reportConnection));
        freeCalls = new Semaphore(settings.maxPending());
        turns = new RaftTurns(this::write, () -> router.group().map(RunningGroup::topics), loop.scheduler());
    }

    void start() {
        loop.repeat(TICK, this::tick);
        loop.repeat(settings.sweep(), () -> {
            if (maintenance.isDone()) {
                maintenance = sweep().toCompletableFuture();
            }
        });
        loop.repeat(Duration.ofSeconds(1), this::retainFollowedTopics);
        loop.repeat(Duration.ofSeconds(1), turns::sweep);
    }

    @Override
    public <R> CompletionStage<R> write(Command<R> command) {
        byte[] encoded = CommandCodec.encode(command);
        if (encoded.length > Settings.MAX_COMMAND_BYTES) {
            throw new IllegalArgumentException("a request may have at most " + Settings.MAX_COMMAND_BYTES
                    + " bytes including its keys, but this one has " + encoded.length);
        }
        Liveness.Outage outage = liveness.outage();
        if (outage != null) {
            return unavailable(outage);
        }
        if (!freeCalls.tryAcquire()) {
            return overloaded(settings.maxPending() + " pending writes");
        }
        if (!freeBytes.tryAcquire(encoded.length)) {
            freeCalls.release();
            return overloaded(Settings.MAX_PENDING_BYTES + " bytes of pending writes");
        }
        return this.<R>propose(encoded).whenComplete((result, failure) -> {
            freeBytes.release(encoded.length);
            freeCalls.release();
        });
    }

    @SuppressWarnings("unchecked") // the result comes from the command that was encoded
    private <R> CompletionStage<R> propose(byte[] encoded) {
        long deadline = deadlineNanos();
        return (CompletionStage<R>) writes.<Object>start(
                result -> loop.execute(() -> proposer.submit(new Proposer.Call(encoded, deadline, result))));
    }

    @Override
    public CompletionStage<ReadBarrier.Current> current() {
        if (reads.size() >= MAX_PENDING_READS) {
            return overloaded(MAX_PENDING_READS + " pending reads");
        }
        Liveness.Outage outage = liveness.outage();
        long deadline = deadlineNanos();
        return outage != null
                ? unavailable(outage)
                : reads.start(result -> loop.execute(() -> barrier.submit(deadline, result)));
    }

    @Override
    public <R> CompletionStage<R> scan(Supplier<R> read) {
        return reads.start(result -> result.completeAsync(read, scanner));
    }

    /** Catches up first, because a member that is starting or was removed does not know the current voters. */
    @Override
    public CompletionStage<Optional<Instant>> readClock() {
        return current().thenCompose(upToDate -> router.readClock());
    }

    private long deadlineNanos() {
        return clock.nanos() + settings.requestTimeout().toNanos();
    }

    private <R> CompletionStage<R> unavailable(Liveness.Outage outage) {
        return failedFuture(new BackendUnavailableException(
                "Raft member '" + settings.name() + "' reaches no majority: " + outage.reason()));
    }

    private <R> CompletionStage<R> overloaded(String limit) {
        return failedFuture(new BackendUnavailableException(
                "Raft member '" + settings.name() + "' has reached its limit of " + limit));
    }

    @Override
    public void attach(Feed feed) {
        loop.execute(() -> {
            feeds.add(feed);
            if (liveness.isConnected() || liveness.outage() != null) {
                reportConnection(feed);
            }
        });
    }

    @Override
    public void detach(Feed feed) {
        loop.execute(() -> feeds.remove(feed));
    }

    private void reportConnection(Feed feed) {
        if (liveness.isConnected()) {
            feed.onConnected();
        } else {
            feed.onDisconnected();
        }
    }

    @Override
    public Optional<Turns> turns() {
        return Optional.of(turns);
    }

    @Override
    public EventLoop loop() {
        return loop;
    }

    @Override
    public BackendInfo info() {
        Liveness.Outage outage = liveness.outage();
        Map<String, String> details = new HashMap<>(Map.of(
                "durability",
                "fsync on a majority of the voters",
                "member",
                settings.name(),
                BackendInfo.CLOCK_PAUSES,
                "while no member leads",
                BackendInfo.STARTS_STALE,
                "true",
                BackendInfo.QUOTA_BYTES,
                String.valueOf(settings.quotaBytes())));
        if (liveness.isRefused()) {
            details.put(BackendInfo.REFUSED, "true");
        }
        return new BackendInfo(
                "raft", true, settings.maxPayloadBytes(), outage == null ? null : outage.since(), details);
    }

    Liveness liveness() {
        return liveness;
    }

    int pending() {
        return settings.maxPending() - freeCalls.availablePermits();
    }

    @Override
    public void onRestored() {
        loop.execute(() -> {
            proposer.onRestored();
            turns.onRestored();
            liveness.disconnect();
        });
    }

    @Override
    public void onApplied(long term, Topics.Effects effects) {
        router.onApplied();
        loop.execute(() -> {
            turns.onApplied(term, effects);
            proposer.onApplied(term, effects);
            if (liveness.isConnected()) {
                for (Feed feed : feeds) {
                    effects.published().forEach(commit -> feed.onChanges(commit.topic(), commit.changes()));
                    effects.dropped().forEach(feed::onDropped);
                }
            }
            barrier.onApplied();
        });
    }

    private void tick() {
        long now = clock.nanos();
        router.tick(liveness, now);
        proposer.tick(now);
        barrier.tick(now);
        liveness.tick(now);
    }

    /** Sweeps until nothing is due, if this member leads. Sweeps are exempt from the limits on pending writes. */
    CompletionStage<Void> sweep() {
        Optional<Command.Sweep> due = router.leadership().flatMap(Leadership::dueSweep);
        if (due.isEmpty()) {
            return completedFuture(null);
        }
        return this.<Boolean>propose(CommandCodec.encode(due.get()))
                .thenCompose(more -> more ? sweep() : completedFuture(null));
    }

    /** Removes the idle mark from the topics that this member follows. Must run on the event loop. */
    CompletionStage<Void> retainFollowedTopics() {
        Stream<String> marked = router.group().filter(group -> liveness.isConnected()).stream()
                .flatMap(group -> group.topics().marked().stream());
        return CompletableFuture.allOf(marked.filter(topic -> feeds.stream().anyMatch(feed -> feed.follows(topic)))
                .map(topic -> propose(CommandCodec.encode(new Command.Read(topic, Selection.none())))
                        .toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new));
    }

    @Override
    public void close() {
        reads.close();
        writes.close();
        turns.close();
        scanner.close();
        loop.close();
    }
}
