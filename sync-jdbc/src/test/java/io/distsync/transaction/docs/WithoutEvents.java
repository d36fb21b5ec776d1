package io.distsync.transaction.docs;

import io.distsync.boot.jdbc.SyncTransactions;
import io.distsync.transaction.SyncTransaction;
import io.distsync.transaction.docs.Shop.Stock;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** The first example of docs/recipes/transactions.md. In an interface, its class needs no modifier. */
interface WithoutEvents {

    @Service
    class Orders {

        private final JdbcTemplate jdbc;
        private final SyncTransactions transactions;

        Orders(JdbcTemplate jdbc, SyncTransactions transactions) {
            this.jdbc = jdbc;
            this.transactions = transactions;
        }

        @Transactional
        public void place(String id, int quantity) {
            jdbc.update("INSERT INTO orders VALUES (?, ?)", id, quantity);
            SyncTransaction tx = transactions.current();
            tx.update(Stock.class, stock -> stock.minus(quantity));
        }
    }
}
