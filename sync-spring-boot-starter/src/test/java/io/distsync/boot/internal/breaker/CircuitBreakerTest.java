package io.distsync.boot.internal.breaker;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.DistributedSync;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.FeedState;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.boot.autoconfigure.AppState;
import io.distsync.boot.autoconfigure.LibraryThreads;
import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.SilentBackend;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.health.SyncHealthAutoConfiguration;
import io.distsync.boot.internal.health.SyncHealthIndicator;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.SyncException;
import io.distsync.lock.LockGrant;
import io.distsync.lock.LockOptions;
import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.testsupport.tier.SlowTest;
import io.github.resilience4j.circuitbreaker.CallNotPermittedException;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/** Tests the circuit breaker through the service, with a scripted store and with Redis. */
class CircuitBreakerTest {

    /** A rejection takes microseconds. This limit allows for a busy machine. */
    private static final Duration FAIL_FAST_LIMIT = Duration.ofMillis(500);

    private final SilentBackend store = new SilentBackend();

    private final ApplicationContextRunner bare = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncHealthAutoConfiguration.class));

    private final ApplicationContextRunner scripted = bare.withBean(SilentBackend.class, () -> store)
            .withPropertyValues(
                    "sync.timeout=20s",
                    "sync.heartbeat=50ms",
                    "sync.circuit-breaker.open-after=300ms",
                    "sync.health.down-after=1m");

    @AfterEach
    void awaitLibraryShutdown() {
        store.close();
        LibraryThreads.awaitNone();
    }

    @Test
    void openCircuitFailsFastAsNotApplied() {
        scripted.run(context -> {
            SyncService service = context.getBean(SyncService.class);
            increment(service);
            store.refuse(() -> new BackendUnavailableException("away"));

            assertThatThrownBy(() -> increment(service)).isInstanceOf(NotAppliedException.class);
            long startNanos = System.nanoTime();
            for (int i = 0; i < 10; i++) {
                assertThatThrownBy(() -> increment(service))
                        .isInstanceOf(NotAppliedException.class)
                        .hasCauseInstanceOf(CallNotPermittedException.class);
                assertThatThrownBy(() -> service.fetchLatest(AppState.class)).isInstanceOf(NotAppliedException.class);
            }
            assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isLessThan(FAIL_FAST_LIMIT.multipliedBy(10));
            assertThat(health(context).getStatus()).isEqualTo(SyncHealthIndicator.DEGRADED);

            store.refuse(null);
            eventually().untilAsserted(() -> {
                assertThat(circuit(context)).isEqualTo("CLOSED");
                assertThat(health(context).getStatus()).isEqualTo(Status.UP);
            });
            assertThat(increment(service)).isEqualTo(2);
        });
    }

    /** The store applied the update, so "not applied" would be wrong. */
    @Test
    void openCircuitPreservesUnknownOutcome() {
        scripted.run(context -> {
            SyncService service = context.getBean(SyncService.class);
            increment(service);
            store.loseReplies(() -> new OutcomeUnknownException("the reply was lost"));
            CompletableFuture<?> sent = service.optimisticUpdateAsync(AppState.class, AppState::increment);
            eventually().until(() -> circuit(context).matches("OPEN|HALF_OPEN"));
            assertThatThrownBy(sent::join).hasCauseInstanceOf(OutcomeUnknownException.class);

            store.loseReplies(null);
            eventually().until(() -> circuit(context).equals("CLOSED"));
            assertThat(increment(service)).isEqualTo(3);
        });
    }

    @Test
    void serviceRetriesThroughShortOutage() {
        scripted.withPropertyValues("sync.circuit-breaker.open-after=20s").run(context -> {
            SyncService service = context.getBean(SyncService.class);
            store.refuse(() -> new BackendUnavailableException("away"));
            CompletableFuture<?> waiting = service.optimisticUpdateAsync(AppState.class, AppState::increment);
            eventually().until(() -> store.requests() > 5);
            assertThat(waiting).isNotDone();
            store.refuse(null);
            assertThat(waiting).succeedsWithin(BOUND);
        });
    }

    @Test
    @SlowTest
    @DisplayName("S65: the circuit breaker does not take an overload for an outage")
    void shedCallsLeaveTheCircuitClosed() {
        CircuitBreakerRegistry registry = CircuitBreakerRegistry.ofDefaults();
        bare.withBean(SyncBackend.class, () -> new SilentBackend(new SlowReads(store)))
                .withBean(CircuitBreakerRegistry.class, () -> registry)
                .withPropertyValues("sync.timeout=3s", "sync.circuit-breaker.open-after=1ms")
                .run(context -> {
                    List<Object> transitions = new CopyOnWriteArrayList<>();
                    registry.find("sync").orElseThrow().getEventPublisher().onStateTransition(transitions::add);
                    SyncMap<String> map = context.getBean(SyncService.class).map(Topic.of("names", String.class));

                    var outcomes = IntStream.range(0, 3_000)
                            .mapToObj(i -> map.getAsync("key" + i).handle((entry, failure) -> String.valueOf(failure)))
                            .toList();

                    assertThat(outcomes.stream().map(CompletableFuture::join).filter(text -> text.contains("overload")))
                            .hasSizeGreaterThan(1_000);
                    assertThat(transitions).isEmpty();
                    assertThat(health(context).getStatus()).isEqualTo(Status.UP);
                });
    }

    @Test
    void customBreakerKeepsItsThresholds() {
        CircuitBreakerRegistry registry = CircuitBreakerRegistry.ofDefaults();
        CircuitBreaker own = registry.circuitBreaker(
                "sync",
                CircuitBreakerConfig.custom()
                        .slidingWindow(3, 3, CircuitBreakerConfig.SlidingWindowType.COUNT_BASED)
                        .build());
        scripted.withPropertyValues("sync.heartbeat=1m", "sync.circuit-breaker.open-after=1d")
                .withBean(CircuitBreakerRegistry.class, () -> registry)
                .run(context -> {
                    store.refuse(() -> new BackendUnavailableException("away"));
                    assertThatThrownBy(() -> increment(context.getBean(SyncService.class)))
                            .isInstanceOf(NotAppliedException.class);
                    assertThat(own.getState()).isEqualTo(CircuitBreaker.State.OPEN);
                    assertThat(store.requests()).isEqualTo(3);
                });
    }

    @Test
    void breakerIsAddedToApplicationRegistry() {
        CircuitBreakerRegistry registry = CircuitBreakerRegistry.ofDefaults();
        scripted.withBean(CircuitBreakerRegistry.class, () -> registry).run(context -> {
            increment(context.getBean(SyncService.class));
            assertThat(registry.find("sync")).isPresent();
            assertThat(registry.circuitBreaker("sync").getMetrics().getNumberOfSuccessfulCalls())
                    .isPositive();
        });
    }

    @Test
    void backsOffWithoutLibraryOrWhenDisabledOrInLocalMode() {
        scripted.withClassLoader(new FilteredClassLoader("io.github.resilience4j"))
                .run(context -> assertThat(details(context)).doesNotContainKey("circuitBreaker"));
        scripted.withPropertyValues("sync.circuit-breaker.enabled=false")
                .run(context -> assertThat(details(context)).doesNotContainKey("circuitBreaker"));
        bare.run(context -> assertThat(details(context)).doesNotContainKey("circuitBreaker"));
    }

    @ServerTest
    @Test
    void circuitOpensOnServerCrashAndClosesAfterRestart() {
        try (RedisServer server = RedisServer.start(Durability.ALWAYS)) {
            bare.withConfiguration(AutoConfigurations.of(DataRedisAutoConfiguration.class))
                    .withPropertyValues(
                            "spring.data.redis.host=127.0.0.1",
                            "spring.data.redis.port=" + server.port(),
                            "sync.mode=redis",
                            "sync.timeout=1s",
                            "sync.heartbeat=100ms",
                            "sync.health.down-after=1m")
                    .run(context -> killAndRestart(server, context));
        }
    }

    private static void killAndRestart(RedisServer server, ApplicationContext context) {
        SyncService service = context.getBean(SyncService.class);
        SyncLocks locks = context.getBean(SyncLocks.class);
        LockOptions options = LockOptions.defaults().withLease(Duration.ofSeconds(20));
        try (DistributedSync<AppState> view = service.sync(AppState.class)) {
            eventually().until(() -> health(context).getStatus().equals(Status.UP));
            increment(service);
            LockGrant held =
                    locks.tryLock("job", Duration.ofSeconds(5), options).orElseThrow();
            assertThat(circuit(context)).isEqualTo("CLOSED");

            server.kill();
            assertThatThrownBy(() -> increment(service))
                    .as("the outcome depends on whether the commit was sent before the disconnect was detected")
                    .isInstanceOf(SyncException.class);
            eventually().untilAsserted(() -> {
                assertThat(circuit(context)).isEqualTo("OPEN");
                assertThat(health(context).getStatus()).isEqualTo(SyncHealthIndicator.DEGRADED);
                assertThat(details(context)).containsKeys("circuitBreakerSince", "circuitBreakerRetryAt");
            });
            for (int i = 0; i < 10; i++) {
                long startNanos = System.nanoTime();
                assertThatThrownBy(() -> increment(service)).isInstanceOf(NotAppliedException.class);
                assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isLessThan(FAIL_FAST_LIMIT);
            }
            assertThat(CompletableFuture.supplyAsync(view::get).join().counter())
                    .as("the state for a thread that holds no lock")
                    .isEqualTo(1);

            server.start();
            eventually().untilAsserted(() -> {
                assertThat(health(context).getStatus()).isEqualTo(Status.UP);
                assertThat(circuit(context)).isEqualTo("CLOSED");
                assertThat(view.status().state()).isEqualTo(FeedState.CURRENT);
            });
            assertThat(increment(service)).isEqualTo(2);
            eventually().until(() -> view.get().counter() == 2);

            assertThat(held.isValid()).isTrue();
            try (SyncLocks others = SyncLocks.using(service)) {
                assertThat(others.tryLock("job", Duration.ofMillis(50), options))
                        .isEmpty();
            }
            held.close();
        }
    }

    private static long increment(SyncService service) {
        return service.optimisticUpdate(AppState.class, AppState::increment)
                .value()
                .counter();
    }

    private static Health health(ApplicationContext context) {
        return context.getBean(SyncHealthIndicator.class).health();
    }

    private static Map<String, String> details(ApplicationContext context) {
        return context.getBean(SyncService.class).status().backend().details();
    }

    private static String circuit(ApplicationContext context) {
        return details(context).getOrDefault("circuitBreaker", "");
    }

    /** Answers 200 reads a second, and times out as a driver does. */
    private static final class SlowReads extends ForwardingSyncBackend {

        private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

        SlowReads(SyncBackend store) {
            super(store);
        }

        @Override
        public synchronized CompletionStage<Page> read(String topic, Selection selection) {
            last = last.thenRunAsync(
                    () -> {}, CompletableFuture.delayedExecutor(5, TimeUnit.MILLISECONDS, Runnable::run));
            return last.thenCompose(turn -> super.read(topic, selection))
                    .orTimeout(2, TimeUnit.SECONDS)
                    .exceptionallyCompose(
                            late -> CompletableFuture.failedFuture(new BackendUnavailableException("timed out")));
        }
    }
}
