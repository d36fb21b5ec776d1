package io.distsync.backend.jdbc;

import io.distsync.backend.Lease;
import io.distsync.backend.SyncBackend;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Renews leases on a connection of its own, so that no queue of commits delays them. If the server refuses that connection,
 * it uses those of the common workers.
 */
record Renewer(Database database, JdbcSettings settings, Workers renewals, Workers workers) {

    private static final String ACTION = "the renewal of leases";
    private static final Dialect.Locking WAIT = Dialect.Locking.waitingFor(Duration.ofSeconds(1));

    /** Implements {@link SyncBackend#keepAlive}. */
    CompletionStage<List<Lease>> renew(List<Lease> leases) {
        if (leases.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        Database.Call<List<Lease>> call = (dialect, connection) -> renew(dialect, connection, leases);
        return renewals.submit(ACTION, Workers.Effect.WRITE, call)
                .exceptionallyCompose(failure -> database.hasFailedWith(failure, Dialect.ErrorKind.CONNECTION_LIMIT)
                        ? workers.submit(ACTION, Workers.Effect.WRITE, call)
                        : CompletableFuture.failedFuture(failure));
    }

    private List<Lease> renew(Dialect dialect, Connection connection, List<Lease> leases) throws SQLException {
        List<Lease> stored = leases.stream()
                .map(lease -> new Lease(settings.stored(lease.topic()), lease.key(), lease.id()))
                .toList();
        List<Dialect.Renewal> outcomes = dialect.renew(connection, stored, WAIT);
        List<Lease> gone = new ArrayList<>();
        for (int i = 0; i < outcomes.size(); i++) {
            Dialect.Renewal outcome = outcomes.get(i) == Dialect.Renewal.BUSY
                    ? dialect.renew(connection, List.of(stored.get(i)), WAIT).get(0)
                    : outcomes.get(i);
            if (outcome == Dialect.Renewal.GONE) {
                gone.add(leases.get(i));
            }
        }
        return gone;
    }
}
