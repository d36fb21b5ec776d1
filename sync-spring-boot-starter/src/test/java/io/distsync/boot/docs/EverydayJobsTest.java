package io.distsync.boot.docs;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.distsync.DistributedSync;
import io.distsync.LeaseOptions;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Selection;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.docs.PriceLoader.PriceTable;
import io.distsync.boot.docs.PriceLoader.PricesChanged;
import io.distsync.error.UndecodableStateException;
import io.distsync.internal.backend.SimulatedConnection;
import io.distsync.lock.SyncLocks;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.metadata.SimpleMetadataStore;
import org.springframework.integration.selector.MetadataStoreSelector;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.support.TransactionTemplate;

/** Runs the examples in docs/state/concurrent-map.md on two nodes. */
class EverydayJobsTest {

    private static final int CONNECTIONS = 3;
    private static final Topic<Integer> PRICES = Topic.of("prices", Integer.class);

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final SyncService service = connect();
    private final SyncService other = connect();

    private SyncService connect() {
        return SyncService.builder(new SimulatedConnection(store, Duration.ofMillis(1)))
                .timeout(BOUND)
                .build();
    }

    @AfterEach
    void close() {
        for (SyncService node : List.of(service, other)) {
            node.close();
            node.backend().close();
        }
        store.close();
    }

    @Test
    void visitsOfAllNodesAddUp() {
        PageVisits remote = new PageVisits(other);
        remote.count("/home");

        new PageVisits(service).count("/home");

        assertThat(remote.visitsOf("/home")).isEqualTo(2);
        assertThat(remote.visitsOf("/about")).isZero();
    }

    static final class Basket {
        private int items;

        public int getItems() {
            return items;
        }

        public void setItems(int items) {
            this.items = items;
        }
    }

    @Test
    void mapOfBeans() {
        ConcurrentMap<String, Basket> baskets =
                service.map(Topic.of("baskets", Basket.class)).asMapOfCopies();
        baskets.putIfAbsent("ada", new Basket());
        baskets.computeIfPresent("ada", (key, basket) -> {
            basket.setItems(basket.getItems() + 1);
            return basket;
        });

        assertThat(other.map(Topic.of("baskets", Basket.class)).asMapOfCopies().values())
                .map(Basket::getItems)
                .containsExactly(1);
    }

    @Test
    void metadataStoresOfSpringIntegrationAcceptEachMessageOnce() {
        List<MetadataStoreSelector> receivers = Stream.of(service, other)
                .map(node -> new SimpleMetadataStore(
                        node.map(Topic.of("metadata", String.class)).asMap()))
                .map(metadata -> new MetadataStoreSelector(
                        message -> message.getPayload().toString(), metadata))
                .toList();

        List<Integer> accepted = receivers.parallelStream()
                .flatMap(receiver ->
                        IntStream.range(0, 50).boxed().filter(id -> receiver.accept(new GenericMessage<>(id))))
                .toList();

        assertThat(accepted).hasSize(50).doesNotHaveDuplicates();
    }

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement
    @EnableAsync
    static class Transactions {}

    @Test
    void tableReachesEveryNodeAtTheStartAndAfterEachCommit() {
        JdbcConnectionPool database = JdbcConnectionPool.create("jdbc:h2:mem:" + UUID.randomUUID(), "", "");
        database.setMaxConnections(CONNECTIONS);
        JdbcTemplate sql = new JdbcTemplate(database);
        sql.execute("CREATE TABLE price AS SELECT 'tea' AS name, 3 AS cents");
        PriceTable table = () ->
                sql.query("SELECT * FROM price", (row, number) -> Map.entry(row.getString(1), row.getInt(2))).stream()
                        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
        PlatformTransactionManager transactions = new DataSourceTransactionManager(database);
        Map<String, Integer> seen = other.map(PRICES).asMap();

        new ApplicationContextRunner()
                .withUserConfiguration(Transactions.class, PriceLoader.class)
                .withBean(SyncService.class, () -> service)
                .withBean(SyncLocks.class, () -> SyncLocks.using(service))
                .withBean(PriceTable.class, () -> table)
                .withBean(PlatformTransactionManager.class, () -> transactions)
                .run(context -> {
                    assertThat(seen).isEqualTo(Map.of("tea", 3));
                    CountDownLatch fullPool = new CountDownLatch(CONNECTIONS);
                    Runnable edit = () -> new TransactionTemplate(transactions).executeWithoutResult(status -> {
                        fullPool.countDown();
                        eventually().until(() -> fullPool.getCount() == 0);
                        sql.update("UPDATE price SET cents = cents + 1");
                        context.publishEvent(new PricesChanged());
                    });
                    var edits = Stream.generate(
                                    () -> CompletableFuture.runAsync(edit, task -> new Thread(task).start()))
                            .limit(10)
                            .toArray(CompletableFuture[]::new);

                    assertThat(CompletableFuture.allOf(edits)).succeedsWithin(BOUND);
                    eventually().untilAsserted(() -> assertThat(seen).isEqualTo(Map.of("tea", 13)));
                });
        database.dispose();
    }

    @Test
    void keysThatAreNoStrings() {
        Topic<String> topic = Topic.of("seats", String.class);
        ConcurrentMap<Long, String> seats =
                service.map(topic).asMap(Long.class, LeaseOptions.ttl(Duration.ofMinutes(10)));
        seats.putIfAbsent(42L, "ada");

        assertThat(other.map(topic).replica().asMap()).isEqualTo(Map.of("42", "ada"));
        assertThat(other.map(topic).read(Selection.keys("42")).entries())
                .singleElement()
                .matches(entry -> entry.leaseId() != null);
        Object ofAnotherType = 42;
        assertThatExceptionOfType(ClassCastException.class).isThrownBy(() -> seats.get(ofAnotherType));
        other.map(topic).put("007", "bond");
        assertThat(seats.size()).isEqualTo(2);
        assertThatExceptionOfType(UndecodableStateException.class)
                .isThrownBy(() -> List.copyOf(seats.values()))
                .withMessageContaining("'007'");
        UUID id = UUID.randomUUID();
        service.map(topic).asMap(UUID.class).put(id, "bob");
        service.map(topic).asMap(LocalDate::toString, LocalDate::parse).put(LocalDate.EPOCH, "eve");
        assertThat(other.map(topic).asMap()).containsKeys(id.toString(), "1970-01-01");
    }

    @Test
    void revokedToken() {
        String tokenId = "token";

        ConcurrentMap<String, Boolean> revoked =
                service.map(Topic.of("revoked", Boolean.class)).asMap(LeaseOptions.ttl(Duration.ofHours(1)));
        revoked.put(tokenId, true);
        boolean isValid = !revoked.containsKey(tokenId);

        assertThat(isValid).isFalse();
        assertThat(other.map(Topic.of("revoked", Boolean.class)).get(tokenId)).isPresent();
    }

    @Test
    void waitForAJob() throws InterruptedException {
        SyncMap<String> jobs = other.map(Topic.of("jobs", String.class));
        var written = jobs.putAsync("export", "done");

        assertThat(awaitJob(service.map(jobs.topic()), "export")).isTrue();
        assertThat(written).succeedsWithin(BOUND);
    }

    boolean awaitJob(SyncMap<String> jobs, String id) throws InterruptedException {
        try (DistributedSync<String> job = jobs.sync(id)) {
            return job.waitUntil("done"::equals, Duration.ofMinutes(1));
        }
    }
}
