package io.distsync.backend.jdbc;

import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.jdbc.internal.connection.Database;
import io.distsync.backend.jdbc.internal.connection.HeadWriter;
import io.distsync.backend.jdbc.internal.connection.Lanes;
import io.distsync.backend.jdbc.internal.connection.SecondConnection;
import io.distsync.backend.jdbc.internal.connection.Workers;
import io.distsync.backend.jdbc.internal.feed.Announcer;
import io.distsync.backend.jdbc.internal.postgres.PostgresDialect;
import io.distsync.backend.jdbc.internal.postgres.PostgresStaging;
import io.distsync.error.NotAppliedException;
import io.distsync.internal.concurrent.Futures;
import io.distsync.time.Scheduler;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Does the work for staged appends that needs the backend's own connections. Above all, it moves them after their commit, in
 * batches. That only saves time for subscribers: if a move fails, the next read, write or sweep of any node does it. Thread-safe.
 */
final class Mover {

    /** Lets the next batch grow. */
    private static final Duration PAUSE = Duration.ofMillis(5);

    private final Workers workers;
    private final SecondConnection second;
    private final HeadWriter writer;
    private final Announcer announcer;
    private final Scheduler scheduler;

    /** The move of each topic that covers all its requests so far. It may be waiting or running. */
    private final Map<String, Move> latest = new ConcurrentHashMap<>();

    private final Lanes lanes = new Lanes();
    private volatile boolean started;

    private static final class Move {
        final CompletableFuture<Boolean> done = new CompletableFuture<>();
        volatile boolean sent;
    }

    Mover(Workers workers, SecondConnection second, HeadWriter writer, Announcer announcer, Scheduler scheduler) {
        this.workers = workers;
        this.second = second;
        this.writer = writer;
        this.announcer = announcer;
        this.scheduler = scheduler;
    }

    /**
     * Returns whether transactions may stage. It asks the store until the answer is yes.
     *
     * @param ownView reads {@link PostgresStaging#hasStarted} in the caller's transaction
     */
    boolean hasStarted(Supplier<Optional<Boolean>> ownView) {
        if (started) {
            return true;
        }
        Optional<Boolean> seen = ownView.get();
        if (seen.equals(Optional.of(false)) && second.isPooled()) {
            var unused = start();
            return false;
        }
        boolean answer = seen.orElse(false)
                || read((dialect, connection) -> dialect.staging().start(connection));
        started = answer;
        return answer;
    }

    /** Tries to start staging. The future never fails, because the next transaction asks again. */
    CompletableFuture<?> start() {
        return workers.submit(
                        "the start of staging",
                        Workers.Effect.NONE,
                        (dialect, connection) -> dialect.staging().start(connection))
                .thenAccept(answer -> started = answer)
                .exceptionally(failure -> null);
    }

    /** Makes the next transaction ask again, because a failure may mean that the store was replaced. */
    void forgetStart() {
        started = false;
    }

    /** Reads outside the caller's transaction. A failure is wrapped, because it says nothing about the caller's connection. */
    <R> R read(Database.Call<R> call) {
        CompletableFuture<R> reply = workers.submit("the read of a stream", Workers.Effect.NONE, call);
        second.requireFor("a staged append above READ COMMITTED", reply);
        try {
            return reply.join();
        } catch (CompletionException e) {
            forgetStart();
            Throwable cause = Futures.unwrap(e);
            String message = String.valueOf(cause.getMessage());
            throw cause instanceof NotAppliedException failure && failure.isTransient()
                    ? NotAppliedException.transientFailure(message, cause)
                    : new NotAppliedException(message, cause);
        }
    }

    /**
     * Moves and reads outside the caller's transaction. The result is {@code null} after a failure, such as a locked head.
     *
     * @throws NotAppliedException if a pooler has no connection left
     */
    @Nullable
    Page moveAndRead(String topic, Selection selection) {
        CompletableFuture<Page> reply = submit(
                        topic,
                        (dialect, connection, locking) -> dialect.expireAndRead(
                                connection, topic, selection, PostgresDialect.Payloads.ALL, locking))
                .thenApply(page -> {
                    announcer.announce(topic, page.head());
                    return page;
                });
        second.requireFor("the read of staged events that have no positions yet", reply);
        return reply.exceptionally(failure -> null).join();
    }

    /** Moves the appends that have committed, in the background. */
    void request(String topic) {
        Move next = new Move();
        if (latest.merge(topic, next, (known, added) -> known.sent ? added : known)
                .equals(next)) {
            var unused = lanes.submit(topic, () -> moveAndPause(topic, next));
        }
    }

    /** Waits for the requested moves of the matching topics. */
    void await(Predicate<String> topics, Duration limit) {
        CompletableFuture<?>[] moves = latest.entrySet().stream()
                .filter(move -> topics.test(move.getKey()))
                .map(move -> move.getValue().done)
                .toArray(CompletableFuture[]::new);
        try {
            CompletableFuture.allOf(moves).get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            // No result depends on the move.
        }
    }

    private CompletableFuture<Boolean> moveAndPause(String topic, Move move) {
        move.sent = true;
        CompletableFuture<Boolean> paused = new CompletableFuture<>();
        var unused = moveAll(topic).whenComplete((moved, failure) -> {
            latest.remove(topic, move);
            move.done.complete(true);
            scheduler.schedule(() -> paused.complete(true), PAUSE);
        });
        return paused;
    }

    private CompletableFuture<Boolean> moveAll(String topic) {
        return submit(topic, (dialect, connection, locking) -> dialect.staging().move(connection, topic, locking))
                .thenCompose(moved -> {
                    announcer.announce(topic, moved.head());
                    return moved.more() ? moveAll(topic) : CompletableFuture.completedFuture(true);
                });
    }

    /** Moves have a lane of their own, because a call in the topic's lane may be waiting for them. */
    private <R> CompletableFuture<R> submit(String topic, HeadWriter.Call<R> call) {
        return writer.submit("move " + topic, "the move of staged events", Workers.Effect.NONE, call);
    }
}
