package io.distsync.boot.jdbc;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.DistributedSync;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.boot.EachShard;
import io.distsync.boot.SyncJob;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.job.SyncJobsAutoConfiguration;
import io.distsync.boot.autoconfigure.lock.SyncLockAutoConfiguration;
import io.distsync.boot.autoconfigure.shard.SyncShardsAutoConfiguration;
import io.distsync.error.NotAppliedException;
import io.distsync.job.SyncJobs;
import io.distsync.job.UnknownJobException;
import io.distsync.lock.LockGrant;
import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisURI;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.event.TransactionalEventListenerFactory;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Runs applications that keep their rows in PostgreSQL through JPA, and their locks and jobs in Redis or PostgreSQL. */
@ServerTest
@ParameterizedClass
@ValueSource(strings = {"redis", "jdbc"})
@FullBuildTest
class LocksAndJobsOnServersTest {

    private static final Topic<Integer> BALANCE =
            Topic.of("balance", Integer.class).withInitial(() -> 0);

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final String database = PostgresServer.shared().createDatabase();
    private final boolean usesRedis;
    private final int port;

    @Entity(name = "account")
    static class Account {

        @Id
        int id;

        int balance;
    }

    @ImportAutoConfiguration({
        DataSourceAutoConfiguration.class,
        SyncAutoConfiguration.class,
        SyncLockAutoConfiguration.class,
        SyncJobsAutoConfiguration.class,
        SyncTransactionsAutoConfiguration.class
    })
    static class Application {}

    static class Jpa {

        @Bean
        LocalContainerEntityManagerFactoryBean entities(DataSource source) {
            LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
            factory.setDataSource(source);
            factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            factory.setManagedTypes(PersistenceManagedTypes.of(Account.class.getName()));
            return factory;
        }

        @Bean
        JpaTransactionManager manager(EntityManagerFactory entities) {
            return new JpaTransactionManager(entities);
        }
    }

    static class Cleanup {

        final List<Integer> seen = new CopyOnWriteArrayList<>();
        private final JdbcTemplate jdbc;

        Cleanup(DataSource source) {
            jdbc = new JdbcTemplate(source);
        }

        @SyncJob(name = "cleanup", cron = SyncJob.MANUAL)
        void run() {
            seen.add(requireNonNull(jdbc.queryForObject("SELECT balance FROM account", Integer.class)));
        }
    }

    private record Node(AnnotationConfigApplicationContext context, FaultProxy link) {

        <T> T bean(Class<T> type) {
            return context.getBean(type);
        }

        TransactionTemplate transactions() {
            return new TransactionTemplate(bean(JpaTransactionManager.class));
        }

        /** JPA writes the row only at the commit. */
        void deposit() {
            EntityManager entities =
                    SharedEntityManagerCreator.createSharedEntityManager(bean(EntityManagerFactory.class));
            requireNonNull(entities.find(Account.class, 0)).balance++;
        }

        Optional<SimpleLock> shedLock() {
            return bean(LockProvider.class)
                    .lock(new LockConfiguration(Instant.now(), "task", Duration.ofHours(1), Duration.ZERO));
        }
    }

    LocksAndJobsOnServersTest(String mode) {
        usesRedis = mode.equals("redis");
        port = usesRedis
                ? closing(RedisServer.start(RedisServer.Durability.NONE)).port()
                : PostgresServer.shared().port();
        PostgresServer.shared()
                .execute(database, "CREATE TABLE account (id int, balance int); INSERT INTO account VALUES (0, 0)");
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    private <C extends AutoCloseable> C closing(C resource) {
        opened.push(resource);
        return resource;
    }

    private Node start(List<Class<?>> beans, String... properties) {
        FaultProxy link = closing(FaultProxy.to(port));
        AnnotationConfigApplicationContext context = closing(new AnnotationConfigApplicationContext());
        int databasePort = usesRedis ? PostgresServer.shared().port() : link.port();
        TestPropertyValues.of("sync.timeout=30s", "spring.datasource.url=" + PostgresServer.url(databasePort, database))
                .and(properties)
                .applyTo(context);
        if (usesRedis) {
            context.registerBean(
                    SyncBackend.class,
                    () -> RedisSyncBackend.builder(RedisURI.create("127.0.0.1", link.port()))
                            .build());
        } else {
            TestPropertyValues.of("sync.mode=jdbc").applyTo(context);
        }
        beans.forEach(context::register);
        context.register(Application.class);
        context.refresh();
        return new Node(context, link);
    }

    private int balance() {
        return Integer.parseInt(requireNonNull(PostgresServer.shared().query(database, "SELECT balance FROM account")));
    }

    private static CompletableFuture<Void> inBackground(Runnable task) {
        return CompletableFuture.runAsync(task, it -> new Thread(it).start());
    }

    private static void depositConcurrently(List<Node> nodes, Consumer<Node> locked) {
        CompletableFuture.allOf(IntStream.range(0, 4)
                        .mapToObj(thread -> nodes.get(thread % 2))
                        .map(node -> inBackground(() -> IntStream.range(0, 10)
                                .forEach(i -> node.transactions().executeWithoutResult(status -> locked.accept(node)))))
                        .toArray(CompletableFuture[]::new))
                .join();
    }

    @Test
    @DisplayName("L25: transactions that lock, read and write a row lose no addition, through each interface")
    void lockCoversTheCommit() {
        List<Node> nodes = List.of(start(List.of(Jpa.class)), start(List.of(Jpa.class)));

        depositConcurrently(
                nodes, node -> node.bean(SyncLocks.class).runWithLock("account", BOUND, grant -> node.deposit()));
        assertThat(balance()).isEqualTo(40);

        depositConcurrently(nodes, node -> {
            Lock lock = node.bean(LockRegistry.class).obtain("account");
            lock.lock();
            try {
                node.deposit();
            } finally {
                lock.unlock();
            }
        });
        assertThat(balance()).isEqualTo(80);

        nodes.get(0).transactions().executeWithoutResult(status -> {
            nodes.get(0).shedLock().orElseThrow().unlock();
            inBackground(() -> assertThat(nodes.get(1).shedLock()).isEmpty()).join();
            nodes.get(0).shedLock().orElseThrow().unlock();
        });
        nodes.get(1).shedLock().orElseThrow().unlock();
    }

    @Test
    @DisplayName("L21: a transaction whose lock was lost rolls back")
    void lossRollsBack() {
        Node node = start(List.of(Jpa.class));

        assertThatThrownBy(() -> node.transactions()
                        .executeWithoutResult(status -> node.bean(SyncLocks.class)
                                .runWithLock("account", BOUND, grant -> {
                                    node.deposit();
                                    grant.limitHold(Duration.ofMillis(1));
                                    eventually().until(() -> !grant.isValid());
                                })))
                .isInstanceOf(NotAppliedException.class);

        assertThat(balance()).isZero();
    }

    @Test
    @DisplayName("L23: a holder's read outlasts a stall of the store, and fails when the grant ends")
    void readDuringAStall() {
        Node writer = start(List.of());
        Node holder = start(List.of(), "sync.lock.lease=10s");
        DistributedSync<Integer> handle =
                holder.bean(SyncService.class).syncAsync(BALANCE).join();

        holder.bean(SyncLocks.class).runWithLock("first", BOUND, grant -> {
            holder.link().hold();
            writer.bean(SyncService.class).send(BALANCE, 100);
            CompletableFuture.delayedExecutor(3, TimeUnit.SECONDS).execute(holder.link()::release);
            assertThat(handle.get()).isEqualTo(100);
        });

        holder.bean(SyncLocks.class).runWithLock("second", BOUND, grant -> {
            holder.link().hold();
            grant.limitHold(Duration.ofMillis(1));
            try {
                assertThatThrownBy(handle::get).isInstanceOf(NotAppliedException.class);
            } finally {
                holder.link().release();
            }
        });
    }

    @Test
    @DisplayName("L27: a task of ShedLock keeps its lock without the store, and its unlock arrives after the outage")
    void shedLockOutlastsItsLease() {
        Node other = start(List.of());
        Node runner = start(List.of(), "sync.lock.lease=1s", "sync.timeout=1s");
        SimpleLock lock = runner.shedLock().orElseThrow();

        runner.link().refuse(true);
        runner.link().cut();
        other.bean(SyncLocks.class).runWithLock("shedlock:task", BOUND, leaseHasExpired -> {});
        assertThat(other.shedLock()).isEmpty();

        lock.unlock();
        assertThat(other.shedLock()).isEmpty();
        runner.link().refuse(false);
        eventually().until(other::shedLock, Optional::isPresent).orElseThrow().unlock();
    }

    @Test
    @DisplayName("J23: a run that a transaction has triggered starts after the commit, and never after a rollback")
    void triggerFollowsTheCommit() {
        Node node = start(List.of(Jpa.class, Cleanup.class));
        SyncJobs jobs = node.bean(SyncJobs.class);

        node.transactions().executeWithoutResult(status -> {
            jobs.trigger("cleanup");
            assertThatThrownBy(() -> jobs.trigger("unknown")).isInstanceOf(UnknownJobException.class);
            status.setRollbackOnly();
        });
        node.transactions().executeWithoutResult(status -> {
            node.deposit();
            jobs.trigger("cleanup");
            jobs.whenIdle().join();
        });
        jobs.whenIdle().join();
        node.transactions().executeWithoutResult(status -> {
            node.deposit();
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    jobs.trigger("cleanup");
                }
            });
        });
        jobs.whenIdle().join();

        assertThat(node.bean(Cleanup.class).seen).containsExactly(1, 2);
    }

    @Test
    @DisplayName("J23: a trigger in a scope that has joined a finished transaction starts a run")
    void triggerOfAListenerRuns() {
        Node node = start(List.of(Jpa.class, Cleanup.class, Listeners.class));
        SyncJobs jobs = node.bean(SyncJobs.class);

        node.transactions().executeWithoutResult(status -> {
            node.deposit();
            node.context()
                    .publishEvent(new Committed(
                            () -> node.transactions().executeWithoutResult(joined -> jobs.trigger("cleanup"))));
        });
        jobs.whenIdle().join();

        assertThat(node.bean(Cleanup.class).seen).containsExactly(1);
    }

    @Test
    @DisplayName("L25: a lock outlasts the afterCommit callbacks, and ends before a listener of any order")
    void lockEndsBeforeEachListener() {
        Node node = start(List.of(Jpa.class, Listeners.class));
        SyncLocks locks = node.bean(SyncLocks.class);
        List<Boolean> free = new ArrayList<>();
        Runnable probe = () -> free.add(CompletableFuture.supplyAsync(
                        () -> locks.tryLock("account", Duration.ZERO).map(LockGrant::release),
                        task -> new Thread(task).start())
                .join()
                .isPresent());

        node.transactions().executeWithoutResult(status -> {
            node.context().publishEvent(new Committed(probe));
            locks.runWithLock("account", Duration.ofSeconds(10), grant -> node.deposit());
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    probe.run();
                }
            });
        });

        assertThat(free).containsExactly(false, true);
    }

    @EnableTransactionManagement
    @ImportAutoConfiguration(SyncShardsAutoConfiguration.class)
    static class Interest {

        private final JdbcTemplate jdbc;

        Interest(DataSource source) {
            jdbc = new JdbcTemplate(source);
        }

        @SyncJob(name = "interest", cron = SyncJob.MANUAL)
        @EachShard("accounts")
        @Transactional
        void book() {
            jdbc.update("UPDATE account SET balance = balance + 1");
        }
    }

    @Test
    @DisplayName("J27: only a job that finishes its runs in a transaction waits for the former number of shards")
    void numberOfShardsChangesWithinARun() {
        String group = "sync.shards.groups.accounts.";
        Node before = start(List.of(Jpa.class, Interest.class), group + "count=2", group + "max-shards=1");
        before.bean(SyncJobs.class).trigger("interest");
        eventually().until(() -> before.bean(SyncJobs.class).history("interest").size() == 1);
        before.context().close();

        SyncJobs jobs =
                start(List.of(Jpa.class, Interest.class), group + "count=3").bean(SyncJobs.class);

        eventually()
                .until(() -> jobs.history("interest").size() == 4
                        || jobs.status().get(0).problem() != null);
        assertThat(PostgresServer.shared().query(database, "SELECT balance FROM account"))
                .isEqualTo(usesRedis ? "4" : "1");
    }

    record Committed(Runnable reaction) {}

    @Import(TransactionalEventListenerFactory.class)
    static class Listeners {
        @Order(Ordered.HIGHEST_PRECEDENCE)
        @TransactionalEventListener
        void onCommit(Committed event) {
            event.reaction().run();
        }
    }

    @Test
    @DisplayName("J24: a node without a namespace does not start while another application schedules its job")
    void twoApplicationsWithOneJob() {
        List<Class<?>> job = List.of(Cleanup.class);
        Node orders = start(job, "spring.application.name=orders", "sync.jobs.lease=2s");

        eventually()
                .during(Duration.ofSeconds(3))
                .untilAsserted(() -> assertThatThrownBy(() -> start(job, "spring.application.name=billing"))
                        .hasStackTraceContaining("application 'orders' schedules job 'cleanup'"));
        start(List.of(), "spring.application.name=billing");
        start(job, "spring.application.name=billing", "sync.jobs.namespace=default");
        start(job, "spring.application.name=billing", "sync.jobs.enabled=false");
        start(job, "spring.application.name=orders").context().close();

        orders.context().close();
        assertThat(start(job, "spring.application.name=renamed").context().isRunning())
                .isTrue();
    }
}
