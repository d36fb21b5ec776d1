package io.distsync.backend.jdbc;

import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.jdbc.internal.JdbcLogEvent;
import io.distsync.backend.jdbc.internal.JdbcSettings;
import io.distsync.backend.jdbc.internal.connection.Database;
import io.distsync.backend.jdbc.internal.connection.JoinableConnections;
import io.distsync.backend.jdbc.internal.connection.Workers;
import io.distsync.backend.jdbc.internal.postgres.PostgresDialect;
import io.distsync.backend.jdbc.internal.postgres.PostgresEvictions;
import io.distsync.error.NotAppliedException;
import io.distsync.time.Scheduler;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the cache invalidations of the application's transactions in a table, and sends those that their nodes have not
 * withdrawn in time. A row is deleted only after its messages are committed, so a failure can only repeat them. Thread-safe.
 */
final class Outbox {

    private static final Logger log = LoggerFactory.getLogger(Outbox.class);

    /** The time in which a node normally commits, sends its invalidations and deletes its row. */
    private static final Duration DUE_AFTER = Duration.ofSeconds(2);

    private static final Duration DELETE_DELAY = Duration.ofMillis(100);
    private static final int MAX_CLAIM = 100;

    private final Workers workers;
    private final JoinableConnections joinable;
    private final Scheduler scheduler;
    private final BiFunction<String, Commit, CompletableFuture<CommitResult>> commits;
    private final long sender = ThreadLocalRandom.current().nextLong();
    private final AtomicLong sequence = new AtomicLong();
    private final Map<Object, Boolean> writable = Collections.synchronizedMap(new WeakHashMap<>());
    private final List<Long> withdrawn = new ArrayList<>();
    private final AtomicBoolean sweeping = new AtomicBoolean();
    private final AtomicBoolean warned = new AtomicBoolean();

    /**
     * Creates an idle outbox.
     *
     * @param commits commits to a stored topic of any prefix
     */
    Outbox(
            Workers workers,
            JoinableConnections joinable,
            Scheduler scheduler,
            BiFunction<String, Commit, CompletableFuture<CommitResult>> commits) {
        this.workers = workers;
        this.joinable = joinable;
        this.scheduler = scheduler;
        this.commits = commits;
    }

    /** Implements {@link JdbcSyncBackend#putLater}. */
    Runnable store(Connection connection, PostgresDialect dialect, String topic, List<Payload> messages) {
        // A sequence of the database could repeat an id after a failover, and a late delete would then hit a new row.
        long id = sender + sequence.incrementAndGet();
        try {
            if (!messages.isEmpty() && accepts(connection, dialect)) {
                dialect.evictions().insert(connection, new PostgresEvictions.Row(id, topic, messages), DUE_AFTER);
                return () -> withdraw(id);
            }
        } catch (SQLException e) {
            if (!dialect.evictions().wasAborted(e)) {
                throw Database.notApplied("storing the cache invalidations of the transaction", dialect, e);
            }
        }
        return () -> {};
    }

    /** Examines each physical connection once. */
    private boolean accepts(Connection connection, PostgresDialect dialect) throws SQLException {
        Object physical = dialect.physical(connection);
        if (physical == null || connection.getAutoCommit() || connection.isReadOnly()) {
            return false;
        }
        Boolean known = writable.get(physical);
        if (known != null) {
            return known;
        }
        boolean accepted = dialect.evictions().isWritable(connection);
        String identity = dialect.identify(connection);
        try {
            boolean isStore = joinable.isStore(identity);
            if (isStore && !accepted && warned.compareAndSet(false, true)) {
                JdbcLogEvent.EVICTION_NOT_STORED
                        .on(log)
                        .log("A database user of the application lacks INSERT on sync_eviction or USAGE on its schema;"
                                + " a crash after its commit can lose a cache eviction");
            }
            accepted &= isStore;
            writable.put(physical, accepted);
        } catch (NotAppliedException e) {
            // An eviction needs its row most while the store is unreachable, and a row in another store is harmless.
            log.debug("Identifying the database of the store failed", e);
        }
        return accepted;
    }

    private void withdraw(long id) {
        boolean first;
        synchronized (withdrawn) {
            first = withdrawn.isEmpty();
            withdrawn.add(id);
        }
        if (first) {
            scheduler.schedule(
                    () -> {
                        var unused = deleteWithdrawn();
                    },
                    DELETE_DELAY);
        }
    }

    /** Deletes the withdrawn rows now, so that other nodes do not repeat their messages. */
    void close(Duration timeout) throws InterruptedException {
        try {
            deleteWithdrawn().get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException e) {
            log.debug("Deleting cache invalidations failed", e);
        }
    }

    /** After a failure, a sweep sends and deletes the rows. */
    private CompletableFuture<?> deleteWithdrawn() {
        List<Long> ids;
        synchronized (withdrawn) {
            ids = List.copyOf(withdrawn);
            withdrawn.clear();
        }
        return delete(ids);
    }

    private CompletableFuture<Boolean> delete(List<Long> ids) {
        return ids.isEmpty()
                ? CompletableFuture.completedFuture(true)
                : workers.submit("deleting cache invalidations", Workers.Effect.NONE, (dialect, connection) -> {
                    dialect.evictions().delete(connection, ids);
                    return true;
                });
    }

    /** Sends the due rows, unless that is in progress. The rows of a failed attempt become due again. */
    void sweep() {
        if (sweeping.compareAndSet(false, true)) {
            step();
        }
    }

    private void step() {
        var unused = workers.submit(
                        "claiming cache invalidations",
                        Workers.Effect.NONE,
                        (dialect, connection) -> dialect.evictions().claim(connection, MAX_CLAIM, DUE_AFTER))
                .thenCompose(rows -> send(rows).thenApply(sent -> rows.size() == MAX_CLAIM))
                .whenComplete((hasMore, failure) -> {
                    if (failure != null) {
                        log.debug("Sending stored cache invalidations failed", failure);
                    }
                    if (failure == null && hasMore) {
                        step();
                    } else {
                        sweeping.set(false);
                    }
                });
    }

    private CompletableFuture<Void> send(List<PostgresEvictions.Row> rows) {
        return CompletableFuture.allOf(
                rows.stream().collect(Collectors.groupingBy(PostgresEvictions.Row::topic)).entrySet().stream()
                        .map(ofTopic -> send(ofTopic.getKey(), ofTopic.getValue()))
                        .toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<Boolean> send(String topic, List<PostgresEvictions.Row> rows) {
        List<Mutation> puts = rows.stream()
                .flatMap(row -> row.messages().stream())
                .map(message -> Mutation.put("", message))
                .toList();
        CompletableFuture<Version> head = CompletableFuture.completedFuture(Version.ABSENT);
        for (int from = 0; from < puts.size(); from += Limits.MAX_MUTATIONS) {
            List<Mutation> batch = puts.subList(from, Math.min(puts.size(), from + Limits.MAX_MUTATIONS));
            head = head.thenCompose(known -> commit(topic, known, batch));
        }
        return head.thenCompose(
                sent -> delete(rows.stream().map(PostgresEvictions.Row::id).toList()));
    }

    private CompletableFuture<Version> commit(String topic, Version known, List<Mutation> puts) {
        RequestId request = new RequestId(sender, sequence.incrementAndGet());
        return commits.apply(topic, Commit.of(JdbcSettings.unprefixed(topic), request, known, List.of(), puts))
                .thenCompose(result -> result instanceof CommitResult.TooOld
                        ? commit(topic, result.head(), puts)
                        : CompletableFuture.completedFuture(result.head()));
    }
}
