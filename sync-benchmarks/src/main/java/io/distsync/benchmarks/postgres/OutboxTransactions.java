package io.distsync.benchmarks.postgres;

import io.distsync.SyncService;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.benchmarks.event.ItemAdded;
import io.distsync.benchmarks.event.Journal;
import io.distsync.benchmarks.event.ServiceJournal;
import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Trial;
import io.distsync.event.Expected;
import io.distsync.transaction.jdbc.JdbcTransactions;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Each thread repeats a transaction that inserts a row, adds an event to the thread's stream, and then works for 5 ms. */
final class OutboxTransactions {

    private static final int THREADS = 16;
    private static final Duration WORK = Duration.ofMillis(5);
    private static final String ORDERS =
            "CREATE TABLE orders (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, article text NOT NULL)";

    private OutboxTransactions() {}

    static Trial staged(Database database) {
        Pool pool = pool(database);
        JdbcSyncBackend backend = database.backend();
        SyncService service = database.fixture().service(backend);
        JdbcTransactions transactions = JdbcTransactions.of(service, backend);
        ServiceJournal journal = ServiceJournal.open(database.fixture(), service);
        return trial(
                pool,
                journal,
                stream -> pool.run(connection -> {
                    connection.setAutoCommit(false);
                    transactions.execute(connection, transaction -> {
                        insertOrder(connection);
                        long version =
                                transaction.stage(journal.store(), stream, Expected.any(), List.of(ItemAdded.SAMPLE));
                        Checks.pause(WORK);
                        return version;
                    });
                }));
    }

    /** Nothing reads or deletes the rows of this outbox, whereas distsync also moves its events into their order. */
    static Trial byHand(Database database) {
        Pool pool = pool(database);
        return trial(
                pool,
                new InsertJournal(pool),
                stream -> pool.inTransaction(connection -> {
                    insertOrder(connection);
                    InsertJournal.insert(connection, stream, ItemAdded.SAMPLE);
                    Checks.pause(WORK);
                }));
    }

    private static Pool pool(Database database) {
        return new Database(database.fixture(), database.connections(), THREADS, THREADS)
                .pool(ORDERS, InsertJournal.TABLE);
    }

    private static Trial trial(Pool pool, Journal journal, Consumer<String> order) {
        List<String> streams = IntStream.range(0, THREADS)
                .mapToObj(thread -> "orders-" + thread)
                .toList();
        return Trial.ofRate(
                streams.stream()
                        .<Runnable>map(stream -> () -> order.accept(stream))
                        .toList(),
                orders -> {
                    Checks.requireEqual(
                            "number of rows", Long.parseLong(pool.query("SELECT count(*) FROM orders")), orders);
                    Checks.requireEqual(
                            "number of events",
                            streams.stream().mapToLong(journal::length).sum(),
                            orders);
                });
    }

    private static void insertOrder(Connection connection) throws SQLException {
        Pool.execute(connection, "INSERT INTO orders (article) VALUES (?)", ItemAdded.SAMPLE.article());
    }
}
