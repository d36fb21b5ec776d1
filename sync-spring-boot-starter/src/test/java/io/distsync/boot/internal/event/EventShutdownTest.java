package io.distsync.boot.internal.event;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.event.SyncEventAutoConfiguration;
import io.distsync.election.ElectionStatus;
import io.distsync.election.SyncElections;
import io.distsync.event.EventStore;
import io.distsync.event.EventTypes;
import io.distsync.event.Expected;
import io.distsync.event.FailurePolicy;
import io.distsync.event.MapReadModel;
import io.distsync.event.MemoryReadModel;
import io.distsync.event.Projection;
import io.distsync.event.ProjectionStatus;
import io.distsync.event.ProjectionStatus.State;
import io.distsync.event.RecordedEvent;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.support.DefaultLifecycleProcessor;

/** Stops and closes an application while its projections and subscriptions run. */
@Timeout(60)
@SlowTest
class EventShutdownTest {

    /** Exceeds the bound, so that the timeout of a phase cannot end a wait. */
    private static final Duration SHUTDOWN_TIMEOUT = BOUND.multipliedBy(2);

    private static final EventTypes<String> TYPES = EventTypes.of(String.class).with("text", String.class);

    enum Work {
        PROJECTION_BEAN,
        OWN_PROJECTION,
        PROJECTION_IN_MEMORY,
        SUBSCRIPTION
    }

    private final LocalSyncBackend backend = LocalSyncBackend.create();
    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final CountDownLatch released = new CountDownLatch(1);
    private volatile boolean failing;

    @AfterEach
    void close() {
        released.countDown();
        context.close();
        backend.close();
    }

    @ParameterizedTest
    @EnumSource
    void workStopsAfterItsCurrentEventAndBeforeItsBeans(Work work) {
        start(work, SHUTDOWN_TIMEOUT);
        append("slow", "later");
        eventually().until(() -> calls.contains("slow"));

        CompletableFuture<Void> closed = CompletableFuture.runAsync(context::close, task -> new Thread(task).start());
        eventually().until(() -> calls.contains("phase stopped"));
        released.countDown();

        assertThat(closed).succeedsWithin(BOUND);
        assertThat(calls).containsExactly("slow", "phase stopped", "returned", "destroyed");
    }

    @ParameterizedTest
    @EnumSource
    void handlerThatOutlastsThePhaseIsInterruptedBeforeItsBeansAreDestroyed(Work work) {
        start(work, Duration.ZERO);
        append("slow", "later");
        eventually().until(() -> calls.contains("slow"));

        context.close();

        assertThat(calls).containsExactly("slow", "phase stopped", "interrupted", "destroyed");
    }

    @ParameterizedTest
    @EnumSource
    void handlerThatClosesTheApplicationIsNeitherAwaitedNorInterrupted(Work work) {
        start(work, Duration.ofMinutes(10));

        append("close");

        eventually().until(() -> calls.contains("closed"));
        assertThat(calls).containsExactly("close", "phase stopped", "destroyed", "closed");
    }

    @ParameterizedTest
    @EnumSource(names = {"PROJECTION_BEAN", "OWN_PROJECTION"})
    void termLastsUntilTheHandlerReturns(Work work) {
        start(work, Duration.ZERO);
        append("slow");
        eventually().until(() -> calls.contains("slow"));

        context.stop();

        assertThat(leads()).isTrue();
        released.countDown();
        eventually().until(() -> !leads());
    }

    @ParameterizedTest
    @EnumSource
    void stoppedContextContinuesWhenItStartsAgain(Work work) {
        start(work, Duration.ZERO);
        append("slow", "later");
        eventually().until(() -> calls.contains("slow"));

        context.stop();
        append("last");
        context.start();
        released.countDown();

        eventually().until(() -> calls.contains("last"));
        assertThat(calls).containsSubsequence("returned", "later", "last").containsOnlyOnce("later", "last");
    }

    @Test
    void stoppedContextDeliversNothingAndKeepsTheRestOfThePage() {
        start(Work.SUBSCRIPTION, Duration.ZERO);
        append("slow", "later");
        eventually().until(() -> calls.contains("slow"));

        context.stop();
        released.countDown();
        context.getBean(ProjectionLifecycle.class).stop();

        assertThat(calls).endsWith("returned");
        context.start();
        eventually().until(() -> calls.contains("later"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"stop", "close"})
    void failureBeforeTheProjectionsPhaseSkipsNothing(String shutdown) {
        CompletableFuture<ProjectionStatus> afterFailure = new CompletableFuture<>();
        Runnable fail = () -> {
            failing = true;
            append("valid");
            Projection projection = store().projections().get(0);
            afterFailure.complete(eventually()
                    .until(
                            projection::status,
                            status -> status.state() == State.RETRYING
                                    || status.active().skipped() > 0));
        };
        if (shutdown.equals("stop")) {
            context.registerBean("early", Phase.class, () -> new Phase(SmartLifecycle.DEFAULT_PHASE - 1, fail));
            start(Work.PROJECTION_BEAN, SHUTDOWN_TIMEOUT);
            context.stop();
        } else {
            context.addApplicationListener((ApplicationListener<?>) event -> {
                if (event instanceof ContextClosedEvent) {
                    fail.run();
                }
            });
            start(Work.PROJECTION_BEAN, SHUTDOWN_TIMEOUT);
            context.close();
        }

        assertThat(afterFailure)
                .isCompletedWithValueMatching(status -> status.active().skipped() == 0);
    }

    @Test
    void failuresCountAgainAfterARestart() {
        start(Work.PROJECTION_BEAN, SHUTDOWN_TIMEOUT);
        context.stop();
        context.start();
        failing = true;

        append("poison");

        eventually().until(() -> store().projections().get(0).status().active().skipped() == 1);
    }

    @Test
    void childContextLeavesTheWorkOfItsParentRunning() {
        start(Work.SUBSCRIPTION, SHUTDOWN_TIMEOUT);

        try (var child = new AnnotationConfigApplicationContext()) {
            child.setParent(context);
            child.register(SyncEventAutoConfiguration.class);
            child.refresh();
            assertThat(child.containsLocalBean("syncProjectionLifecycle")).isTrue();
        }

        append("later");
        eventually().until(() -> calls.contains("later"));
    }

    private void start(Work work, Duration phaseTimeout) {
        DefaultLifecycleProcessor processor = new DefaultLifecycleProcessor();
        processor.setTimeoutPerShutdownPhase(phaseTimeout.toMillis());
        context.registerBean("lifecycleProcessor", DefaultLifecycleProcessor.class, () -> processor);
        context.registerBean(SyncBackend.class, () -> backend);
        context.registerBean(
                EventStore.class, () -> EventStore.open(context.getBean(SyncService.class), "texts", TYPES));
        context.registerBean(DisposableBean.class, () -> () -> calls.add("destroyed"));
        if (work == Work.PROJECTION_BEAN) {
            context.registerBean(Projection.class, this::sharedProjection);
        }
        context.register(SyncAutoConfiguration.class, SyncEventAutoConfiguration.class);
        // Beans of one phase stop in the order of their definitions, so this one follows the projections.
        context.addBeanFactoryPostProcessor(beans -> beans.registerSingleton(
                "next", new Phase(SmartLifecycle.DEFAULT_PHASE - 3072, () -> calls.add("phase stopped"))));
        context.refresh();
        SyncElections elections = context.getBean(SyncElections.class);
        switch (work) {
            case PROJECTION_BEAN -> {}
            case OWN_PROJECTION -> sharedProjection().start(elections);
            case PROJECTION_IN_MEMORY ->
                store().projection("last", MemoryReadModel.of(() -> "", (last, event) -> handle(event)))
                        .start(elections);
            case SUBSCRIPTION -> store().subscribe(Version.ABSENT, this::handle, failure -> {});
        }
    }

    private Projection sharedProjection() {
        MapReadModel<String, String> last = MapReadModel.of(
                context.getBean(SyncService.class),
                "last",
                String.class,
                event -> Set.of("last"),
                (key, row, event) -> handle(event));
        return store().projection("last", last, FailurePolicy.SKIP, Duration.ZERO);
    }

    private String handle(RecordedEvent<String> event) {
        if (failing) {
            throw new IllegalStateException("a bean has stopped");
        }
        calls.add(event.data());
        if (event.data().equals("close")) {
            context.close();
            calls.add(Thread.currentThread().isInterrupted() ? "interrupted" : "closed");
        }
        if (event.data().equals("slow")) {
            try {
                released.await();
                calls.add("returned");
            } catch (InterruptedException e) {
                calls.add("interrupted");
                throw new IllegalStateException(e);
            }
        }
        return event.data();
    }

    @SuppressWarnings("unchecked") // the only event store has this type
    private EventStore<String> store() {
        return context.getBean(EventStore.class);
    }

    private void append(String... texts) {
        store().append("a", Expected.any(), List.of(texts));
    }

    private boolean leads() {
        return context.getBean(SyncElections.class).status().stream()
                .map(ElectionStatus::term)
                .anyMatch(token -> token != null);
    }

    /** Runs an action when the phase stops. */
    static final class Phase implements SmartLifecycle {

        private final int phase;
        private final Runnable onStop;
        private volatile boolean running;

        Phase(int phase, Runnable onStop) {
            this.phase = phase;
            this.onStop = onStop;
        }

        @Override
        public void start() {
            running = true;
        }

        @Override
        public void stop() {
            running = false;
            onStop.run();
        }

        @Override
        public boolean isRunning() {
            return running;
        }

        @Override
        public int getPhase() {
            return phase;
        }
    }
}
