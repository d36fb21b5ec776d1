package io.distsync.sample.checkout;

import io.distsync.Versioned;
import io.distsync.boot.jdbc.SyncTransactions;
import io.distsync.event.EventStore;
import io.distsync.transaction.SyncTransaction;
import java.util.List;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Transactional;

/** Reads the rows, the events and the stock for the live page. */
class Ledger {

    private static final int LATEST = 5;

    /** The totals, the latest rows and events in ascending order, and the stock. */
    record Snapshot(Totals totals, List<Row> rows, List<Event> events, Stock stock) {}

    /** The number of all rows, and the sum of their quantities. */
    record Totals(long orders, long quantity) {}

    record Row(long id, String customer, int quantity) {}

    record Event(long number, OrderPlaced data) {}

    private final JdbcClient jdbc;
    private final SyncTransactions transactions;
    private final EventStore<OrderPlaced> events;

    Ledger(JdbcClient jdbc, SyncTransactions transactions, EventStore<OrderPlaced> events) {
        this.jdbc = jdbc;
        this.transactions = transactions;
        this.events = events;
    }

    /** Reads everything from one snapshot of the database. At a lower level, an order could commit between two reads. */
    @Transactional(isolation = Isolation.REPEATABLE_READ)
    public Snapshot read() {
        Totals totals = jdbc.sql("SELECT count(*) AS orders, coalesce(sum(quantity), 0) AS quantity FROM sample_order")
                .query(Totals.class)
                .single();
        List<Row> rows = jdbc.sql("SELECT * FROM (SELECT * FROM sample_order ORDER BY id DESC LIMIT ?) r ORDER BY id")
                .param(LATEST)
                .query(Row.class)
                .list();

        // The limit leaves room for an event without a row, so that the page would reveal it.
        SyncTransaction tx = transactions.current();
        List<Event> latest = tx.read(events, OrderPlaced.STREAM, totals.orders() - rows.size(), LATEST + 1).stream()
                .map(event -> new Event(event.number(), event.data()))
                .toList();
        Stock stock = tx.get(Stock.class).map(Versioned::value).orElseGet(Stock::new);
        return new Snapshot(totals, rows, latest, stock);
    }
}
