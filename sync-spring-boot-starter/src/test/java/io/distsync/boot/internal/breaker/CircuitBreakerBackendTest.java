package io.distsync.boot.internal.breaker;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Lease;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.boot.autoconfigure.ManualTime;
import io.distsync.boot.autoconfigure.SilentBackend;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.error.SyncException;
import io.distsync.testsupport.api.InheritedMethods;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import io.distsync.version.Version;
import io.github.resilience4j.circuitbreaker.CallNotPermittedException;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreaker.State;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the circuit's transitions in virtual time. */
class CircuitBreakerBackendTest {

    private static final String TOPIC = "app_state";
    private static final Duration OPEN_AFTER = Duration.ofSeconds(5);
    private static final Duration PROBE = Duration.ofSeconds(1);

    private final ManualTime time = new ManualTime();
    private final ManualScheduler scheduler = new ManualScheduler();
    private final SilentBackend store = new SilentBackend();
    private final CircuitBreaker breaker = CircuitBreaker.of("sync", CircuitBreakerGuard.CONFIG);
    private final SyncBackend backend = new CircuitBreakerBackend(store, breaker, OPEN_AFTER, PROBE, scheduler, time);
    private long requests;

    @AfterEach
    void close() {
        backend.close();
    }

    /** A reply seems this slow if the process is paused during the call. */
    @Test
    void slowReplyLeavesTheCircuitClosed() {
        breaker.onSuccess(1, TimeUnit.DAYS);

        assertThat(breaker.getState()).isEqualTo(CircuitBreaker.State.CLOSED);
    }

    @Test
    void shortOutageWithManyFailuresKeepsCircuitClosed() {
        store.refuse(CircuitBreakerBackendTest::unavailable);
        for (int i = 0; i < 1_000; i++) {
            assertFails(read(), BackendUnavailableException.class);
        }
        advanceTime(OPEN_AFTER.minusMillis(1));
        assertFails(read(), BackendUnavailableException.class);
        assertThat(breaker.getState()).isEqualTo(State.CLOSED);
    }

    @Test
    void longOutageOpensCircuitAndBlocksRequests() {
        open(CircuitBreakerBackendTest::unavailable);

        int before = store.requests();
        for (int i = 0; i < 100; i++) {
            assertFails(read(), NotAppliedException.class)
                    .hasMessageContaining("has not responded since")
                    .hasMessageContaining("nothing was sent")
                    .hasCauseInstanceOf(CallNotPermittedException.class);
            assertFails(commit(), NotAppliedException.class);
            assertFails(backend.history(TOPIC, Version.ABSENT, 1), NotAppliedException.class);
        }
        assertThat(store.requests()).isEqualTo(before);
        assertThat(breaker.getMetrics().getNumberOfNotPermittedCalls()).isEqualTo(300);
    }

    @Test
    void openCircuitThrowsNonRetryableException() {
        open(CircuitBreakerBackendTest::unavailable);
        assertThatThrownBy(() -> commit().toCompletableFuture().join())
                .cause()
                .isExactlyInstanceOf(NotAppliedException.class)
                .matches(SyncException::isRetryable);
    }

    @Test
    void unknownOutcomesCountAsOutage() {
        open(() -> new OutcomeUnknownException("no response"));
        assertFails(commit(), NotAppliedException.class);
    }

    @Test
    void busyTopicIsNoOutage() {
        store.refuse(() -> BackendUnavailableException.busy("another transaction holds its lock"));
        for (int i = 0; i < 100; i++) {
            assertFails(commit(), BackendUnavailableException.class);
            advanceTime(PROBE);
        }
        assertThat(breaker.getState()).isEqualTo(State.CLOSED);
    }

    @Test
    void oneResponseEndsTheOutage() {
        store.refuse(CircuitBreakerBackendTest::unavailable);
        assertFails(read(), BackendUnavailableException.class);
        advanceTime(OPEN_AFTER.minusMillis(1));
        store.refuse(null);
        assertThat(read().toCompletableFuture()).isCompleted();
        store.refuse(CircuitBreakerBackendTest::unavailable);
        advanceTime(Duration.ofMillis(500));
        assertFails(read(), BackendUnavailableException.class);
        assertThat(breaker.getState()).isEqualTo(State.CLOSED);
    }

    @Test
    void distantFailuresAreSeparateOutages() {
        store.refuse(CircuitBreakerBackendTest::unavailable);
        assertFails(read(), BackendUnavailableException.class);
        store.refuse(null);
        advanceTime(Duration.ofMinutes(1));
        store.refuse(CircuitBreakerBackendTest::unavailable);
        assertFails(read(), BackendUnavailableException.class);
        assertThat(breaker.getState()).isEqualTo(State.CLOSED);
    }

    @Test
    void singleFailureStartsProbes() {
        store.refuse(CircuitBreakerBackendTest::unavailable);
        assertFails(read(), BackendUnavailableException.class);
        advanceTime(OPEN_AFTER);
        assertThat(breaker.getState()).isEqualTo(State.OPEN);
    }

    @Test
    void conflictsAndRejectionsKeepCircuitClosed() {
        store.refuse(() -> new RejectedException("permission denied"));
        for (int i = 0; i < 20; i++) {
            assertFails(commit(), RejectedException.class);
            advanceTime(PROBE);
        }
        store.refuse(null);
        for (int i = 0; i < 20; i++) {
            assertThat(commit(Check.versionIs("", new Version(1, 1, 1)))
                            .toCompletableFuture()
                            .join())
                    .isInstanceOf(CommitResult.Conflict.class);
            advanceTime(PROBE);
        }
        assertThat(breaker.getState()).isEqualTo(State.CLOSED);
        assertThat(scheduler.tasks).isEmpty();
    }

    @Test
    void invalidArgumentExceptionPropagates() {
        assertThatThrownBy(() -> backend.read("a topic", Selection.none()))
                .isInstanceOf(IllegalArgumentException.class);
        assertThat(breaker.getState()).isEqualTo(State.CLOSED);
    }

    @Test
    void firstSuccessfulProbeClosesCircuit() {
        open(CircuitBreakerBackendTest::unavailable);
        int before = store.requests();
        advanceTime(PROBE.multipliedBy(3));
        assertThat(store.requests()).isEqualTo(before + 3);
        assertThat(breaker.getState()).isEqualTo(State.OPEN);

        List<State> seen = new ArrayList<>();
        store.refuse(() -> {
            seen.add(breaker.getState());
            return unavailable();
        });
        advanceTime(PROBE);
        assertThat(seen).containsExactly(State.HALF_OPEN);
        assertThat(breaker.getState()).isEqualTo(State.OPEN);

        store.refuse(null);
        advanceTime(PROBE);
        assertThat(breaker.getState()).isEqualTo(State.CLOSED);
        assertThat(read().toCompletableFuture()).isCompleted();
        advanceTime(PROBE);
        assertThat(scheduler.tasks).isEmpty();
    }

    @Test
    void renewalBypassesAndClosesOpenCircuit() {
        commit(Mutation.put("held", Payload.ofBytes(new byte[] {1}), LeaseRule.set("id", Duration.ofDays(1))));
        open(CircuitBreakerBackendTest::unavailable);
        List<Lease> leases = List.of(new Lease(TOPIC, "held", "id"));

        assertFails(backend.keepAlive(leases), BackendUnavailableException.class);
        assertThat(store.renewals()).isEqualTo(1);
        assertThat(breaker.getState()).isEqualTo(State.OPEN);

        store.refuse(null);
        assertThat(backend.keepAlive(leases).toCompletableFuture()).isCompletedWithValue(List.of());
        assertThat(breaker.getState()).isEqualTo(State.CLOSED);
    }

    @Test
    void infoReportsCircuitState() {
        assertThat(backend.info().details()).containsEntry("circuitBreaker", "CLOSED");
        assertThat(backend.info().unreachableSince()).isNull();
        Instant outageStart = time.instant();
        open(CircuitBreakerBackendTest::unavailable);

        assertThat(backend.info().unreachableSince()).isEqualTo(outageStart);
        assertThat(backend.info().details())
                .containsEntry("circuitBreaker", "OPEN")
                .containsEntry(
                        "circuitBreakerSince", outageStart.plus(OPEN_AFTER).toString())
                .containsEntry(
                        "circuitBreakerRetryAt",
                        outageStart.plus(OPEN_AFTER).plus(PROBE).toString());

        store.refuse(null);
        advanceTime(PROBE);
        assertThat(backend.info().details())
                .containsEntry("circuitBreaker", "CLOSED")
                .doesNotContainKeys("circuitBreakerSince", "circuitBreakerRetryAt");
        assertThat(backend.info().unreachableSince()).isNull();
    }

    @Test
    void forcedOpenCircuitStaysOpen() {
        breaker.transitionToForcedOpenState();
        assertFails(read(), NotAppliedException.class).hasMessageContaining("is open; nothing was sent");
        assertThat(backend.keepAlive(List.of(new Lease(TOPIC, "none", "id"))).toCompletableFuture())
                .isCompleted();
        assertThat(breaker.getState()).isEqualTo(State.FORCED_OPEN);
    }

    @Test
    void infoReportsManuallyOpenedCircuit() {
        Instant opened = time.instant();
        breaker.transitionToForcedOpenState();
        assertFails(read(), NotAppliedException.class);
        time.advance(PROBE);

        assertThat(backend.info().unreachableSince()).isEqualTo(opened);
        assertThat(backend.info().details())
                .containsEntry("circuitBreaker", "FORCED_OPEN")
                .containsEntry("circuitBreakerSince", opened.toString())
                .doesNotContainKey("circuitBreakerRetryAt");

        breaker.transitionToClosedState();
        assertThat(backend.info().unreachableSince()).isNull();
        assertThat(backend.info().details()).doesNotContainKey("circuitBreakerSince");
        assertThat(read().toCompletableFuture()).isCompleted();
        time.advance(PROBE);
        breaker.transitionToOpenState();
        assertThat(backend.info().unreachableSince()).isEqualTo(time.instant());
    }

    /** Threads race through every transition. No caller may receive an internal exception of the breaker. */
    @Test
    void flappingCircuitPreservesOutcomes() {
        CircuitBreaker fastBreaker = CircuitBreaker.of(
                "sync",
                CircuitBreakerConfig.from(CircuitBreakerGuard.CONFIG)
                        .waitDurationInOpenState(Duration.ofMillis(1))
                        .build());
        try (Scheduler probes = Scheduler.threaded("distsync-flapping")) {
            SyncBackend flapping = new CircuitBreakerBackend(
                    store, fastBreaker, Duration.ZERO, Duration.ofMillis(1), probes, TimeSource.system());
            List<CompletableFuture<Void>> threads = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                threads.add(CompletableFuture.runAsync(() -> callOften(flapping)));
            }
            assertThat(CompletableFuture.allOf(threads.toArray(CompletableFuture[]::new)))
                    .succeedsWithin(BOUND);
            store.refuse(null);
            eventually().until(() -> fastBreaker.getState() == State.CLOSED);
        }
    }

    private void callOften(SyncBackend flapping) {
        List<Lease> leases = List.of(new Lease(TOPIC, "none", "id"));
        for (int i = 0; i < 5_000; i++) {
            store.refuse(i % 7 < 3 ? CircuitBreakerBackendTest::unavailable : null);
            assertSuccessOrNotApplied(flapping.read(TOPIC, Selection.none()));
            assertSuccessOrNotApplied(flapping.keepAlive(leases));
        }
    }

    private static void assertSuccessOrNotApplied(CompletionStage<?> stage) {
        stage.exceptionally(failure -> {
                    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                    assertThat(cause).isInstanceOf(NotAppliedException.class);
                    return null;
                })
                .toCompletableFuture()
                .join();
    }

    @Test
    void onlyKnownMethodsBypassTheBreaker() {
        assertThat(InheritedMethods.of(CircuitBreakerBackend.class))
                .containsExactly(
                        "admin",
                        "catchUp",
                        "close",
                        "follow",
                        "openCacheStore",
                        "origin",
                        "readClock",
                        "turns",
                        "unwrap");
    }

    private void open(Supplier<RuntimeException> failure) {
        store.refuse(failure);
        assertFails(read(), failure.get().getClass());
        advanceTime(OPEN_AFTER);
        assertThat(breaker.getState()).isEqualTo(State.OPEN);
    }

    private static RuntimeException unavailable() {
        return new BackendUnavailableException("away");
    }

    private CompletionStage<?> read() {
        return backend.read(TOPIC, Selection.none());
    }

    private CompletionStage<CommitResult> commit(Check... checks) {
        return backend.commit(Commit.of(TOPIC, nextRequest(), Version.ABSENT, List.of(checks), List.of()));
    }

    private void commit(Mutation mutation) {
        assertThat(backend.commit(Commit.of(TOPIC, nextRequest(), Version.ABSENT, List.of(), List.of(mutation)))
                        .toCompletableFuture())
                .isCompleted();
    }

    private RequestId nextRequest() {
        return new RequestId(1, ++requests);
    }

    private static AbstractThrowableAssert<?, ? extends Throwable> assertFails(
            CompletionStage<?> stage, Class<? extends Throwable> expectedType) {
        return assertThatThrownBy(() -> stage.toCompletableFuture().join())
                .isInstanceOf(CompletionException.class)
                .cause()
                .isInstanceOf(expectedType);
    }

    /** Advances the clock and runs each task at its due time. */
    private void advanceTime(Duration length) {
        long end = time.nanos() + length.toNanos();
        while (true) {
            ManualScheduler.Task next = scheduler.tasks.stream()
                    .filter(task -> task.due() <= end)
                    .min((one, other) -> Long.compare(one.due(), other.due()))
                    .orElse(null);
            if (next == null) {
                time.advance(Duration.ofNanos(end - time.nanos()));
                return;
            }
            scheduler.tasks.remove(next);
            time.advance(Duration.ofNanos(next.due() - time.nanos()));
            next.action().run();
        }
    }

    private final class ManualScheduler implements Scheduler {

        private final List<Task> tasks = new ArrayList<>();

        @Override
        public Cancellable schedule(Runnable action, Duration delay) {
            Task task = new Task(action, time.nanos() + delay.toNanos());
            tasks.add(task);
            return () -> tasks.remove(task);
        }

        @Override
        public void close() {
            tasks.clear();
        }

        private record Task(Runnable action, long due) {}
    }
}
