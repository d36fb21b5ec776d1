package io.distsync;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Scope;
import io.distsync.backend.Subscription;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.version.Version;
import java.lang.ref.WeakReference;
import java.lang.reflect.Constructor;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Opens and closes each kind of resource hundreds of times, and checks that no thread or object leaks. */
@Timeout(120)
@SlowTest
class SyncServiceLeakTest {

    private static final Topic<Counter> TOPIC = Topic.of("leak", Counter.class).withInitial(() -> Counter.ZERO);

    private final LocalSyncBackend store = LocalSyncBackend.create();

    @AfterEach
    void closeStore() {
        store.close();
        Nodes.checkThreads();
    }

    @Test
    @DisplayName("API: closed services leak no threads or objects")
    void services() {
        List<WeakReference<?>> services = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            SyncService service = SyncService.using(store);
            services.add(new WeakReference<>(service));
            Recorder<Counter> listener = new Recorder<>();
            service.sync(TOPIC).onChange(Delivery.EVERY, listener);
            service.optimisticUpdate(TOPIC, state -> state.plus(1));
            if (i % 20 == 0) {
                eventually().untilAsserted(() -> assertThat(listener.calls()).isPositive());
            }
            service.close();
        }
        Nodes.checkThreads();
        assertCollected(services);
    }

    record Reloaded(List<String> names) {}

    @Test
    @DisplayName("API: a closed service releases the class loader of its values")
    void classLoaders() throws Exception {
        URL[] classes = {Reloaded.class.getProtectionDomain().getCodeSource().getLocation()};
        List<WeakReference<?>> loaders = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            try (URLClassLoader loader = new URLClassLoader(classes, ClassLoader.getPlatformClassLoader());
                    LocalSyncBackend backend = LocalSyncBackend.create();
                    SyncService service = SyncService.using(backend)) {
                Constructor<?> constructor =
                        loader.loadClass(Reloaded.class.getName()).getDeclaredConstructor(List.class);
                constructor.setAccessible(true);
                SyncMap<Object> map = service.map(Topic.ofGeneric("reloaded", constructor.getDeclaringClass()));

                map.asMap().put("key", constructor.newInstance(new ArrayList<>(List.of("a"))));

                assertThat(map.replica().asMap().get("key")).isInstanceOf(constructor.getDeclaringClass());
                loaders.add(new WeakReference<>(loader));
            }
        }
        assertCollected(loaders);
    }

    @Test
    @DisplayName("API: closed services that own their backend leak no threads")
    void localServices() {
        for (int i = 0; i < 100; i++) {
            try (SyncService service = SyncService.local()) {
                service.map(TOPIC).put("leased", Counter.ZERO, LeaseOptions.ttl(Duration.ofMinutes(1)));
            }
        }
        Nodes.checkThreads();
    }

    @Test
    @DisplayName("API: a service that was never used has no thread")
    void unusedService() {
        try (SyncService service = SyncService.using(store)) {
            assertThat(service.status().topics()).isEmpty();
            assertThat(Nodes.serviceThreads()).isEmpty();
        }
    }

    @Test
    @DisplayName("API: a service does not retain closed handles")
    void handles() {
        try (SyncService service = SyncService.using(store)) {
            service.send(TOPIC, Counter.of(1));
            assertNoLeak(500, () -> {
                DistributedSync<Counter> handle = service.sync(TOPIC);
                assertThat(handle.get()).isEqualTo(Counter.of(1));
                handle.close();
                return handle;
            });
            assertThat(service.status().followedTopics()).isZero();
        }
    }

    @Test
    @DisplayName("API: a view that stays open does not retain closed handles")
    void handlesOfAnOpenView() {
        try (SyncService service = SyncService.using(store);
                DistributedSync<Counter> openHandle = service.sync(TOPIC)) {
            assertNoLeak(500, () -> {
                DistributedSync<Counter> handle = service.sync(TOPIC);
                handle.onChange(change -> {});
                service.send(TOPIC, Counter.of(2));
                handle.close();
                return handle;
            });
            assertThat(openHandle.get()).isEqualTo(Counter.of(2));
            assertThat(service.status().topics().get(0).listeners()).isEmpty();
        }
    }

    @Test
    @DisplayName("API: a handle does not retain closed listeners")
    void listeners() {
        try (SyncService service = SyncService.using(store);
                DistributedSync<Counter> handle = service.sync(TOPIC)) {
            for (Delivery delivery : Delivery.values()) {
                assertNoLeak(500, () -> {
                    Recorder<Counter> listener = new Recorder<>();
                    Subscription subscription = handle.onChange(delivery, listener);
                    service.optimisticUpdate(TOPIC, state -> state.plus(1));
                    subscription.close();
                    return listener;
                });
            }
            assertThat(service.status().topics().get(0).listeners()).isEmpty();
        }
    }

    @Test
    @DisplayName("API: a publisher does not retain cancelled subscribers")
    void subscribers() {
        try (SyncService service = SyncService.using(store);
                DistributedSync<Counter> handle = service.sync(TOPIC)) {
            service.send(TOPIC, Counter.of(1));
            assertNoLeak(500, () -> {
                CancellingSubscriber subscriber = new CancellingSubscriber();
                handle.publisher().subscribe(subscriber);
                return subscriber;
            });
        }
    }

    @Test
    @DisplayName("API: a service does not retain closed maps, replicas or subscriptions")
    void maps() {
        try (SyncService service = SyncService.using(store)) {
            assertNoLeak(300, () -> {
                SyncMap<Counter> map = service.map(TOPIC);
                MapRecorder<Counter> listener = new MapRecorder<>();
                map.follow(Scope.log(), Version.ABSENT, listener);
                map.replica().onChange(listener);
                map.put("key", Counter.of(1));
                map.close();
                return listener;
            });
            assertThat(service.status().followedTopics()).isZero();
        }
    }

    @Test
    @DisplayName("API: a service does not retain the functions, futures or timers of finished operations")
    void operations() {
        try (SyncService service = SyncService.using(store)) {
            assertNoLeak(1_000, () -> {
                byte[] captured = new byte[1_000];
                CompletableFuture<Versioned<Counter>> update =
                        service.optimisticUpdateAsync(TOPIC, state -> state.plus(captured.length));
                Nodes.join(update);
                return captured;
            });
            assertThat(service.status().pendingUpdates()).isZero();
        }
    }

    @Test
    @DisplayName("API: extra threads for blocked listeners end when they are idle")
    void extraThreadsEnd() {
        try (SyncService service = SyncService.using(store);
                DistributedSync<Counter> handle = service.sync(TOPIC)) {
            Gate gate = new Gate();
            List<Recorder<Counter>> listeners = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                Recorder<Counter> listener = new Recorder<>(change -> gate.pass());
                listeners.add(listener);
                handle.onChange(Delivery.EVERY, listener);
            }
            service.send(TOPIC, Counter.of(1));
            listeners.forEach(listener -> eventually()
                    .untilAsserted(() -> assertThat(listener.calls()).isEqualTo(1)));
            assertThat(Nodes.serviceThreads().size()).isGreaterThan(50);
            gate.open();
            eventually()
                    .untilAsserted(
                            () -> assertThat(Nodes.serviceThreads().size()).isLessThan(10));
        }
    }

    /** Repeats the work, and asserts that its results can be collected and that the thread count stays low. */
    private static void assertNoLeak(int times, Supplier<Object> work) {
        List<WeakReference<?>> leftovers = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            leftovers.add(new WeakReference<>(work.get()));
        }
        assertThat(Nodes.serviceThreads().size()).isLessThan(20);
        assertCollected(leftovers);
    }

    /** Tolerates a few survivors, which may still be on the stack of an idle worker. */
    private static void assertCollected(List<WeakReference<?>> references) {
        eventually().untilAsserted(() -> {
            System.gc();
            assertThat(references.stream()
                            .filter(reference -> reference.get() != null)
                            .count())
                    .as("objects that are still reachable")
                    .isLessThanOrEqualTo(5);
        });
    }

    /** Cancels its subscription on the first item. */
    private static final class CancellingSubscriber implements Flow.Subscriber<Versioned<Counter>> {

        private final CompletableFuture<Flow.Subscription> subscription =
                new CompletableFuture<Flow.Subscription>().orTimeout(BOUND.toSeconds(), TimeUnit.SECONDS);

        @Override
        public void onSubscribe(Flow.Subscription granted) {
            subscription.complete(granted);
            granted.request(1);
        }

        @Override
        public void onNext(Versioned<Counter> item) {
            subscription.join().cancel();
        }

        @Override
        public void onError(Throwable thrown) {}

        @Override
        public void onComplete() {}
    }
}
