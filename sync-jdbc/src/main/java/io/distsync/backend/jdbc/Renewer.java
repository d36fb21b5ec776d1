package io.distsync.backend.jdbc;

import io.distsync.backend.Lease;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.jdbc.internal.JdbcSettings;
import io.distsync.backend.jdbc.internal.connection.ConnectionPool;
import io.distsync.backend.jdbc.internal.connection.Database;
import io.distsync.backend.jdbc.internal.connection.Workers;
import io.distsync.backend.jdbc.internal.postgres.PostgresDialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Renews leases with urgent calls, so that no queue of commits delays them. Waiting calls {@linkplain SharedStatements share a statement}. */
record Renewer(JdbcSettings settings, Workers workers) {

    private static final String ACTION = "the renewal of leases";
    private static final int MAX_SHARING_LEASES = 16;
    private static final PostgresDialect.Locking WAIT = PostgresDialect.Locking.waitingFor(Duration.ofSeconds(1));

    /** Implements {@link SyncBackend#keepAlive}. */
    CompletionStage<List<Lease>> renew(List<Lease> leases) {
        if (leases.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        Database.Call<List<Lease>> call = (dialect, connection) -> renew(dialect, connection, leases);
        // The application extends fixed periods, in any number and on entries that its transactions may have locked.
        ConnectionPool.Kind kind = leases.stream().allMatch(lease -> new LeaseRule.Set(lease.id(), 1).isFixed())
                ? ConnectionPool.Kind.BLOCKING
                : ConnectionPool.Kind.URGENT;
        if (leases.size() > MAX_SHARING_LEASES) {
            return workers.submit(kind, ACTION, Workers.Effect.WRITE, workers.deadline(), call);
        }
        return new SharedStatements(workers.pool(), kind)
                .submit(
                        ACTION,
                        workers.deadline(),
                        leases,
                        workers.attempt(ACTION, Workers.Effect.WRITE, call),
                        calls -> workers.attempt(
                                ACTION,
                                Workers.Effect.WRITE,
                                (dialect, connection) -> renewTogether(dialect, connection, calls)));
    }

    /** Waits for no lock. A call with a locked entry is repeated by itself. */
    private SharedStatements.Answers<List<Lease>, List<Lease>> renewTogether(
            PostgresDialect dialect, Connection connection, List<List<Lease>> calls) throws SQLException {
        List<Lease> all = calls.stream().flatMap(List::stream).toList();
        List<PostgresDialect.Renewal> outcomes = dialect.renew(connection, stored(all), WAIT);
        Map<Lease, PostgresDialect.Renewal> byLease = new HashMap<>();
        for (int i = 0; i < all.size(); i++) {
            byLease.put(all.get(i), outcomes.get(i));
        }
        return own -> own.stream().anyMatch(lease -> byLease.get(lease) == PostgresDialect.Renewal.BUSY)
                ? null
                : own.stream()
                        .filter(lease -> byLease.get(lease) == PostgresDialect.Renewal.GONE)
                        .toList();
    }

    private List<Lease> stored(List<Lease> leases) {
        return leases.stream()
                .map(lease -> new Lease(settings.stored(lease.topic()), lease.key(), lease.id()))
                .toList();
    }

    private List<Lease> renew(PostgresDialect dialect, Connection connection, List<Lease> leases) throws SQLException {
        List<Lease> stored = stored(leases);
        List<PostgresDialect.Renewal> outcomes = dialect.renew(connection, stored, WAIT);
        List<Lease> gone = new ArrayList<>();
        for (int i = 0; i < outcomes.size(); i++) {
            PostgresDialect.Renewal outcome = outcomes.get(i) == PostgresDialect.Renewal.BUSY
                    ? dialect.renew(connection, List.of(stored.get(i)), WAIT).get(0)
                    : outcomes.get(i);
            if (outcome == PostgresDialect.Renewal.GONE) {
                gone.add(leases.get(i));
            }
        }
        return gone;
    }
}
