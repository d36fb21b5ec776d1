package io.distsync.internal.context;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.BackendInfo;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.error.ServiceClosedException;
import io.distsync.internal.deployment.NodeState;
import io.distsync.internal.service.RecipeMap;
import io.distsync.time.TimeSource;
import io.distsync.time.VirtualTime;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.scheduler.NonBlocking;

@Timeout(60)
class FirstLoadTest {

    private static final Duration CALL_TIMEOUT = Duration.ofHours(1);

    private volatile BackendInfo info = BackendInfo.of("test");
    private final SyncBackend backend = new ForwardingSyncBackend(LocalSyncBackend.create()) {
        @Override
        public BackendInfo info() {
            return info;
        }
    };
    private final VirtualTime time = new VirtualTime();
    private final SyncService service =
            SyncService.builder(backend).time(time).timeout(CALL_TIMEOUT).build();
    private final FirstLoad load = open(service);

    @AfterEach
    void close() {
        load.close();
        service.close();
        backend.close();
    }

    @Test
    void everyReaderWaitsForTheLoad() {
        var reads = CompletableFuture.allOf(waitingRead("main"), waitingRead("distsync-redis-dispatch-1"));
        CompletableFuture<String> opened = load.whenLoaded("view");
        assertThat(opened).isNotDone();

        load.loaded();

        assertThat(reads).succeedsWithin(BOUND);
        assertThat(opened).succeedsWithin(BOUND).isEqualTo("view");
    }

    @Test
    void theFirstTimeoutEndsAllWaitsButNotTheFuture() {
        CompletableFuture<String> opened = load.whenLoaded("view");
        var first = waitingRead("first");
        time.advance(CALL_TIMEOUT.dividedBy(2));
        var second = waitingRead("second");
        time.advance(CALL_TIMEOUT.dividedBy(2));

        assertFails(first, "sync.timeout");
        assertFails(second, "sync.timeout");
        assertFails(load::await, "sync.timeout");
        assertThat(opened).isNotDone();
        load.loaded();
        assertThat(opened).succeedsWithin(BOUND);
    }

    @Test
    void aReadWaitsForAtMostTwelveTimeoutsWhileOtherLoadsAdvance() {
        AtomicLong hours = new AtomicLong();
        TimeSource racing = new TimeSource() {
            @Override
            public long nanos() {
                NodeState.of(backend).memoryBudget().countDelayedRead();
                return Duration.ofHours(hours.get()).toNanos();
            }

            @Override
            public long epochMillis() {
                return 0;
            }
        };
        SyncBackend polled = new ForwardingSyncBackend(backend) {
            @Override
            public BackendInfo info() {
                hours.incrementAndGet();
                return info;
            }
        };
        try (SyncService busy =
                SyncService.builder(polled).time(racing).timeout(CALL_TIMEOUT).build()) {
            FirstLoad queued = open(busy);
            long before = hours.get();
            assertFails(queued::await, "sync.timeout");
            assertThat(hours.get() - before)
                    .as("one poll for each timeout, and one for the message")
                    .isEqualTo(13);
        }
    }

    @Test
    void theTimeoutHoldsWhileTheClockOfTheServiceStandsStill() {
        try (SyncService hasty = SyncService.builder(backend)
                .time(time)
                .timeout(Duration.ofMillis(1))
                .build()) {
            assertFails(open(hasty)::await, "sync.timeout");
        }
    }

    @Test
    void aReadWaitsWhileTheNodeConnectsAndFailsWithTheConnection() {
        info = new BackendInfo("test", true, 1, Instant.EPOCH, Map.of(BackendInfo.MAY_RESPOND, "true"));
        var read = waitingRead("main");

        info = new BackendInfo("test", true, 1, Instant.EPOCH, Map.of());

        assertFails(read, "unreachable");
        assertFails(open(service)::await, "unreachable");
    }

    @Test
    @DisplayName("F73: a first read waits through a brief outage")
    void aReadWaitsThroughABriefOutage() {
        SyncBackend returning = new ForwardingSyncBackend(backend) {
            @Override
            public BackendInfo info() {
                time.advance(Duration.ofSeconds(1));
                return info;
            }
        };
        try (SyncService node =
                SyncService.builder(returning).time(time).timeout(CALL_TIMEOUT).build()) {
            FirstLoad view = open(node);
            info = new BackendInfo("test", true, 1, time.instant(), Map.of());
            time.schedule(view::loaded, Duration.ofSeconds(2));

            view.await();

            assertThat(view.isLoaded()).isTrue();
        }
    }

    @Test
    void anOutageOfMoreThanThreeSecondsDelaysNoRead() {
        info = new BackendInfo("test", true, 1, time.instant().minusMillis(3_001), Map.of());
        Thread.currentThread().interrupt(); // A wait would report the interrupt.

        assertFails(load::await, "unreachable");

        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void severalViewsShareOneTimeout() {
        var read = waiting("main", () -> FirstLoad.awaitAll(List.of(load, open(service))));

        time.advance(CALL_TIMEOUT);

        assertFails(read, "sync.timeout");
    }

    @Test
    void aViewThatIsNotLoadingFailsAndKeepsItsWait() {
        assertFails(() -> load.awaitWhile(() -> false), "not started");

        assertThat(waitingRead("main")).isNotDone();
    }

    static Stream<Executor> eventLoops() {
        final class ReactorThread extends Thread implements NonBlocking {
            ReactorThread(Runnable task) {
                super(task);
            }
        }
        return Stream.of(
                task -> new FastThreadLocalThread(task).start(),
                task -> new ReactorThread(task).start(),
                task -> new Thread(task, "distsync-raft").start(),
                task -> new Thread(task, "distsync-jdbc-3").start(),
                task -> new Thread(task, "distsync-sync-timer").start());
    }

    @ParameterizedTest
    @MethodSource("eventLoops")
    void anEventLoopDoesNotWaitButOtherThreadsStillDo(Executor loop) {
        assertFails(CompletableFuture.runAsync(load::await, loop), "replicaAsync");

        assertThat(waitingRead("main")).isNotDone();
    }

    @Test
    void anInterruptEndsOnlyItsOwnWait() {
        Thread.currentThread().interrupt();
        assertFails(load::await, "interrupted");

        assertThat(Thread.interrupted()).isTrue();
        assertThat(waitingRead("main")).isNotDone();
    }

    @Test
    void closingReleasesReadersAndFailsTheFuture() {
        var read = waitingRead("main");
        CompletableFuture<String> opened = load.whenLoaded("view");

        load.close();

        assertFails(read, "closed");
        assertThat(opened).failsWithin(BOUND).withThrowableThat().withCauseInstanceOf(ServiceClosedException.class);
    }

    private static FirstLoad open(SyncService service) {
        return new FirstLoad(
                RecipeMap.of(service.map(Topic.of("flags", String.class))).context(), "topic", "flags");
    }

    private CompletableFuture<Void> waitingRead(String threadName) {
        return waiting(threadName, load::await);
    }

    private static CompletableFuture<Void> waiting(String threadName, Runnable read) {
        return CompletableFuture.runAsync(read, task -> {
            Thread thread = new Thread(task, threadName);
            thread.start();
            eventually().until(() -> thread.getState() == Thread.State.TIMED_WAITING);
        });
    }

    private static void assertFails(Runnable read, String reason) {
        assertThatThrownBy(read::run)
                .isInstanceOf(NotLoadedException.class)
                .hasMessageContainingAll("topic 'flags'", reason);
    }

    private static void assertFails(CompletableFuture<?> read, String reason) {
        assertThat(read).failsWithin(BOUND).withThrowableThat().withMessageContaining(reason);
    }
}
