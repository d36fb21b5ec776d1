package io.distsync.boot.internal.method;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.SyncBackend;
import io.distsync.boot.EachShard;
import io.distsync.boot.LeaderOnly;
import io.distsync.boot.LeadershipGranted;
import io.distsync.boot.SyncLeadership;
import io.distsync.boot.SyncShardGroups;
import io.distsync.boot.autoconfigure.ControllableBackend;
import io.distsync.boot.autoconfigure.ManualTime;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.election.SyncElectionAutoConfiguration;
import io.distsync.boot.autoconfigure.shard.SyncShardsAutoConfiguration;
import io.distsync.shard.Shard;
import io.distsync.shard.ShardGroup;
import io.distsync.shard.ShardListener;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.time.TimeSource;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.h2.Driver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.task.ThreadPoolTaskSchedulerCustomizer;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.ContextConsumer;
import org.springframework.context.ApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Tests the scheduled calls of a node that starts while its predecessor still has all shards and the leadership. */
@SlowTest
class MissedCallsTest {

    private static final List<Integer> ALL_SHARDS = List.of(0, 1, 2, 3, 4, 5, 6, 7);

    private final ControllableBackend store = new ControllableBackend();
    private final ManualTime time = new ManualTime();
    private final Arrivals arrivals = new Arrivals(new Semaphore(0));
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final List<Integer> runs = new CopyOnWriteArrayList<>();
    private final ApplicationContextRunner nodes = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    SyncAutoConfiguration.class,
                    SyncElectionAutoConfiguration.class,
                    SyncShardsAutoConfiguration.class,
                    TaskSchedulingAutoConfiguration.class))
            .withBean(SyncBackend.class, () -> store, definition -> definition.setDestroyMethodName(""))
            .withPropertyValues(
                    "sync.shards.groups.x.count=8",
                    "sync.shards.settle-time=1d",
                    "sync.shards.lease=1d",
                    "sync.election.lease=1d");

    private volatile Runnable body = () -> {};
    private ObservationRegistry observations = ObservationRegistry.NOOP;

    @AfterEach
    void close() {
        store.close();
    }

    /** Runs the test on the new node after its first scheduled call. */
    private void restart(Class<? extends Job> job, ContextConsumer<AssertableApplicationContext> test) {
        nodes.withBean(Candidate.class).run(old -> {
            eventually()
                    .until(() -> group(old).owned().size() == 8
                            && old.getBean(SyncLeadership.class).term("x").isPresent());
            nodes.withUserConfiguration(Application.class)
                    .withPropertyValues("sync.shards.groups.x.listener=arrivals")
                    .withBean("arrivals", Arrivals.class, () -> arrivals)
                    .withBean(Predecessor.class, () -> new Predecessor(old))
                    .withBean(Candidate.class)
                    .withBean(TimeSource.class, () -> time)
                    .withBean(Runs.class, () -> part -> {
                        runs.add(part);
                        body.run();
                    })
                    .withBean(SchedulingConfigurer.class, () -> tasks -> tasks.setObservationRegistry(observations))
                    .withBean(ThreadPoolTaskSchedulerCustomizer.class, () -> it -> it.setErrorHandler(failures::add))
                    .withBean(
                            DataSourceTransactionManager.class,
                            () -> new DataSourceTransactionManager(
                                    new SimpleDriverDataSource(new Driver(), "jdbc:h2:mem:")))
                    .withBean(job)
                    .run(context -> {
                        drainScheduler(context);
                        assertThat(runs).isEmpty();
                        test.accept(context);
                    });
        });
    }

    /** Stops the predecessor, and waits for its eight shards and its leadership. */
    private void takeOver(ApplicationContext context) throws InterruptedException {
        predecessor(context).close();
        arrivals.await(9);
    }

    private static AssertableApplicationContext predecessor(ApplicationContext context) {
        return context.getBean(Predecessor.class).context();
    }

    private static void drainScheduler(ApplicationContext context) throws Exception {
        for (int i = 0; i < 2; i++) { // A running task may submit another.
            context.getBean(ThreadPoolTaskScheduler.class).submit(() -> {}).get(BOUND.toSeconds(), TimeUnit.SECONDS);
        }
    }

    private static ShardGroup group(ApplicationContext context) {
        return context.getBean(SyncShardGroups.class).group("x");
    }

    @Test
    void callIsMadeUpOnceForEachShardInItsOwnTransaction() {
        body = () -> assertThat(TransactionSynchronizationManager.isActualTransactionActive())
                .isTrue();
        restart(Hourly.class, context -> {
            takeOver(context);
            drainScheduler(context);
            assertThat(runs).containsExactlyInAnyOrderElementsOf(ALL_SHARDS);
            assertThat(failures).isEmpty();

            group(context).setWeight(0);
            eventually().until(() -> group(context).status().members() == 0);
            group(context).setWeight(1);
            arrivals.await(8);
            drainScheduler(context);
            assertThat(runs).hasSize(8);
        });
    }

    @Test
    void callIsMadeUpForTheLeadership() {
        restart(HourlyLeader.class, context -> {
            takeOver(context);
            drainScheduler(context);
            assertThat(runs).hasSize(1);
        });
    }

    @ParameterizedTest
    @ValueSource(classes = {Hourly.class, HourlyLeader.class})
    void callIsNotMadeUpAfterTheStartupPeriod(Class<? extends Job> job) {
        restart(job, context -> {
            time.advance(Duration.ofMinutes(10));
            takeOver(context);
            drainScheduler(context);
            assertThat(runs).isEmpty();
        });
    }

    @ParameterizedTest
    @ValueSource(classes = {Cron.class, Unscheduled.class})
    void otherCallsAreNotMadeUp(Class<? extends Job> job) {
        restart(job, context -> {
            context.getBean(job).run();
            takeOver(context);
            drainScheduler(context);
            assertThat(runs).isEmpty();
        });
    }

    @Test
    void callIsMadeUpForShardsThatArriveSeparately() {
        restart(HourlyShardLeader.class, context -> {
            predecessor(context).getBean("syncLeaderships", Lifecycle.class).stop();
            arrivals.await(1);
            ShardGroup old = group(predecessor(context));
            old.forEachOwned(first -> {
                old.setWeight(0);
                arrivals.await(7);
                drainScheduler(context);
            });
            arrivals.await(1);
            drainScheduler(context);

            assertThat(runs).containsExactlyInAnyOrderElementsOf(ALL_SHARDS).endsWith(0);
        });
    }

    @Test
    void failureReachesTheErrorHandlerAndTheObservation() {
        RuntimeException failure = new IllegalStateException("expected");
        List<Observation.Context> observed = new CopyOnWriteArrayList<>();
        observations = ObservationRegistry.create();
        observations.observationConfig().observationHandler(observed::add);
        body = () -> {
            throw failure;
        };
        restart(Hourly.class, context -> {
            takeOver(context);
            drainScheduler(context);
            assertThat(runs).containsExactlyInAnyOrderElementsOf(ALL_SHARDS);
            assertThat(failures).containsOnly(failure);
            assertThat(observed).last().satisfies(last -> {
                assertThat(last.getName()).isEqualTo("tasks.scheduled.execution");
                assertThat(last.getError()).isSameAs(failure);
            });
        });
    }

    @Test
    void regularCallWaitsForAMadeUpCall() {
        CompletableFuture<Void> end = new CompletableFuture<>();
        body = end::join;
        restart(Hourly.class, context -> {
            try {
                takeOver(context);
                eventually().until(() -> runs.size() == 1);
                Thread regular = new Thread(context.getBean(Hourly.class)::run);
                regular.start();

                eventually().until(() -> regular.getState() == Thread.State.WAITING);
                assertThat(runs).hasSize(1);
            } finally {
                end.complete(null);
            }
        });
    }

    @Test
    void shardThatARegularCallRunsIsNotMadeUp() {
        CompletableFuture<Void> end = new CompletableFuture<>();
        AtomicInteger calls = new AtomicInteger();
        restart(Hourly.class, context -> {
            ThreadPoolTaskScheduler scheduler = context.getBean(ThreadPoolTaskScheduler.class);
            scheduler.execute(end::join);
            takeOver(context);
            body = () -> {
                if (calls.getAndIncrement() == 0) {
                    end.complete(null); // The make-up is now due, but must neither run nor block the scheduler.
                    scheduler
                            .submitCompletable(() -> {})
                            .orTimeout(BOUND.toSeconds(), TimeUnit.SECONDS)
                            .join();
                }
            };

            context.getBean(Hourly.class).run();

            drainScheduler(context);
            assertThat(runs).isEqualTo(ALL_SHARDS);
        });
    }

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    @EnableTransactionManagement(proxyTargetClass = true)
    static class Application {}

    record Arrivals(Semaphore count) implements ShardListener {

        @Override
        public void run(Shard shard) {
            count.release();
        }

        @EventListener(LeadershipGranted.class)
        void granted() {
            count.release();
        }

        void await(int number) throws InterruptedException {
            assertThat(count.tryAcquire(number, BOUND.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
        }
    }

    record Predecessor(AssertableApplicationContext context) {}

    interface Runs {
        void add(int part);
    }

    static class Candidate {

        @LeaderOnly("x")
        void run() {}
    }

    @SuppressWarnings("NullAway.Init") // The container injects the fields.
    abstract static class Job {

        @Autowired
        Runs runs;

        @Autowired
        SyncShardGroups groups;

        abstract void run();
    }

    static class Unscheduled extends Job {

        @Override
        @EachShard("x")
        void run() {
            runs.add(groups.current().index());
        }
    }

    static class Hourly extends Unscheduled {

        @Override
        @Scheduled(fixedDelayString = "1h")
        @Transactional
        void run() {
            super.run();
        }
    }

    static class HourlyShardLeader extends Hourly {

        @Override
        @Scheduled(fixedDelayString = "1h")
        @LeaderOnly("x")
        void run() {
            super.run();
        }
    }

    static class Cron extends Unscheduled {

        @Override
        @Scheduled(cron = "0 0 0 29 2 *")
        void run() {
            super.run();
        }
    }

    static class HourlyLeader extends Job {

        @Override
        @Scheduled(fixedRateString = "1h")
        @LeaderOnly("x")
        void run() {
            runs.add(0);
        }
    }
}
