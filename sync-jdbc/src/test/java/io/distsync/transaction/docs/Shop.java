package io.distsync.transaction.docs;

import io.distsync.SyncService;
import io.distsync.SyncTopic;
import io.distsync.boot.jdbc.SyncTransactions;
import io.distsync.event.EventStore;
import io.distsync.event.EventTypes;
import io.distsync.event.Expected;
import io.distsync.lease.Fence;
import io.distsync.transaction.SyncTransaction;
import java.util.List;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/** The application of docs/recipes/transactions.md. */
@SpringBootConfiguration
@EnableAutoConfiguration(
        excludeName = {
            "org.springframework.boot.flyway.autoconfigure.FlywayAutoConfiguration",
            "org.springframework.boot.liquibase.autoconfigure.LiquibaseAutoConfiguration"
        })
class Shop {

    static final String SCHEMA = "CREATE TABLE orders (id text PRIMARY KEY, quantity integer)";

    @SyncTopic("stock")
    record Stock(int available) {

        Stock() {
            this(0);
        }

        Stock minus(int quantity) {
            if (quantity > available) {
                throw new IllegalStateException("out of stock");
            }
            return new Stock(available - quantity);
        }
    }

    record OrderPlaced(int quantity) {}

    @Bean
    EventStore<OrderPlaced> events(SyncService sync) {
        return EventStore.open(sync, "orders", EventTypes.of(OrderPlaced.class).with("placed", OrderPlaced.class));
    }

    static class Orders {

        private final JdbcTemplate jdbc;
        private final SyncTransactions transactions;
        private final EventStore<OrderPlaced> events;

        Orders(JdbcTemplate jdbc, SyncTransactions transactions, EventStore<OrderPlaced> events) {
            this.jdbc = jdbc;
            this.transactions = transactions;
            this.events = events;
        }

        @Transactional
        public void place(String id, int quantity) {
            jdbc.update("INSERT INTO orders VALUES (?, ?)", id, quantity);
            SyncTransaction tx = transactions.current();
            tx.stage(events, id, Expected.absent(), List.of(new OrderPlaced(quantity)));
            tx.update(Stock.class, stock -> stock.minus(quantity));
        }

        @Transactional
        public void purge(Fence fence) {
            transactions.current().fence(fence);
            jdbc.update("DELETE FROM orders WHERE quantity = 0");
        }
    }
}
