package io.distsync.sample.checkout;

import io.distsync.DistributedSync;
import io.distsync.boot.jdbc.SyncTransactions;
import io.distsync.event.EventStore;
import io.distsync.event.Expected;
import io.distsync.transaction.SyncTransaction;
import java.util.List;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Transactional;

/** Places orders and refills the stock. The row, the event and the stock of an order commit or roll back together. */
class Checkout {

    private final JdbcClient jdbc;
    private final SyncTransactions transactions;
    private final EventStore<OrderPlaced> events;
    private final DistributedSync<Stock> stock;

    Checkout(
            JdbcClient jdbc,
            SyncTransactions transactions,
            EventStore<OrderPlaced> events,
            DistributedSync<Stock> stock) {
        this.jdbc = jdbc;
        this.transactions = transactions;
        this.events = events;
        this.stock = stock;
    }

    /** Returns the id of the new order. An exception rolls back all three writes. */
    @Transactional
    public long place(String customer, int quantity, Payment payment) {
        long id = jdbc.sql("INSERT INTO sample_order (customer, quantity) VALUES (?, ?) RETURNING id")
                .params(customer, quantity)
                .query(Long.class)
                .single();

        // These writes lock the stream and the stock until the transaction ends, so they come after the row.
        SyncTransaction tx = transactions.current();
        tx.stage(events, OrderPlaced.STREAM, Expected.any(), List.of(new OrderPlaced(id, quantity)));
        tx.update(Stock.class, current -> current.minus(quantity));

        // Other orders wait for those locks. Call a remote payment service outside the transaction.
        payment.collect();
        return id;
    }

    /** An ordinary update needs no transaction. It waits while an order has locked the stock. */
    public Stock deliver() {
        return stock.update(Stock::plusDelivery).value();
    }
}
