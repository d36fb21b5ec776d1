package io.distsync.boot.jdbc;

import static io.distsync.boot.jdbc.TestDatabase.VISITS;
import static io.distsync.boot.jdbc.TestDatabase.visit;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.MAP;

import com.zaxxer.hikari.HikariDataSource;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.boot.EachShard;
import io.distsync.boot.LeaderOnly;
import io.distsync.boot.LiveProperties;
import io.distsync.boot.OnBusy;
import io.distsync.boot.SyncLocked;
import io.distsync.boot.SyncShardGroups;
import io.distsync.boot.internal.endpoint.SyncEndpoint;
import io.distsync.boot.internal.health.SyncHealthIndicator;
import io.distsync.config.ConfigChange;
import io.distsync.config.SyncConfig;
import io.distsync.counter.SyncCounters;
import io.distsync.event.EventStore;
import io.distsync.event.EventTypes;
import io.distsync.event.Expected;
import io.distsync.lock.LockGrant;
import io.distsync.lock.LockOptions;
import io.distsync.lock.SyncLocks;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.SyncRegistry;
import io.distsync.semaphore.Permit;
import io.distsync.semaphore.SyncSemaphores;
import io.distsync.testsupport.tier.EssentialTest;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.micrometer.core.instrument.MeterRegistry;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.integration.support.locks.LockRegistry;

/** Runs two nodes of an application that uses every feature, with only the data source and the mode as settings of the store. */
@ServerTest
@EssentialTest
class JdbcApplicationTest {

    private static final AtomicInteger PRICE = new AtomicInteger(1);

    private static TestDatabase database;
    private static ConfigurableApplicationContext first;
    private static ConfigurableApplicationContext second;

    @BeforeAll
    static void startNodes() {
        database = new TestDatabase();
        first = start();
        second = start("sync.circuit-breaker.open-after=0s");
    }

    @AfterAll
    static void stopNodes() {
        first.close();
        second.close();
    }

    @Test
    void statesMapsAndCountersAreShared() {
        Topic<String> motto = Topic.of("motto", String.class).withInitial(() -> "");
        var view = second.getBean(SyncService.class).sync(motto);
        assertThat(view.get()).isEmpty();
        first.getBean(SyncService.class).send(motto, "hello");
        eventually().until(() -> view.get().equals("hello"));

        Topic<String> names = Topic.of("names", String.class);
        try (SyncMap<String> writer = first.getBean(SyncService.class).map(names);
                SyncMap<String> reader = second.getBean(SyncService.class).map(names)) {
            writer.put("a", "Ada");
            assertThat(reader.get("a").orElseThrow().value()).isEqualTo("Ada");
        }

        first.getBean(SyncCounters.class).counter("sold").add(2);
        assertThat(second.getBean(SyncCounters.class).counter("sold").increment())
                .isEqualTo(3);
    }

    @Test
    void locksAndPermitsExcludeTheOtherNode() {
        List<String> runs = new ArrayList<>();
        first.getBean(Jobs.class).exclusively(() -> {
            runs.add("first");
            second.getBean(Jobs.class).exclusively(() -> runs.add("second"));
        });
        assertThat(runs).containsExactly("first");

        Permit permit = first.getBean(SyncSemaphores.class)
                .semaphore("exports", 1)
                .tryAcquire(BOUND)
                .orElseThrow();
        var other = second.getBean(SyncSemaphores.class).semaphore("exports", 1);
        assertThat(other.tryAcquire(Duration.ZERO)).isEmpty();
        permit.close();
        other.tryAcquire(BOUND).orElseThrow().close();
    }

    @Test
    void adaptersExcludeTheOtherNode() {
        LockConfiguration job = new LockConfiguration(Instant.now(), "job", Duration.ofMinutes(1), Duration.ZERO);
        SimpleLock held = first.getBean(LockProvider.class).lock(job).orElseThrow();
        assertThat(second.getBean(LockProvider.class).lock(job)).isEmpty();
        held.unlock();

        Lock lock = first.getBean(LockRegistry.class).obtain("flow");
        lock.lock();
        try {
            assertThat(second.getBean(LockRegistry.class).obtain("flow").tryLock())
                    .isFalse();
        } finally {
            lock.unlock();
        }
    }

    @Test
    void oneNodeLeadsAndEachShardHasOneOwner() {
        eventually().untilAsserted(() -> {
            List<String> leaders = new ArrayList<>();
            List<Integer> shards = new ArrayList<>();
            for (ConfigurableApplicationContext node : List.of(first, second)) {
                SyncShardGroups groups = node.getBean(SyncShardGroups.class);
                node.getBean(Jobs.class).asLeader(() -> leaders.add(node.getId()));
                node.getBean(Jobs.class)
                        .forEachShard(() -> shards.add(groups.current().index()));
            }
            assertThat(leaders).hasSize(1);
            assertThat(shards).containsExactlyInAnyOrder(0, 1, 2, 3);
        });
    }

    @Test
    void evictionReachesTheOtherNode() {
        Jobs reader = second.getBean(Jobs.class);
        eventually("a cached price").until(() -> reader.price("tea") < PRICE.getAndIncrement());
        PRICE.set(-1);

        first.getBean(Jobs.class).evict("tea");
        eventually().until(() -> reader.price("tea") == -1);
    }

    @Test
    void eventsAreShared() {
        first.getBean(Orders.class).events().append("order-1", Expected.absent(), List.of(new Placed(3)));

        assertThat(second.getBean(Orders.class).events().read("order-1", 0, 10))
                .singleElement()
                .satisfies(event -> assertThat(event.data()).isEqualTo(new Placed(3)));
    }

    /** The first node has imported its configuration before the tables existed. */
    @Test
    void documentsReachARunningNode() {
        second.getBean(SyncConfig.class).write(ConfigChange.of("default", 0).set("limits.orders", "7"));
        eventually().until(() -> first.getBean(Orders.class).limits().get().orders() == 7);
    }

    @Test
    @FullBuildTest
    void locksAndRegistrationsAreReleasedAfterThePoolHasClosed() {
        try (ConfigurableApplicationContext third = start("sync.shards.groups.tenants.weight=0");
                LockGrant grant =
                        third.getBean(SyncLocks.class).tryLock("left", BOUND).orElseThrow()) {
            third.getBean(SyncRegistry.class).register(ServiceInstance.of("third", "127.0.0.1", 8080));
            eventually().until(() -> instances("third") == 1);
            third.getBean(HikariDataSource.class).close();
            assertThat(grant.isValid()).isTrue();
        }
        assertThat(instances("third")).isZero();
        first.getBean(SyncLocks.class)
                .tryLock("left", Duration.ZERO)
                .orElseThrow()
                .close();
    }

    @Test
    void operatorsSeeTheStore() {
        visit(first);
        eventually().untilAsserted(() -> {
            Health health = first.getBean(SyncHealthIndicator.class).health();
            assertThat(health.getStatus()).isEqualTo(Status.UP);
            assertThat(health.getDetails())
                    .containsEntry("mode", "jdbc")
                    .extractingByKey("store", MAP)
                    .containsEntry("database", database.name)
                    .containsEntry("feed", "notifications")
                    .containsKeys("schema", "version", "durability", "oldestSnapshotAge");
        });
        assertThat(first.getBean(SyncEndpoint.class).service(null, null).toString())
                .contains("jdbc", "visits");
        assertThat(first.getBean(MeterRegistry.class).getMeters())
                .anyMatch(meter -> meter.getId().getName().startsWith("sync.")
                        && "visits".equals(meter.getId().getTag("topic")));
        MeterRegistry meters = first.getBean(MeterRegistry.class);
        assertThat(meters.get("sync.jdbc.snapshot.age").gauge().value()).isBetween(0.0, 1e6);
        assertThat(meters.get("sync.jdbc.free.connections").gauge().value()).isBetween(1.0, 1e4);
    }

    @Test
    void exhaustedPoolDelaysNeitherCommitsNorRenewals() throws SQLException {
        DataSource pool = first.getBean(DataSource.class);
        try (Connection only = pool.getConnection();
                LockGrant grant = first.getBean(SyncLocks.class)
                        .tryLock("renewed", BOUND, LockOptions.defaults().withLease(Duration.ofSeconds(3)))
                        .orElseThrow()) {
            assertThatThrownBy(pool::getConnection).hasMessageContaining("timed out");
            String deadline = "SELECT max(deadline) FROM sync_entry WHERE topic LIKE '%renewed%'";
            String granted = database.query(deadline);

            assertThat(visit(first)).isPositive();
            eventually().until(() -> Long.parseLong(database.query(deadline)) > Long.parseLong(granted));
            assertThat(grant.isValid()).isTrue();
            assertThat(only.isClosed()).isFalse();
        }
    }

    /** The circuit of the second node opens at the first failure that indicates an outage. */
    @Test
    @FullBuildTest
    void heldTopicIsNoOutage() throws SQLException {
        SyncService sync = second.getBean(SyncService.class);
        Topic<Long> held = VISITS.withName("held");
        sync.send(held, 1L);
        try (Connection holder = database.server.dataSource(database.name).getConnection();
                Statement statement = holder.createStatement()) {
            holder.setAutoCommit(false);
            statement.execute("SELECT FROM sync_topic WHERE topic = 'held' FOR UPDATE");

            assertThatThrownBy(() -> sync.send(held, 2L))
                    .hasStackTraceContaining("another transaction holds its lock")
                    .hasMessageNotContaining("circuit breaker");
            assertThat(sync.status().backend().details()).containsEntry("circuitBreaker", "CLOSED");
            assertThat(second.getBean(SyncHealthIndicator.class).health().getStatus())
                    .isEqualTo(Status.UP);
            assertThat(visit(second)).isPositive();
        }
    }

    private static int instances(String service) {
        return first.getBean(SyncRegistry.class).fetch(service).all().size();
    }

    private static ConfigurableApplicationContext start(String... properties) {
        return new SpringApplicationBuilder(Shop.class)
                .web(WebApplicationType.NONE)
                .properties(
                        "sync.mode=jdbc",
                        "spring.datasource.url=" + database.url(),
                        "spring.datasource.username=postgres",
                        "spring.datasource.hikari.maximum-pool-size=1",
                        "spring.datasource.hikari.connection-timeout=250",
                        "spring.datasource.hikari.initialization-fail-timeout=10000",
                        "spring.config.import=sync:",
                        "spring.main.banner-mode=off",
                        "management.endpoints.web.exposure.include=sync",
                        "sync.cache.enabled=true",
                        "sync.shards.groups.tenants.count=4",
                        "sync.shards.settle-time=100ms")
                .properties(properties)
                .run();
    }

    record Placed(int items) {}

    @ConfigurationProperties("limits")
    record Limits(@DefaultValue("1") int orders) {}

    record Orders(EventStore<Placed> events, LiveProperties<Limits> limits) {}

    @EnableAutoConfiguration(
            excludeName = {
                "org.springframework.boot.flyway.autoconfigure.FlywayAutoConfiguration",
                "org.springframework.boot.liquibase.autoconfigure.LiquibaseAutoConfiguration",
                "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration",
                "org.springframework.boot.data.jpa.autoconfigure.DataJpaRepositoriesAutoConfiguration"
            })
    @EnableCaching
    @EnableConfigurationProperties(Limits.class)
    @Import({Jobs.class, Orders.class})
    static class Shop {

        @Bean
        EventStore<Placed> events(SyncService sync) {
            return EventStore.open(sync, "orders", EventTypes.of(Placed.class).with("placed", Placed.class));
        }
    }

    static class Jobs {

        @SyncLocked(name = "report", waitFor = "0s", onBusy = OnBusy.SKIP)
        public void exclusively(Runnable work) {
            work.run();
        }

        @LeaderOnly(name = "jobs", otherwise = OnBusy.SKIP)
        public void asLeader(Runnable work) {
            work.run();
        }

        @EachShard("tenants")
        public void forEachShard(Runnable work) {
            work.run();
        }

        @Cacheable("prices")
        public int price(String item) {
            return PRICE.get();
        }

        @CacheEvict("prices")
        public void evict(String item) {}
    }
}
