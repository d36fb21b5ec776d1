package io.distsync;

import static io.distsync.Nodes.join;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Page;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.Turns;
import io.distsync.backend.Turns.Place;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.error.DeadlineExceededException;
import io.distsync.error.RejectedException;
import io.distsync.error.ServiceClosedException;
import io.distsync.internal.backend.SimulatedConnection;
import io.distsync.time.VirtualTime;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The clock of the store stands still here, so a forgotten place or a cycle of turns blocks a test. */
@Timeout(120)
class TurnsTest {

    private static final Topic<Counter> TOPIC =
            Topic.of("contended", Counter.class).withInitial(() -> Counter.ZERO);
    private static final Turns.Place RIVAL = new Turns.Place(TOPIC.name(), new RequestId(1, 1), List.of("hot"));

    private final VirtualTime time = new VirtualTime();
    private final LocalSyncBackend store = LocalSyncBackend.builder().time(time).build();
    private final Turns turns = store.turns().orElseThrow();
    private final Set<Turns.Place> places = ConcurrentHashMap.newKeySet();
    private final AtomicInteger commits = new AtomicInteger();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private volatile Function<Turns.Place, CompletionStage<Optional<Page>>> requests = turns::request;

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
        store.close();
    }

    @Test
    @DisplayName("S40: an update without contention is one commit and takes no place")
    void noContention() {
        SyncService node = open();

        for (int i = 0; i < 10; i++) {
            node.optimisticUpdate(TOPIC, state -> state.plus(1));
        }

        assertThat(commits).hasValue(10);
        assertThat(places).isEmpty();
    }

    @Test
    @DisplayName("S40: other keys proceed while blocking calls wait, and these share one place and one commit")
    void otherKeysProceed() {
        SyncService node = open();
        join(turns.request(RIVAL));
        List<Together.Running<?>> waiting = List.of(startUpdate(node), startUpdate(node), startUpdate(node));
        eventually()
                .untilAsserted(() ->
                        assertThat(waiting).allMatch(call -> call.thread().getState() == Thread.State.TIMED_WAITING));

        node.map(TOPIC).update("cold", state -> state.plus(1));

        assertThat(node.map(TOPIC).get("hot")).isEmpty();
        turns.leave(RIVAL);
        waiting.forEach(Together.Running::result);
        assertThat(node.map(TOPIC).get("hot").orElseThrow().value()).isEqualTo(Counter.of(3));
        assertThat(places).hasSize(1);
        assertThat(commits).hasValue(2);
    }

    @Test
    @DisplayName("S33: a write without a function does not overtake one of its thread that waits for its turn")
    void asynchronousCallsKeepTheirOrder() {
        SyncMap<Counter> map = open().map(TOPIC);
        join(turns.request(RIVAL));

        var hot = map.putAsync("hot", Counter.ZERO);
        var cold = map.putAsync("cold", Counter.ZERO);

        assertThat(commits).hasValue(0);
        turns.leave(RIVAL);
        assertThat(join(hot).version()).isLessThan(join(cold).version());
    }

    @Test
    @DisplayName("S38: a timeout in the queue is not applied, names contention and frees the place")
    void timeoutNamesContention() {
        SyncService node = open(builder -> builder.timeout(Duration.ofMillis(50)));
        join(turns.request(RIVAL));

        assertThat(startUpdate(node).failure())
                .isInstanceOf(DeadlineExceededException.class)
                .hasMessageContaining("because of contention");
        assertThat(Nodes.failureOf(() -> node.map(TOPIC).removeAsync("hot")))
                .isInstanceOf(DeadlineExceededException.class)
                .hasMessageContaining("because of contention");

        turns.leave(RIVAL);
        awaitNoPlace();
        assertThat(commits).hasValue(0);
    }

    @Test
    @DisplayName("S39: the places of several dead nodes expire together")
    void deadNodes() {
        for (int dead = 0; dead < 10; dead++) {
            var unused = turns.request(new Turns.Place(TOPIC.name(), new RequestId(dead, 1), RIVAL.keys()));
        }
        var update = open().map(TOPIC).updateAsync("hot", state -> state.plus(1));
        assertThat(commits).hasValue(0);

        time.advance(Duration.ofSeconds(1).minus(Turns.MAX_WAIT));

        assertThat(join(update).value()).isEqualTo(Counter.of(1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void writeProceedsIfItsRequestFailsOrGetsNoReply(boolean fails) {
        join(turns.request(RIVAL));
        requests = place ->
                fails ? CompletableFuture.failedFuture(new RejectedException("no")) : new CompletableFuture<>();

        assertThat(open().map(TOPIC).update("hot", state -> state.plus(1)).value())
                .isEqualTo(Counter.of(1));
    }

    @Test
    void closingFailsAWaitingWriteAndFreesItsPlace() {
        SyncService node = open(builder -> builder.shutdownGrace(Duration.ZERO));
        join(turns.request(RIVAL));
        Together.Running<?> waiting = startUpdate(node);
        eventually().untilAsserted(() -> assertThat(places).hasSize(1));

        node.close();

        assertThat(waiting.failure()).isInstanceOf(ServiceClosedException.class);
        turns.leave(RIVAL);
        awaitNoPlace();
    }

    @Test
    void closingWaitsForAWriteThatWaitsForItsTurn() {
        SyncService node = open();
        join(turns.request(RIVAL));
        Together.Running<Versioned<Counter>> waiting = startUpdate(node);
        eventually().untilAsserted(() -> assertThat(places).hasSize(1));
        Together.Running<?> closing = Together.start("closing", Executors.callable(node::close));
        eventually().untilAsserted(() -> assertThat(closing.thread().getState()).isEqualTo(Thread.State.TIMED_WAITING));

        turns.leave(RIVAL);

        assertThat(waiting.result().value()).isEqualTo(Counter.of(1));
        closing.result();
    }

    @Test
    @DisplayName("S64, S5: a function that runs in a turn does not wait for the turn of another topic")
    void nestedUpdateTakesNoTurn() {
        SyncService node = open();
        Topic<Counter> outer = TOPIC.withName("outer");
        Turns.Place before = new Turns.Place(outer.name(), new RequestId(2, 1), List.of(""));
        join(turns.request(RIVAL));
        join(turns.request(before));
        var update = node.optimisticUpdateAsync(
                outer,
                state -> node.map(TOPIC).update("hot", hot -> hot.plus(1)).value());

        turns.leave(before);

        assertThat(join(update).value()).isEqualTo(Counter.of(1));
    }

    @Test
    @DisplayName("S63: a commit in a turn does not wait for a slow function behind it")
    void slowFollowerDoesNotHoldTheTurn() {
        SyncMap<Counter> map = open().map(TOPIC);
        join(turns.request(RIVAL));
        Gate gate = new Gate();
        var quick = map.updateAsync("hot", state -> state.plus(1));
        var slow = map.updateAsync("hot", state -> {
            gate.pass();
            return state.plus(1);
        });

        turns.leave(RIVAL);

        assertThat(join(quick).value()).isEqualTo(Counter.of(1));
        awaitNoPlace();
        gate.open();
        assertThat(join(slow).value()).isEqualTo(Counter.of(2));
    }

    @Test
    @DisplayName("S38, S50: a write whose turn has started does not wait for the asynchronous function of another key")
    void turnDoesNotWaitForABacklog() {
        SyncService node = open();
        join(turns.request(RIVAL));
        Together.Running<Versioned<Counter>> waiting = startUpdate(node);
        eventually().untilAsserted(() -> assertThat(places).hasSize(1));
        Gate gate = new Gate();
        var slow = node.map(TOPIC).updateAsync("slow", state -> {
            gate.pass();
            return state;
        });
        gate.awaitArrival();

        turns.leave(RIVAL);

        assertThat(waiting.result().value()).isEqualTo(Counter.of(1));
        gate.open();
        join(slow);
    }

    @Test
    @DisplayName("S63: nodes in a loop use a turn for several commits, and free it when they stop")
    void loopsKeepTheirTurn() {
        List<SyncService> nodes = Stream.generate(() -> open(builder -> builder.time(time)))
                .limit(4)
                .toList();

        Together.run(nodes.size(), node -> {
            for (int i = 0; i < 200; i++) {
                nodes.get(node).optimisticUpdate(TOPIC, state -> state.plus(1));
            }
        });

        assertThat(nodes.get(0).fetchLatest(TOPIC).orElseThrow().value()).isEqualTo(Counter.of(800));
        assertThat(places).hasSizeBetween(1, 400);
        awaitNoPlace();
    }

    @Test
    @DisplayName(
            "S38: an update succeeds although other keys push its version out of the log during each run of its function")
    void slowUpdateBesideABusyKey() {
        SyncMap<Counter> quiet = open().map(TOPIC);
        SyncMap<Counter> busy = open().map(TOPIC);
        AtomicInteger runs = new AtomicInteger();
        quiet.put("cold", Counter.ZERO);

        Versioned<Counter> updated = quiet.update("cold", state -> {
            if (runs.incrementAndGet() < 3) {
                Stream.generate(() -> busy.putAsync("hot", Counter.ZERO))
                        .limit(3_000)
                        .toList()
                        .forEach(Nodes::join);
            }
            return state.plus(1);
        });

        assertThat(updated.value()).isEqualTo(Counter.of(1));
        assertThat(runs).hasValue(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 40})
    @DisplayName("S33: blocking and asynchronous writes of contending nodes apply once each, in the order of each key")
    void mixedWrites(int keys) {
        List<SyncService> nodes = Stream.generate(this::open).limit(5).toList();
        Together.run(20, thread -> {
            Random random = new Random(thread);
            SyncMap<Counter> map = nodes.get(thread % nodes.size()).map(TOPIC);
            Map<String, List<CompletableFuture<Version>>> versions = new HashMap<>();
            for (int i = 0; i < 150; i++) {
                String key = "key" + random.nextInt(keys);
                versions.computeIfAbsent(key, absent -> new ArrayList<>())
                        .add(
                                random.nextInt(20) < thread
                                        ? map.updateAsync(key, state -> state.plus(1))
                                                .thenApply(Versioned::version)
                                        : CompletableFuture.completedFuture(map.update(key, state -> state.plus(1))
                                                .version()));
            }
            versions.values()
                    .forEach(ofKey -> assertThat(ofKey).map(Nodes::join).isSorted());
        });

        assertThat(open().map(TOPIC).read(Selection.first("", keys)).entries().stream()
                        .mapToLong(entry -> entry.versioned().value().value())
                        .sum())
                .isEqualTo(3_000);
        assertThat(places).isNotEmpty();
        awaitNoPlace();
    }

    private void awaitNoPlace() {
        eventually()
                .untilAsserted(() -> assertThat(places)
                        .flatMap(Turns.Place::keys)
                        .noneMatch(key -> turns.isContended(TOPIC.name(), key)));
    }

    private static Together.Running<Versioned<Counter>> startUpdate(SyncService node) {
        return Together.start("update", () -> node.map(TOPIC).update("hot", state -> state.plus(1)));
    }

    private SyncService open() {
        return open(builder -> builder);
    }

    private SyncService open(UnaryOperator<SyncService.Builder> settings) {
        SyncBackend connection = new SimulatedConnection(new CountingBackend(), Duration.ofNanos(200_000));
        SyncService node = settings.apply(SyncService.builder(connection).timeout(Nodes.CALL_TIMEOUT))
                .build();
        opened.addAll(List.of(node, connection));
        return node;
    }

    private final class CountingBackend extends ForwardingSyncBackend implements Turns {

        CountingBackend() {
            super(store);
        }

        @Override
        public CompletionStage<CommitResult> commit(Commit commit) {
            commits.incrementAndGet();
            return super.commit(commit);
        }

        @Override
        public Optional<Turns> turns() {
            return Optional.of(this);
        }

        @Override
        public boolean isContended(String topic, String key) {
            return turns.isContended(topic, key);
        }

        @Override
        public CompletionStage<Optional<Page>> request(Place place) {
            places.add(place);
            return requests.apply(place);
        }

        @Override
        public void leave(Place place) {
            turns.leave(place);
        }
    }
}
