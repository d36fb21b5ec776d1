package io.distsync.internal.service;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.Counter;
import io.distsync.DistributedSync;
import io.distsync.SyncMetrics;
import io.distsync.SyncService;
import io.distsync.SyncStatus;
import io.distsync.SyncTracing;
import io.distsync.Topic;
import io.distsync.backend.Scope;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.codec.Codec;
import io.distsync.internal.collection.NamedObjects;
import io.distsync.internal.context.ServiceContext;
import io.distsync.lock.SyncLocks;
import io.distsync.time.TimeSource;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that a service drops unused topics with an idle expiry and retains all other topics. */
class TopicRuntimesTest {

    private static final Topic<Counter> ROOM =
            Topic.of("room", Counter.class).withInitial(() -> Counter.of(0)).withIdleExpiry(Duration.ofHours(1));

    private static final Topic<Long> SEATS = Topic.of("room", Long.class).withInitial(() -> 100L);

    private final SyncService service = SyncService.local();

    @AfterEach
    void close() {
        service.close();
    }

    private List<String> topics() {
        return service.status().topics().stream()
                .map(SyncStatus.TopicStatus::name)
                .toList();
    }

    private void awaitAtMostTopics(int count) {
        eventually().untilAsserted(() -> {
            System.gc();
            assertThat(topics()).hasSizeLessThanOrEqualTo(count);
        });
    }

    @Test
    void topicsOfReleasedLocksAreDropped() {
        try (SyncLocks locks = SyncLocks.using(service)) {
            for (int i = 0; i < 2_000; i++) {
                locks.withLock("order:" + i, Duration.ofSeconds(5), grant -> "shipped");
            }
            awaitAtMostTopics(0);
            String again = locks.withLock("order:7", Duration.ofSeconds(5), grant -> "again");
            assertThat(again).isEqualTo("again");
        }
    }

    @Test
    void namesOfCollectedRuntimesAreRemoved() {
        NamedObjects<String, TopicRuntime<?>> runtimes = TopicRuntimes.create(topic -> false);
        ServiceContext context = ServiceContext.create(
                "names",
                LocalSyncBackend.create(),
                Codec.json(),
                SyncMetrics.NONE,
                SyncTracing.NONE,
                TimeSource.system(),
                new ServiceContext.Settings(
                        Duration.ofSeconds(5),
                        Duration.ZERO,
                        1,
                        256,
                        TopicOptions.defaults().retention()));
        for (int i = 0; i < 100; i++) {
            Topic<Counter> room = ROOM.withName("room:" + i);
            assertThat(runtimes.get(
                            room.name(), () -> new TopicRuntime<>(room, room.name(), () -> Counter.ZERO, context)))
                    .isNotNull();
        }
        eventually().untilAsserted(() -> {
            System.gc();
            assertThat(runtimes.size()).isZero();
        });
        context.close(0);
    }

    @Test
    void topicWithoutIdleExpiryIsRetained() {
        service.send(ROOM.withName("room:1"), Counter.of(1));
        service.send(Topic.of("kept", Counter.class), Counter.of(1));
        awaitAtMostTopics(1);
        assertThat(topics()).containsExactly("kept");
    }

    @Test
    void topicWithAListenerIsRetained() throws Exception {
        CountDownLatch stateDelivered = new CountDownLatch(1);
        CountDownLatch mapDelivered = new CountDownLatch(1);
        listen(stateDelivered, mapDelivered);
        service.send(ROOM.withName("room:other"), Counter.of(1));
        awaitAtMostTopics(2);
        assertThat(topics()).containsExactlyInAnyOrder("room:1", "room:2");

        service.send(ROOM.withName("room:1"), Counter.of(7));
        service.send(ROOM.withName("room:2"), Counter.of(7));
        assertThat(stateDelivered.await(BOUND.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(mapDelivered.await(BOUND.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    /** Registers two listeners without keeping a reference to their handle or map. */
    private void listen(CountDownLatch stateDelivered, CountDownLatch mapDelivered) {
        DistributedSync<Counter> handle = service.sync(ROOM.withName("room:1"));
        var unused = handle.onChange(state -> {
            if (state.value().equals(Counter.of(7))) {
                stateDelivered.countDown();
            }
        });
        var unusedToo = service.map(ROOM.withName("room:2"))
                .follow(Scope.entries(), Version.ABSENT, changes -> mapDelivered.countDown());
    }

    @Test
    void initialValueOutlivesAnyNumberOfOtherTopics() {
        try (SyncService service = SyncService.local()) {
            IntStream.range(0, 2_100).forEach(i -> service.map(Topic.of("other" + i, Long.class)));
            service.map(Topic.of("late", Long.class).withInitial(() -> 100L));
            eventually().until(() -> {
                System.gc();
                return service.findTopic("other2099").isEmpty();
            });

            assertThat(service.optimisticUpdate(Topic.of("late", Long.class), n -> n + 1)
                            .value())
                    .isEqualTo(101);
        }
    }

    @Test
    void derivedTopicsAreBoundedAndADeclaredOneKeepsItsInitialValue() {
        IntStream.range(0, 5_000).forEach(i -> service.fetchLatest(SEATS.withName("room:" + i)));
        assertThat(service.fetchLatest(SEATS)).isEmpty();

        awaitAtMostTopics(2_000);

        assertThat(service.optimisticUpdate(Topic.of("room", Long.class), n -> n + 1)
                        .value())
                .isEqualTo(101);
    }
}
