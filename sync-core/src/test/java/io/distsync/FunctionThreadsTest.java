package io.distsync;

import static io.distsync.Nodes.join;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.error.ServiceClosedException;
import io.distsync.internal.context.Dispatcher;
import io.distsync.time.Scheduler;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the threads on which a service runs the functions of queued asynchronous calls. */
@Timeout(60)
class FunctionThreadsTest {

    private static final InheritableThreadLocal<String> TENANT = new InheritableThreadLocal<>();
    private static final Topic<Integer> TOPIC = Topic.of("count", Integer.class).withInitial(() -> 0);
    private static final Topic<Integer> OTHER = TOPIC.withName("other");

    @SyncTopic(value = "pure", functionsOnAnyThread = true)
    record Pure(int value) {}

    private final SyncBackend store = LocalSyncBackend.create();
    private final Gate gate = new Gate();

    @AfterEach
    void close() {
        gate.open();
        TENANT.remove();
        store.close();
    }

    @Test
    @DisplayName(
            "S48: listeners inherit a value of the main thread, even if a function without it has caused their call")
    void listenersStillInherit() {
        TENANT.set("main");
        Queue<String> heard = new ConcurrentLinkedQueue<>();
        try (SyncService service = SyncService.using(store)) {
            List.of(TOPIC, OTHER)
                    .forEach(topic ->
                            service.sync(topic).onChange(change -> heard.add(topic.name() + " " + TENANT.get())));
            CompletableFuture<?> queued = queue(service, count -> {
                heard.add("function " + TENANT.get());
                service.send(OTHER, 1);
                return count + 1;
            });

            join(queued);

            eventually()
                    .untilAsserted(() ->
                            assertThat(heard).containsExactlyInAnyOrder("function null", "other main", "count main"));
        }
    }

    @Test
    void isolatedThreadStartsNoThreadForListeners() {
        TENANT.set("main");
        CompletableFuture<String> seen = new CompletableFuture<>();
        try (Scheduler timer = Scheduler.threaded("timer")) {
            timer.schedule(() -> {}, Duration.ZERO);
            Dispatcher dispatcher = new Dispatcher("dispatcher-", timer);

            dispatcher.execute(() -> dispatcher.callIsolated(() -> {
                dispatcher.execute(() -> seen.complete(TENANT.get()));
                return join(seen);
            }));

            assertThat(join(seen)).isEqualTo("main");
            dispatcher.close(BOUND);
        }
    }

    @Test
    void functionHasTheClassLoaderOfTheService() throws Exception {
        ClassLoader original = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader application = new URLClassLoader(new URL[0], original)) {
            Thread.currentThread().setContextClassLoader(application);
            try (SyncService service = SyncService.using(store)) {
                Thread.currentThread().setContextClassLoader(original);
                CompletableFuture<ClassLoader> seen = new CompletableFuture<>();

                join(queue(
                        service, count -> seen.complete(Thread.currentThread().getContextClassLoader()) ? 1 : 0));

                assertThat(seen).isCompletedWithValue(application);
            }
        }
    }

    @Test
    void closeInterruptsAFunctionThatOutlastsTheGrace() {
        SyncService service =
                SyncService.builder(store).shutdownGrace(Duration.ofMillis(1)).build();
        CompletableFuture<Thread> running = new CompletableFuture<>();
        CompletableFuture<?> queued = queue(service, count -> {
            running.complete(Thread.currentThread());
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return count + 1;
        });
        Thread thread = join(running);

        service.close();

        assertThat(queued).failsWithin(BOUND).withThrowableThat().withCauseInstanceOf(ServiceClosedException.class);
        eventually().until(() -> !thread.isAlive());
    }

    @Test
    void annotationSetsTheOptionForAnyThread() {
        Topic<Pure> topic = Topic.of(Pure.class);

        assertThat(topic.withName("copy").withConflation().withKeysOnlyLog().functionsOnAnyThread())
                .isTrue();
        assertThat(TOPIC.functionsOnAnyThread()).isFalse();
    }

    /** Starts an update that cannot run inside its call. */
    private CompletableFuture<?> queue(SyncService service, UnaryOperator<Integer> function) {
        Together.start(
                "occupant",
                () -> service.optimisticUpdate(TOPIC, count -> {
                    gate.pass();
                    return count;
                }));
        gate.awaitArrival();
        CompletableFuture<?> queued = service.optimisticUpdateAsync(TOPIC, function);
        gate.open();
        return queued;
    }
}
