package io.distsync.boot.internal.method;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.clearInvocations;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.spy;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.verify;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.SyncBackend;
import io.distsync.boot.EachShard;
import io.distsync.boot.LeaderOnly;
import io.distsync.boot.LeadershipGranted;
import io.distsync.boot.SyncLeadership;
import io.distsync.boot.SyncListener;
import io.distsync.boot.SyncLocked;
import io.distsync.boot.SyncShardGroups;
import io.distsync.boot.autoconfigure.ControllableBackend;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncListenerAutoConfiguration;
import io.distsync.boot.autoconfigure.election.SyncElectionAutoConfiguration;
import io.distsync.boot.autoconfigure.lock.SyncLockAutoConfiguration;
import io.distsync.boot.autoconfigure.shard.SyncShardsAutoConfiguration;
import io.distsync.election.Candidacy;
import io.distsync.election.LeaderTerm;
import io.distsync.election.LeadershipListener;
import io.distsync.election.SyncElections;
import io.distsync.lock.LockGrant;
import io.distsync.lock.SyncLocks;
import io.distsync.shard.Shard;
import io.distsync.shard.ShardListener;
import io.distsync.shard.ShardView;
import io.distsync.shard.SyncShards;
import io.distsync.testsupport.tier.SlowTest;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.h2.Driver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.EventListener;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Tests that a shutdown waits for running work, and that work which outlasts the shutdown keeps its lease. The class is
 * long because it contains the annotated beans for its cases.
 */
@ExtendWith(OutputCaptureExtension.class)
@SlowTest
class ShutdownTest {

    private static final Logger LIFECYCLE_LOG = (Logger) LoggerFactory.getLogger(DefaultLifecycleProcessor.class);

    private final SyncBackend store = spy(new ControllableBackend());
    private final Semaphore begun = new Semaphore(0);
    private final CompletableFuture<Void> end = new CompletableFuture<>();
    private Runnable body = end::join;
    private final TransactionTemplate transactions = new TransactionTemplate(
            new DataSourceTransactionManager(new SimpleDriverDataSource(new Driver(), "jdbc:h2:mem:")));
    private final ApplicationContextRunner contexts = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    LifecycleAutoConfiguration.class,
                    SyncAutoConfiguration.class,
                    SyncLockAutoConfiguration.class,
                    SyncElectionAutoConfiguration.class,
                    SyncShardsAutoConfiguration.class,
                    SyncListenerAutoConfiguration.class))
            .withBean(SyncBackend.class, () -> store, definition -> definition.setDestroyMethodName(""))
            .withPropertyValues(
                    "spring.lifecycle.timeout-per-shutdown-phase=200ms",
                    "sync.lock.lease=1h",
                    "sync.election.lease=1h",
                    "sync.shards.lease=1h",
                    "sync.shards.stop-timeout=100ms");

    @BeforeEach
    void logPhaseTimeouts() {
        LIFECYCLE_LOG.setLevel(Level.INFO);
    }

    @AfterEach
    void close() {
        LIFECYCLE_LOG.setLevel(null);
        end.complete(null);
        store.close();
    }

    private void work() {
        begun.release();
        body.run();
    }

    private void start(Runnable job) throws InterruptedException {
        new Thread(job).start();
        awaitWork();
    }

    private void awaitWork() throws InterruptedException {
        assertThat(begun.tryAcquire(BOUND.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    private void awaitStage(CompletableFuture<Void> stage) {
        begun.release();
        stage.join();
    }

    private Runnable inTransaction(Runnable call) {
        return () -> transactions.executeWithoutResult(status -> {
            call.run();
            work();
        });
    }

    private Runnable job(String kind, ApplicationContext context) {
        Jobs jobs = context.getBean(Jobs.class);
        return switch (kind) {
            case "locked" -> () -> jobs.locked(this::work);
            case "locked stage" -> () -> awaitStage(jobs.lockedStage(end));
            case "locked transaction" -> inTransaction(() -> jobs.locked(() -> {}));
            case "leader" -> () -> jobs.leader(this::work);
            case "leader stage" -> () -> awaitStage(jobs.leaderStage(end));
            case "leader transaction" -> inTransaction(() -> jobs.leader(() -> {}));
            case "shedlock" ->
                () -> new DefaultLockingTaskExecutor(context.getBean(LockProvider.class))
                        .executeWithLock(
                                (Runnable) this::work,
                                new LockConfiguration(Instant.now(), "x", Duration.ofHours(1), Duration.ZERO));
            default ->
                () -> {
                    Lock lock = context.getBean(LockRegistry.class).obtain("x");
                    lock.lock();
                    try {
                        work();
                    } finally {
                        lock.unlock();
                    }
                };
        };
    }

    @ParameterizedTest
    @CsvSource({
        "locked, x",
        "locked stage, x",
        "locked transaction, x",
        "shedlock, shedlock:x",
        "integration, integration:x",
        "leader, x",
        "leader stage, x",
        "leader transaction, x"
    })
    void workDelaysTheShutdownAndKeepsItsLease(String kind, String name, CapturedOutput output) {
        contexts.run(other -> contexts.withBean(Jobs.class).run(context -> {
            start(job(kind, context));

            context.stop();

            boolean leader = kind.startsWith("leader");
            assertThat(leader ? canLead(other) : canLock(other, name)).isFalse();
            assertThat(output).containsPattern("still running after timeout.*" + (leader ? "syncLeader" : "syncLock"));
            end.complete(null);
            eventually().until(() -> leader ? canLead(other) : canLock(other, name));
            awaitNoLockedWork(context);
        }));
    }

    @ParameterizedTest
    @ValueSource(strings = {"locked", "locked transaction", "shedlock", "integration", "leader", "leader transaction"})
    void shutdownDoesNotWaitForTheWorkThatStartsIt(String kind, CapturedOutput output) {
        contexts.withBean(Jobs.class)
                .withPropertyValues("spring.lifecycle.timeout-per-shutdown-phase=10s")
                .run(context -> {
                    body = context::stop;

                    job(kind, context).run();

                    assertThat(context.isRunning()).isFalse();
                    assertThat(output).doesNotContain("still running after timeout");
                });
    }

    @Test
    void shutdownWaitsForStagesThatItsThreadHasStarted(CapturedOutput output) {
        contexts.withBean(Jobs.class).run(context -> {
            var unused = context.getBean(Jobs.class).lockedStage(end);
            var unusedToo = context.getBean(Jobs.class).leaderStage(end);

            context.stop();

            assertThat(output)
                    .containsPattern("still running after timeout.*syncLeader")
                    .containsPattern("still running after timeout.*syncLock");
            end.complete(null);
        });
    }

    @Test
    void abandonedLocksDelayTheShutdownOnlyUntilTheyExpire() {
        contexts.run(context -> {
            Duration brief = Duration.ofMillis(100);
            var unused = context.getBean(LockProvider.class)
                    .lock(new LockConfiguration(Instant.now(), "x", brief, Duration.ZERO));
            ((DistributedLock) context.getBean(LockRegistry.class).obtain("x")).lock(brief);

            awaitNoLockedWork(context);
        });
    }

    private static void awaitNoLockedWork(ApplicationContext context) {
        AtomicBoolean stopped = new AtomicBoolean();
        context.getBean("syncLockLifecycle", SmartLifecycle.class).stop(() -> stopped.set(true));
        eventually().untilTrue(stopped);
    }

    @Test
    void shutdownWaitsForListeners(CapturedOutput output) {
        Topic<String> topic = Topic.of("x", String.class).withInitial(() -> "");
        contexts.withBean(Jobs.class)
                .withBean(Topic.class, () -> topic)
                .withBean(Listeners.class, () -> new Listeners(this::work))
                .run(context -> {
                    awaitWork();
                    context.getBean(SyncService.class).optimisticUpdate(topic, last -> "changed");
                    awaitWork();

                    context.stop();

                    assertThat(output)
                            .containsPattern("still running after timeout.*syncLeaderships")
                            .containsPattern("still running after timeout.*syncListenerLifecycle");
                    end.complete(null);
                });
    }

    @Test
    void termEndsAtOnceButItsLeaseIsRenewedForTheJob() {
        contexts.withBean(Jobs.class)
                .withPropertyValues("sync.election.lease=6s")
                .run(context -> {
                    start(job("leader", context));
                    LeaderTerm term =
                            context.getBean(SyncLeadership.class).term("x").orElseThrow();

                    context.stop();

                    eventually().until(() -> !term.isValid());
                    assertThat(term.remaining()).isZero();
                    clearInvocations(store);
                    verify(store, timeout(20_000).atLeastOnce()).keepAlive(any());
                    end.complete(null);
                });
    }

    @Test
    void closedContextReleasesNothingThatIsInUse() {
        List<String> groups = List.of("job", "transaction", "consumer");
        ShardListener consumer = new ShardListener() {
            @Override
            public void run(Shard shard) {
                work();
            }
        };
        contexts.run(other -> {
            contexts.withBean(Jobs.class)
                    .withBean(ShardJobs.class)
                    .withBean("consumer", ShardListener.class, () -> consumer)
                    .withPropertyValues(groups.stream()
                            .map(group -> "sync.shards.groups." + group + ".count=1")
                            .toArray(String[]::new))
                    .withPropertyValues("sync.shards.groups.consumer.listener=consumer")
                    .run(context -> {
                        awaitWork();
                        SyncShardGroups shards = context.getBean(SyncShardGroups.class);
                        eventually()
                                .until(() -> groups.stream()
                                        .allMatch(it -> shards.group(it).owns("key")));
                        ShardJobs jobs = context.getBean(ShardJobs.class);
                        start(() -> jobs.job(this::work));
                        start(inTransaction(jobs::inTransaction));
                        for (String kind : List.of("leader", "locked", "shedlock", "integration")) {
                            start(job(kind, context));
                        }
                    });

            assertThat(groups).allMatch(group -> hasOwner(other, group));
            assertThat(canLead(other)).isFalse();
            assertThat(List.of("x", "shedlock:x", "integration:x")).noneMatch(name -> canLock(other, name));
        });
    }

    @Test
    void shardMovesWhenWorkEndsAfterTheStopTimeout(CapturedOutput output) {
        contexts.run(other -> contexts.withBean(ShardJobs.class)
                .withPropertyValues("sync.shards.groups.job.count=1", "sync.shards.groups.transaction.count=1")
                .run(context -> {
                    eventually()
                            .until(() -> context.getBean(SyncShardGroups.class)
                                    .group("job")
                                    .owns("key"));
                    start(() -> context.getBean(ShardJobs.class).job(this::work));

                    CompletableFuture<Void> stopped = CompletableFuture.runAsync(context::stop);

                    eventually().until(() -> output.getAll().contains("did not stop within"));
                    assertThat(hasOwner(other, "job")).isTrue();
                    end.complete(null);
                    stopped.join();
                    eventually().until(() -> !hasOwner(other, "job"));
                }));
    }

    @Test
    void phasesEncloseTheWebServerAndTheExecutors() {
        contexts.run(context -> assertThat(List.of(
                        phase(context, "syncManagedShardGroups"),
                        phase(context, "syncLeaderships"),
                        WebServerApplicationContext.GRACEFUL_SHUTDOWN_PHASE,
                        WebServerApplicationContext.START_STOP_LIFECYCLE_PHASE,
                        phase(context, "syncListenerLifecycle"),
                        phase(context, "syncLockLifecycle"),
                        new ThreadPoolTaskScheduler().getPhase()))
                .isSortedAccordingTo(Comparator.reverseOrder()));
    }

    private static int phase(ApplicationContext context, String bean) {
        return context.getBean(bean, SmartLifecycle.class).getPhase();
    }

    private static boolean canLock(ApplicationContext context, String name) {
        Optional<LockGrant> grant = context.getBean(SyncLocks.class).tryLock(name, Duration.ZERO);
        grant.ifPresent(LockGrant::close);
        return grant.isPresent();
    }

    private static boolean canLead(ApplicationContext context) {
        try (Candidacy candidacy = context.getBean(SyncElections.class).join("x", mock(LeadershipListener.class))) {
            candidacy.whenDecided().toCompletableFuture().join();
            return candidacy.isLeader();
        }
    }

    private static boolean hasOwner(ApplicationContext context, String group) {
        try (ShardView view = context.getBean(SyncShards.class).observe(group)) {
            eventually().until(() -> view.status().count() > 0);
            return !view.owners().isEmpty();
        }
    }

    static class Jobs {

        @SyncLocked("x")
        void locked(Runnable body) {
            body.run();
        }

        @SyncLocked("x")
        CompletableFuture<Void> lockedStage(CompletableFuture<Void> body) {
            return body;
        }

        @LeaderOnly("x")
        void leader(Runnable body) {
            body.run();
        }

        @LeaderOnly("x")
        CompletableFuture<Void> leaderStage(CompletableFuture<Void> body) {
            return body;
        }
    }

    static class ShardJobs {

        @EachShard("job")
        void job(Runnable body) {
            body.run();
        }

        @EachShard("transaction")
        void inTransaction() {}
    }

    record Listeners(Runnable body) {

        @EventListener(LeadershipGranted.class)
        void granted() {
            body.run();
        }

        @SyncListener(topic = "x")
        void changed(String state) {
            body.run();
        }
    }
}
