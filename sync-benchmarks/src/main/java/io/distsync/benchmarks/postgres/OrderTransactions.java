package io.distsync.benchmarks.postgres;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.benchmarks.event.ItemAdded;
import io.distsync.benchmarks.event.Journal;
import io.distsync.benchmarks.event.ServiceJournal;
import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Trial;
import io.distsync.benchmarks.state.AppState;
import io.distsync.benchmarks.state.ServiceStore;
import io.distsync.benchmarks.state.SharedState;
import io.distsync.event.Expected;
import io.distsync.transaction.jdbc.JdbcTransactions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** One thread repeats a transaction that inserts a row, updates a state and appends an event. */
final class OrderTransactions {

    static final String TABLE =
            "CREATE TABLE orders (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, article text NOT NULL)";
    private static final String TOPIC = "stock";
    private static final String STREAM = "orders";

    private OrderTransactions() {}

    /** The update and the event join the application's transaction. */
    static Trial joined(Database database) {
        Pool pool = database.pool(TABLE);
        JdbcSyncBackend backend = database.backend();
        SyncService service = database.fixture().service(backend);
        JdbcTransactions transactions = JdbcTransactions.of(service, backend);
        Topic<AppState> topic = Topic.of(AppState.class).withName(TOPIC);
        ServiceJournal journal = ServiceJournal.open(database.fixture(), service);
        Runnable order = () -> pool.run(connection -> {
            connection.setAutoCommit(false);
            transactions.execute(connection, transaction -> {
                insertOrder(connection);
                transaction.update(topic, AppState::incremented);
                return transaction.append(journal.store(), STREAM, Expected.any(), List.of(ItemAdded.SAMPLE));
            });
        });
        return trial(order, pool, new ServiceStore(() -> service).connect().state(TOPIC), journal);
    }

    /** The state and the event are rows of the application. */
    static Trial byHand(Database database) {
        Pool pool = database.pool(TABLE, LockedRow.TABLE, InsertJournal.TABLE);
        LockedRow state = LockedRow.open(pool, TOPIC);
        Runnable order = () -> pool.inTransaction(connection -> {
            insertOrder(connection);
            state.incrementIn(connection);
            InsertJournal.insert(connection, STREAM, ItemAdded.SAMPLE);
        });
        return trial(order, pool, state, new InsertJournal(pool));
    }

    static void insertOrder(Connection connection) throws SQLException {
        Pool.execute(connection, "INSERT INTO orders (article) VALUES (?)", ItemAdded.SAMPLE.article());
    }

    private static Trial trial(Runnable order, Pool pool, SharedState state, Journal journal) {
        return Trial.ofRate(List.of(order), orders -> {
            Checks.requireEqual("number of rows", Long.parseLong(pool.query("SELECT count(*) FROM orders")), orders);
            state.verify(orders);
            Checks.requireEqual("number of events", journal.length(STREAM), orders);
        });
    }
}
