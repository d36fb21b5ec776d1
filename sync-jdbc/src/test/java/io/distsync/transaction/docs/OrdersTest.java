package io.distsync.transaction.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.DistributedSync;
import io.distsync.SyncService;
import io.distsync.boot.jdbc.SyncTransactions;
import io.distsync.boot.test.AutoConfigureSync;
import io.distsync.error.StaleTokenException;
import io.distsync.lease.Fence;
import io.distsync.lease.FencingToken;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.transaction.docs.Shop.Orders;
import io.distsync.transaction.docs.Shop.Stock;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.data.jpa.test.autoconfigure.DataJpaTest;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.transaction.TestTransaction;

@ServerTest
@TestPropertySource(
        properties = {
            "sync.mode=jdbc",
            "spring.test.database.replace=none",
            "spring.flyway.enabled=false",
            "spring.liquibase.enabled=false"
        })
@DataJpaTest
@AutoConfigureSync
@Import({Orders.class, WithoutEvents.Orders.class})
class OrdersTest {

    @Autowired
    WithoutEvents.Orders plainOrders;

    @Autowired
    JdbcTemplate jdbc;

    @Autowired
    Orders orders;

    @Autowired
    DistributedSync<Stock> stock;

    @Autowired
    SyncService sync;

    @Autowired
    SyncTransactions transactions;

    @Test
    void orderReducesTheStock() {
        stock.put(new Stock(5));

        orders.place("order-1", 2);

        assertThat(transactions.current().get(Stock.class).orElseThrow().value())
                .isEqualTo(new Stock(3));
    }

    @Test
    void changesEndWithTheTransactionOfTheTest() {
        stock.put(new Stock(5));
        orders.place("order-2", 2);
        TestTransaction.end();
        assertThat(sync.fetchLatest(Stock.class).orElseThrow().value()).isEqualTo(new Stock(5));

        orders.place("order-2", 1);

        assertThat(sync.fetchLatest(Stock.class).orElseThrow().value()).isEqualTo(new Stock(4));
        assertThat(sync.status().backend().name()).isEqualTo("local");
    }

    @Test
    void rowRollsBackIfTheStockIsTooLow() {
        TestTransaction.end();
        stock.put(new Stock(5));

        plainOrders.place("plain-1", 2);
        assertThatThrownBy(() -> plainOrders.place("plain-2", 4)).hasMessage("out of stock");

        assertThat(jdbc.queryForList("SELECT id FROM orders WHERE id LIKE 'plain-%'", String.class))
                .containsExactly("plain-1");
        assertThat(sync.fetchLatest(Stock.class).orElseThrow().value()).isEqualTo(new Stock(3));
    }

    @Test
    void staleHolderCannotPurge() {
        orders.purge(Fence.of("purge", new FencingToken(1, 2)));

        assertThatThrownBy(() -> orders.purge(Fence.of("purge", new FencingToken(1, 1))))
                .isInstanceOf(StaleTokenException.class);
    }

    @DynamicPropertySource
    static void database(DynamicPropertyRegistry properties) {
        PostgresServer server = PostgresServer.shared();
        String database = server.createDatabase();
        server.execute(database, Shop.SCHEMA);
        properties.add("spring.datasource.url", () -> server.url(database));
    }
}
