package io.distsync.boot.internal.service;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;

import io.distsync.SyncService;
import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.StatusSection;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.event.SyncEventAutoConfiguration;
import io.distsync.boot.autoconfigure.job.SyncJobsAutoConfiguration;
import io.distsync.boot.autoconfigure.shard.SyncShardsAutoConfiguration;
import io.distsync.boot.internal.BackgroundWork;
import io.distsync.boot.internal.Readiness;
import io.distsync.boot.internal.ShutdownTimes;
import io.distsync.election.SyncElections;
import io.distsync.event.EventConsumer;
import io.distsync.event.EventHandlerOptions;
import io.distsync.event.EventStore;
import io.distsync.event.EventTypes;
import io.distsync.event.MapReadModel;
import io.distsync.internal.concurrent.ShutdownDeadline;
import io.distsync.job.JobSchedule;
import io.distsync.job.SyncJobs;
import io.distsync.shard.ShardListener;
import io.distsync.time.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.ArgumentCaptor;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.AutowireCapableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.ParameterizedTypeReference;

class ContextLifetimeTest {

    private final Set<Thread> earlierThreads = Thread.getAllStackTraces().keySet();
    private final ApplicationContextRunner plain = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class));
    private final ApplicationContextRunner worker = plain.withUserConfiguration(Orders.class)
            .withConfiguration(AutoConfigurations.of(
                    SyncJobsAutoConfiguration.class,
                    SyncEventAutoConfiguration.class,
                    SyncShardsAutoConfiguration.class))
            .withPropertyValues("sync.shards.groups.work.count=1");

    record Placed(int number) {}

    record Orders(SyncService service) {

        @Bean
        EventStore<Placed> orders() {
            return EventStore.open(service, "orders", EventTypes.of(Placed.class));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"job", "handler", "projection"})
    @DisplayName("Y1: work keeps the JVM alive until the context closes, even if it is defined after the startup")
    void laterWorkKeepsTheJvmAlive(String work) {
        worker.run(context -> {
            assertThat(isKeptAlive()).isFalse();
            var unused = define(work, context);
            assertThat(isKeptAlive()).isTrue();
        });

        eventually().until(() -> !isKeptAlive());
    }

    @Test
    void workThatARunnerHasEndedDoesNotCount() {
        worker.withBean("springApplicationArguments", Object.class).run(context -> {
            define("job", context).close();
            define("projection", context).close();

            AvailabilityChangeEvent.publish(context.getSourceApplicationContext(), ReadinessState.ACCEPTING_TRAFFIC);

            assertThat(isKeptAlive()).isFalse();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shardListenerKeepsTheJvmAliveUnlessThatIsOff(boolean keepAlive) {
        worker.withBean("owner", ShardListener.class, () -> new ShardListener() {})
                .withPropertyValues("sync.shards.groups.work.listener=owner", "sync.lifecycle.keep-alive=" + keepAlive)
                .run(context -> assertThat(isKeptAlive()).isEqualTo(keepAlive));
    }

    @Test
    void healthReportsALongWaitUntilItEnds() {
        Scheduler time = mock();
        try (var context = new GenericApplicationContext()) {
            Readiness readiness = new Readiness(context, Duration.ofMinutes(1), time);
            StatusSection section = new LifecycleConfiguration().syncStartupSection(readiness);
            context.registerBean("springApplicationArguments", Object.class);
            context.registerBean(BackgroundWork.class, () -> () -> CompletableFuture.completedFuture(null));
            context.addApplicationListener(readiness);
            context.refresh();
            assertThat(section.health()).isNull();

            fire(time, Duration.ofSeconds(10));
            assertThat(section.health()).asString().contains("DEGRADED", "runners");

            fire(time, Duration.ofMinutes(1));
            assertThat(section.health()).isNull();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "sync.shutdown-grace=1s, 25",
        "sync.lifecycle.shutdown-timeout=8s, 8",
        "sync.lifecycle.shutdown-timeout=1m, 60",
        "sync.shutdown-grace=1m, 65",
        "sync.jobs.stop-timeout=28s, 33",
        "sync.shards.stop-timeout=1m, 65",
        "spring.lifecycle.timeout-per-shutdown-phase=1m, 65"
    })
    @DisplayName("Y3: a longer timeout for one kind of work extends the deadline")
    void longerSettingsHold(String property, int seconds) {
        plain.withPropertyValues(property)
                .run(context -> assertThat(
                                context.getBean(ShutdownTimes.class).forWork().plus(ShutdownDeadline.RESERVE))
                        .hasSeconds(seconds));
    }

    /** Fails at one step of the startup, and records whether each of its own last steps has a deadline. */
    record Failing(String step, List<Boolean> deadlines)
            implements SmartInitializingSingleton,
                    SmartLifecycle,
                    ApplicationListener<ContextRefreshedEvent>,
                    AutoCloseable {

        @Override
        public void afterSingletonsInstantiated() {
            reach("creation");
        }

        @Override
        public void start() {
            deadlines.add(!hasDeadline());
            reach("start");
        }

        @Override
        public void onApplicationEvent(ContextRefreshedEvent event) {
            reach("event");
        }

        private void reach(String current) {
            if (current.equals(step)) {
                throw new IllegalStateException(step);
            }
        }

        @Override
        public boolean isRunning() {
            return !deadlines.isEmpty();
        }

        @Override
        public int getPhase() {
            return 0;
        }

        @Override
        public void stop() {
            deadlines.add(hasDeadline());
        }

        @Override
        public void close() {
            deadlines.add(hasDeadline());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"creation", "start", "event", "none"})
    @DisplayName("Y3: the deadline covers a failed startup as it covers closing")
    void failedStartupHasTheDeadline(String step) {
        // The version of Spring decides whether a failed refresh stops the started beans.
        List<Boolean> withoutStarter = new ArrayList<>();
        new ApplicationContextRunner()
                .withInitializer(new LocalModeByDefault())
                .withBean(Failing.class, () -> new Failing(step, withoutStarter))
                .run(context -> {});
        List<Boolean> deadlines = new ArrayList<>();

        plain.withBean("springApplicationArguments", Object.class)
                .withBean(Failing.class, () -> new Failing(step, deadlines), bean -> bean.setDependsOn("syncService"))
                .run(context -> {});

        assertThat(deadlines).hasSameSizeAs(withoutStarter).containsOnly(true);
        assertThat(hasDeadline()).isFalse();
    }

    record Discarding(AutowireCapableBeanFactory beans) implements SmartInitializingSingleton {

        @Override
        public void afterSingletonsInstantiated() {
            beans.destroyBean((DisposableBean) () -> {});
        }
    }

    @Test
    void beanThatIsDestroyedDuringASuccessfulStartupLeavesNoDeadline() {
        plain.withBean(Discarding.class)
                .run(context -> assertThat(hasDeadline()).isFalse());
    }

    /** A deadline divides a wait into slices. */
    private static boolean hasDeadline() {
        AtomicLong slice = new AtomicLong();
        ShutdownDeadline.await(Long.MAX_VALUE, () -> true, nanos -> slice.compareAndSet(0, nanos));
        return slice.get() < Long.MAX_VALUE;
    }

    private static AutoCloseable define(String work, ApplicationContext context) {
        if (work.equals("job")) {
            SyncJobs jobs = context.getBean(SyncJobs.class);
            jobs.schedule(work, JobSchedule.manual(), run -> {});
            return () -> jobs.unschedule(work);
        }
        EventStore<Placed> orders = context.getBeanProvider(new ParameterizedTypeReference<EventStore<Placed>>() {})
                .getObject();
        MapReadModel<Placed, Placed> model = MapReadModel.of(
                context.getBean(SyncService.class),
                "last",
                Placed.class,
                event -> Set.of("a"),
                (key, row, event) -> event.data());
        EventConsumer consumer = work.equals("handler")
                ? orders.blockingHandler(work, EventHandlerOptions.fromNow(), (event, token) -> {})
                : orders.projection(work, model);
        return consumer.start(context.getBean(SyncElections.class));
    }

    private boolean isKeptAlive() {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> !earlierThreads.contains(thread)
                        && !thread.isDaemon()
                        && thread.getName().startsWith("distsync"));
    }

    private static void fire(Scheduler timer, Duration delay) {
        ArgumentCaptor<Runnable> task = ArgumentCaptor.captor();
        verify(timer).schedule(task.capture(), eq(delay));
        task.getValue().run();
    }
}
