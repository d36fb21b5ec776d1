package io.distsync.backend.jdbc;

import io.distsync.backend.Lease;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.jdbc.internal.JdbcSettings;
import io.distsync.backend.jdbc.internal.connection.ConnectionPool;
import io.distsync.backend.jdbc.internal.connection.Database;
import io.distsync.backend.jdbc.internal.connection.Workers;
import io.distsync.backend.jdbc.internal.dialect.Dialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Renews leases with urgent calls, so that no queue of commits delays them. */
record Renewer(JdbcSettings settings, Workers workers) {

    private static final String ACTION = "the renewal of leases";
    private static final Dialect.Locking WAIT = Dialect.Locking.waitingFor(Duration.ofSeconds(1));

    /** Implements {@link SyncBackend#keepAlive}. */
    CompletionStage<List<Lease>> renew(List<Lease> leases) {
        if (leases.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        Database.Call<List<Lease>> call = (dialect, connection) -> renew(dialect, connection, leases);
        return workers.submit(ConnectionPool.Kind.URGENT, ACTION, Workers.Effect.WRITE, workers.deadline(), call);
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
