package io.distsync.transaction.docs;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.distsync.SyncService;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.event.EventHandler;
import io.distsync.event.EventHandlerOptions;
import io.distsync.event.EventStore;
import io.distsync.testsupport.kafka.EmbeddedKafka;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.transaction.docs.Shop.OrderPlaced;
import io.distsync.transaction.docs.Shop.Orders;
import io.distsync.transaction.docs.Shop.Stock;
import io.distsync.transaction.jdbc.JdbcTransactions;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;

@FullBuildTest
class OutboxTest {

    static class OutboxConfiguration {

        @Bean
        EventHandler outbox(EventStore<OrderPlaced> events, KafkaTemplate<String, String> kafka) {
            return events.asyncHandler(
                    "outbox",
                    EventHandlerOptions.fromBeginning().withConcurrency(100),
                    (event, token) -> kafka.send(
                            "orders",
                            event.stream(),
                            event.id() + " " + event.data().quantity()));
        }

        @Bean
        DefaultKafkaProducerFactory<String, String> producers(Environment environment) {
            return new DefaultKafkaProducerFactory<>(
                    Map.of("bootstrap.servers", environment.getRequiredProperty("brokers")),
                    new StringSerializer(),
                    new StringSerializer());
        }

        @Bean
        KafkaTemplate<String, String> kafka(DefaultKafkaProducerFactory<String, String> producers) {
            return new KafkaTemplate<>(producers);
        }
    }

    @Test
    void onlyCommittedOrdersReachKafkaEvenIfTheOutboxStartsLater() throws SQLException {
        PostgresServer server = PostgresServer.shared();
        String database = server.createDatabase();
        server.execute(database, Shop.SCHEMA);
        try (EmbeddedKafka kafka = EmbeddedKafka.launch("auto.create.topics.enable=true", "num.partitions=1")) {
            try (ConfigurableApplicationContext shop = start(server.url(database), kafka, Shop.class, Orders.class)) {
                Orders orders = shop.getBean(Orders.class);
                shop.getBean(SyncService.class).send(Stock.class, new Stock(5));
                orders.place("order-1", 2);
                assertThatIllegalStateException().isThrownBy(() -> orders.place("order-2", 4));
                try (Connection connection = server.dataSource(database).getConnection()) {
                    restock(shop.getBean(SyncService.class), shop.getBean(JdbcSyncBackend.class), connection);
                }
            }
            try (ConfigurableApplicationContext shop =
                    start(server.url(database), kafka, Shop.class, Orders.class, OutboxConfiguration.class)) {
                assertThat(shop.getBean(SyncService.class).sync(Stock.class).get())
                        .isEqualTo(new Stock(13));
                shop.getBean(Orders.class).place("order-3", 4);

                assertThat(keysThrough("order-3", kafka)).containsExactly("order-1", "order-3");
            }
        }
        assertThat(server.query(database, "SELECT string_agg(id, ' ' ORDER BY id) FROM orders"))
                .isEqualTo("order-1 order-3");
    }

    private static void restock(SyncService sync, JdbcSyncBackend backend, Connection connection) throws SQLException {
        JdbcTransactions transactions = JdbcTransactions.of(sync, backend);
        connection.setAutoCommit(false);
        transactions.execute(connection, tx -> tx.update(Stock.class, stock -> new Stock(stock.available() + 10)));
    }

    private static ConfigurableApplicationContext start(String url, EmbeddedKafka kafka, Class<?>... sources) {
        return new SpringApplicationBuilder(sources)
                .web(WebApplicationType.NONE)
                .run("--sync.mode=jdbc", "--spring.datasource.url=" + url, "--brokers=" + kafka.bootstrapServers());
    }

    private static List<String> keysThrough(String last, EmbeddedKafka kafka) {
        List<String> keys = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", kafka.bootstrapServers(), "auto.offset.reset", "earliest"),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(List.of(new TopicPartition("orders", 0)));
            eventually().pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> keys.add(record.key()));
                return keys.contains(last);
            });
        }
        return keys;
    }
}
