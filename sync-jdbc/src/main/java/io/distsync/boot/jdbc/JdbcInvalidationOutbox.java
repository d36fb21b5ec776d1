package io.distsync.boot.jdbc;

import io.distsync.backend.Payload;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.boot.autoconfigure.cache.InvalidationOutbox;
import java.sql.Connection;
import java.util.List;
import java.util.Optional;

/** Stores cache invalidations on the connection of the current transaction, if its manager has one. */
record JdbcInvalidationOutbox(Optional<JdbcSyncBackend> backend) implements InvalidationOutbox {

    @Override
    public Runnable store(String topic, List<Payload> messages) {
        Optional<Connection> connection = ObservedTransaction.find().flatMap(ObservedTransaction::findConnection);
        return connection.isEmpty() || backend.isEmpty()
                ? () -> {}
                : backend.get().putLater(connection.get(), topic, messages);
    }
}
