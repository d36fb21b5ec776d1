package io.distsync.backend.jdbc;

import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Turns;
import io.distsync.backend.Turns.QueuedEntry;
import io.distsync.backend.jdbc.internal.connection.HeadWriter;
import io.distsync.backend.jdbc.internal.connection.WaitConnection;
import io.distsync.backend.jdbc.internal.connection.Workers;
import io.distsync.backend.jdbc.internal.feed.Announcer;
import io.distsync.backend.jdbc.internal.postgres.PostgresPlaces;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The waits and the commits in the queues of locks and semaphores (ADR 0064). A topic counts as such a queue if this node's latest
 * waiter in it could wait in the server. Its commits then send a notice only if a waiter may depend on one. Thread-safe.
 */
final class EntryQueues {

    private static final Duration MAX_WAIT = Duration.ofMillis(500);

    /** Forgetting a queue only costs notices. */
    private static final int MAX_QUEUES = 4_096;

    private final Set<String> queues = ConcurrentHashMap.newKeySet();
    private final WaitConnection waits;
    private final HeadWriter writer;
    private final Announcer announcer;

    EntryQueues(WaitConnection waits, HeadWriter writer, Announcer announcer) {
        this.waits = waits;
        this.writer = writer;
        this.announcer = announcer;
    }

    /** Implements {@link Turns#awaitRemovals}. */
    Optional<CompletionStage<Optional<Page>>> awaitRemovals(String stored, QueuedEntry entry) {
        if (queues.size() >= MAX_QUEUES) {
            queues.clear();
        }
        Optional<CompletableFuture<Optional<Page>>> wait = waits.trySubmit(
                (dialect, connection) -> dialect.places().awaitRemovals(connection, stored, entry, MAX_WAIT));
        if (wait.isPresent()) {
            queues.add(stored);
        } else {
            queues.remove(stored); // Subscribers skip the commits of other keys only while no notice is missing.
        }
        return wait.map(reply -> reply.exceptionally(failure -> Optional.empty()));
    }

    /** Returns whether the commit only adds and removes the entries of a known queue. */
    boolean admits(String stored, Commit commit) {
        return queues.contains(stored)
                && commit.mutations().stream()
                        .allMatch(next -> next instanceof Mutation.PutSequential || next instanceof Mutation.Delete);
    }

    CompletableFuture<CommitResult> commit(String stored, String action, Commit commit) {
        HeadWriter.Call<PostgresPlaces.Reply> call =
                (dialect, connection, locking) -> dialect.places().commitToQueue(connection, stored, commit, locking);
        return writer.submit(stored, action, Workers.Effect.WRITE, call).thenApply(reply -> {
            Announcer.Timing timing = reply.contended().isEmpty() ? Announcer.Timing.NEVER : Announcer.Timing.NOW;
            announcer.announce(stored, commit, reply.result(), timing);
            return reply.result();
        });
    }
}
