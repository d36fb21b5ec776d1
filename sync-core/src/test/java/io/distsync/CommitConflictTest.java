package io.distsync;

import static io.distsync.Nodes.failureOf;
import static io.distsync.Nodes.join;
import static io.distsync.Nodes.withoutWaitingForTheLoad;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.ScriptedBackend.Fault;
import io.distsync.ScriptedBackend.Held;
import io.distsync.error.ConflictException;
import io.distsync.error.NotAppliedException;
import io.distsync.internal.context.FirstLoad;
import io.distsync.version.Version;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the service when its cached state or its view lags behind the store. */
class CommitConflictTest extends ScriptedStoreTestBase {

    @Test
    @DisplayName("S12: an exhausted conflict budget yields a ConflictException with the latest version")
    void conflictStorm() {
        SyncService node = nodes.open(builder -> builder.maxConflicts(5));
        Topic<Counter> topic = nodes.counters();
        AtomicInteger rivals = new AtomicInteger();
        connection()
                .always(Fault.after(
                        () -> nodes.rival(topic, Counter.of(100 + rivals.incrementAndGet())), Fault.pass()));
        Throwable failure = failureOf(() -> node.optimisticUpdateAsync(topic, state -> state.plus(1)));
        assertThat(failure).isInstanceOf(ConflictException.class);
        assertThat(((ConflictException) failure).current()).isEqualTo(nodes.head(topic));
        assertThat(rivals).hasValue(5);
    }

    @Test
    @DisplayName("S12: a conflict after a back-off is retried immediately, while the returned state is fresh")
    void conflictAfterBackoffIsRetriedImmediately() {
        SyncService node = nodes.open();
        Topic<Counter> topic = nodes.counters();
        nodes.rival(topic, Counter.of(1));
        AtomicInteger attempts = new AtomicInteger();
        AtomicLong before = new AtomicLong();
        connection()
                .always(Fault.after(
                        () -> {
                            boolean isPaused =
                                    System.nanoTime() - before.get() > 900_000; // the shortest back-off is 1 ms
                            if (attempts.incrementAndGet() <= 4 || isPaused) {
                                nodes.rival(topic, Counter.of(100)); // other nodes write continuously
                            }
                            before.set(System.nanoTime());
                        },
                        Fault.pass()));

        assertThat(node.optimisticUpdateAsync(topic, state -> state.plus(1)))
                .succeedsWithin(BOUND)
                .extracting(Versioned::value)
                .isEqualTo(Counter.of(101));
    }

    @Test
    @DisplayName("S12: a conflict returns the current state, so the retry needs no read")
    void conflictReturnsTheState() {
        SyncService node = nodes.open();
        Topic<Counter> topic = nodes.counters();
        node.send(topic, Counter.of(1));
        connection().next(Fault.after(() -> nodes.rival(topic, Counter.of(100)), Fault.pass()));
        assertThat(node.optimisticUpdate(topic, state -> state.plus(1)).value()).isEqualTo(Counter.of(101));
        assertThat(connection().reads()).isZero();
    }

    @Test
    @DisplayName("S12, S25: after a conflict, each update of the batch runs once more, in order")
    void conflictOfCombinedUpdates() {
        SyncService node = nodes.open();
        Topic<Counter> topic = nodes.counters();
        node.send(topic, Counter.ZERO);
        Held held = new Held();
        connection().next(held);
        CompletableFuture<?> first = node.sendAsync(topic, Counter.of(0));
        held.awaitArrival();
        List<CompletableFuture<Versioned<Counter>>> updates = IntStream.range(0, 20)
                .mapToObj(i ->
                        node.optimisticUpdateAsync(topic, state -> state.plus(1).noting(i + ",")))
                .toList();
        connection().next(Fault.after(() -> nodes.rival(topic, Counter.of(1_000)), Fault.pass()));
        held.release();
        join(first);
        String notes = IntStream.range(0, 20).mapToObj(i -> i + ",").reduce("", String::concat);
        assertThat(join(updates.get(19)).value()).isEqualTo(new Counter(1_020, notes));
        for (int i = 0; i < 20; i++) {
            assertThat(join(updates.get(i)).value().value()).isEqualTo(1_001 + i);
        }
        assertThat(nodes.log(topic)).hasSize(23);
    }

    @ParameterizedTest
    @EnumSource(Write.class)
    @DisplayName("S26: a no-op whose confirmation was lost is confirmed again")
    void confirmationLost(Write rival) {
        SyncService node = nodes.open();
        SyncService other = nodes.open();
        Topic<Counter> topic = nodes.counters();
        node.send(topic, Counter.of(10));
        AtomicInteger runs = new AtomicInteger();
        Function<Counter, Counter> check = state -> {
            if (runs.incrementAndGet() > 20) {
                throw new IllegalStateException("too many runs");
            }
            return state;
        };
        connections.get(1).next(Fault.after(() -> join(rival.start(other, topic)), Fault.replyLost()));
        Versioned<Counter> result = node.optimisticUpdate(topic, check::apply);
        assertThat(result.version())
                .isEqualTo(other.fetchLatest(topic).map(Versioned::version).orElse(result.version()));
        assertThat(result.present()).isEqualTo(rival != Write.DELETE);
        assertThat(runs).hasValue(2);
    }

    @Test
    @DisplayName("S26: an exception that a function threw on a stale view does not reach the caller")
    void exceptionOnALaggingView() {
        SyncService node = nodes.open();
        Topic<Counter> topic = nodes.counters();
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            node.send(topic, Counter.of(1));
            connection().holdFeeds();
            nodes.rival(topic, Counter.of(5));
            assertThat(handle.get()).isEqualTo(Counter.of(1));
            Versioned<Counter> result = node.optimisticUpdate(topic, state -> {
                if (state.value() == 1) {
                    throw new IllegalStateException("stale");
                }
                return state.plus(1);
            });
            assertThat(result.value()).isEqualTo(Counter.of(6));
            CasResult<Counter> compared =
                    node.compareAndSet(topic, handle.versioned().version(), Counter.of(7));
            assertThat(compared.isCommitted()).isTrue();
            connection().releaseFeeds();
        }
    }

    @Test
    @DisplayName("S26: the store decides a compare-and-set, not the node's cache")
    void compareOnALaggingView() {
        SyncService node = nodes.open();
        Topic<Counter> topic = nodes.counters();
        node.send(topic, Counter.of(1));
        Version second = nodes.rival(topic, Counter.of(2));
        CasResult<Counter> result = node.compareAndSet(topic, second, Counter.of(3));
        assertThat(result.isCommitted())
                .as("committed with a current version that the node had not seen")
                .isTrue();
        Version fourth = nodes.rival(topic, Counter.of(4));
        CasResult<Counter> stale = node.compareAndSet(topic, result.current().version(), Counter.of(5));
        assertThat(stale.isCommitted())
                .as("committed with a stale cached version")
                .isFalse();
        assertThat(stale.current()).isEqualTo(new Versioned<>(Counter.of(4), fourth, true));
    }

    @Test
    @DisplayName("API: a handle opened after a write does not take that write for the newest state")
    void handleOpenedWhileTheFeedLags() {
        SyncService node = nodes.open();
        Topic<Counter> topic = nodes.counters();
        Versioned<Counter> written = node.send(topic, Counter.of(1));
        connection().holdFeeds();
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            withoutWaitingForTheLoad(
                    () -> assertThatThrownBy(handle::versioned).isInstanceOf(NotAppliedException.class));
            connection().releaseFeeds();
            Nodes.awaitCurrent(handle);
            assertThat(handle.versioned()).isEqualTo(written);
        }
    }

    @Test
    @DisplayName("API: an older snapshot does not revert a node's own write")
    void olderSnapshotDoesNotRevertAWrite() {
        SyncService node = nodes.open();
        Topic<Counter> topic = nodes.counters();
        nodes.rival(topic, "old", Counter.of(1));
        connection().holdFeeds();
        try (SyncMap<Counter> map = node.map(topic);
                MapReplica<Counter> replica = map.replica();
                DistributedSync<Counter> handle = node.sync(topic)) {
            map.put("new", Counter.of(2));
            node.send(topic, Counter.of(3));
            map.remove("old");
            for (int i = 0; i < 10; i++) {
                String after = "after " + i + " deliveries";
                if (FirstLoad.of(replica).isLoaded()) {
                    assertThat(replica.entries()).as(after).containsOnlyKeys("", "new");
                    assertThat(handle.get()).isEqualTo(Counter.of(3));
                }
                connection().releaseOne();
            }
            assertThat(FirstLoad.of(replica).isLoaded()).isTrue();
            connection().releaseFeeds();
            eventually().untilAsserted(() -> assertThat(replica.version()).isEqualTo(nodes.head(topic)));
            assertThat(replica.entries()).containsOnlyKeys("", "new");
        }
    }
}
