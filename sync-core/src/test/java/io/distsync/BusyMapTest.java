package io.distsync;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distsync.backend.BackendInfo;
import io.distsync.backend.Change;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.FeedState;
import io.distsync.backend.History;
import io.distsync.backend.Lease;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.backend.support.AbstractSyncBackend;
import io.distsync.backend.support.Follower;
import io.distsync.error.RejectedException;
import io.distsync.internal.context.FirstLoad;
import io.distsync.internal.context.LoadProgress;
import io.distsync.internal.deployment.NodeState;
import io.distsync.time.VirtualTime;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Counts what a node reads from a map that changes between any two pages of a load, by more than its log holds. */
class BusyMapTest {

    private static final int ENTRIES = 6_000;
    private static final int COMMITS_PER_PAGE = 300;
    private static final int MAX_BUSY_PAGES = 60;
    private static final Topic<String> TOPIC = Topic.of("busy", String.class).withRetention(Retention.changes(256));

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final SyncService writingNode = SyncService.builder(store).build();
    private final SyncMap<String> writer = writingNode.map(TOPIC);
    private final CountingBackend backend = new CountingBackend();
    private final SyncService node = SyncService.builder(backend).build();
    private final SyncMap<String> map = node.map(TOPIC);
    private final Queue<Version> written = new ConcurrentLinkedQueue<>();
    private volatile boolean busy;

    @BeforeEach
    void fill() {
        IntStream.range(0, ENTRIES).forEach(i -> writer.put("key" + i, "first"));
    }

    @AfterEach
    void close() {
        node.close();
        backend.close();
        writingNode.close();
        store.close();
    }

    private void makeTraffic() {
        for (int i = 0; i < COMMITS_PER_PAGE; i++) {
            String key = "key" + written.size() * 7 % ENTRIES;
            if (i % 5 != 0 || !writer.remove(key)) {
                writer.put(key, "later");
            }
            written.add(writer.read(Selection.none()).head());
        }
    }

    @Test
    @DisplayName("F33: a listener receives each change during its load once, in order, and after one pass")
    void listenerReceivesEachChangeDuringItsLoad() {
        busy = true;
        backend.holdsStart = true;
        Copy copy = new Copy();

        map.follow(Scope.entries(), Version.ABSENT, copy::apply);
        backend.followers.forEach(Follower::start);

        eventually().untilAsserted(() -> assertThat(copy.entries).isEqualTo(stored()));
        assertThat(backend.loads).hasValue(1);
        assertThat(List.copyOf(copy.versions)).isSorted().endsWith(written.toArray(Version[]::new));
        assertThat(copy.inferredRemovals).hasValue(0);
    }

    @Test
    @DisplayName("F40: during a load, the previous value is right, or visibly unknown if the load has not read it")
    void previousValuesDuringALoad() {
        busy = true;
        backend.holdsStart = true;
        Copy copy = new Copy();
        Map<String, String> values = new HashMap<>();
        Queue<String> outcomes = new ConcurrentLinkedQueue<>();

        map.follow(Scope.entries(), Version.ABSENT, MapListener.withPrevious((change, previous) -> {
            String last = change.versioned().present()
                    ? values.put(change.key(), change.versioned().value())
                    : values.remove(change.key());
            String known = change.previous().isAbsent() ? "new" : previous == null ? "unknown" : "known";
            outcomes.add(Objects.equals(last, previous) ? known : "wrong");
            copy.apply(List.of(change));
        }));
        backend.followers.forEach(Follower::start);

        eventually().untilAsserted(() -> assertThat(copy.entries).isEqualTo(stored()));
        assertThat(outcomes.stream().distinct()).containsExactlyInAnyOrder("new", "known", "unknown");
    }

    @Test
    @DisplayName("F33: a load ends after one pass, although its changes exceed both the budget and the log")
    void loadEndsAlthoughItsChangesExceedTheBudgetAndTheLog() {
        NodeState.of(backend).memoryBudget().setLimit(200_000);
        busy = true;
        backend.holdsStart = true;
        Copy copy = new Copy();
        MapReplica<String> replica = map.replica();
        map.follow(Scope.entries(), Version.ABSENT, copy::apply);

        backend.followers.forEach(Follower::start);

        eventually().untilAsserted(() -> assertThat(copy.entries).isEqualTo(stored()));
        assertThat(versionsOf(replica.entries())).isEqualTo(stored());
        assertThat(backend.loads).hasValue(1);
        assertThat(Nodes.listeners(node)).singleElement().matches(listener -> listener.resets() == 1);
    }

    @Test
    @DisplayName("F35: the node warns once if a lambda skips changes that neither the buffer nor the log has")
    void lambdaThatSkipsChangesIsReportedOnce() {
        Logger logger = (Logger) LoggerFactory.getLogger("io.distsync");
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        try {
            NodeState.of(backend).memoryBudget().setLimit(1_000);
            Copy copy = new Copy();
            AtomicReference<Gate> gate = new AtomicReference<>();
            map.follow(Scope.entries(), Version.ABSENT, changes -> {
                Optional.ofNullable(gate.get()).ifPresent(Gate::pass);
                copy.apply(changes);
            });
            eventually().untilAsserted(() -> assertThat(copy.entries).isEqualTo(stored()));

            for (int round = 0; round < 2; round++) {
                Gate closed = new Gate();
                gate.set(closed);
                writer.put("key0", "blocks");
                closed.awaitArrival();
                IntStream.range(0, 1_000).forEach(i -> writer.put("key1", "skipped"));
                closed.open();
                eventually().untilAsserted(() -> assertThat(copy.entries).isEqualTo(stored()));
            }
        } finally {
            logger.detachAppender(lines);
        }

        assertThat(Nodes.listeners(node)).singleElement().matches(listener -> listener.resets() >= 2);
        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .filteredOn(line -> line.contains("Topic 'busy'") && line.contains("has missed the changes"))
                .singleElement()
                .asString()
                .contains("the last value of each changed entry");
    }

    @Test
    @DisplayName("F33: the load of a listener of snapshots ends after one pass too")
    void loadOfAListenerOfSnapshotsEnds() {
        NodeState.of(backend).memoryBudget().setLimit(200_000);
        busy = true;
        MapRecorder<String> listener = new MapRecorder<>();

        map.follow(Scope.entries(), Version.ABSENT, listener);

        eventually()
                .untilAsserted(() -> assertThat(versionsOf(listener.entries())).isEqualTo(stored()));
        assertThat(backend.loads).hasValue(1);
    }

    @Test
    @DisplayName("F34: a listener keeps its first entries if the buffer drops them, and continues from the log")
    void listenerKeepsItsFirstEntries() {
        NodeState.of(backend).memoryBudget().setLimit(1_000);
        backend.readable = new CompletableFuture<>();
        Gate gate = new Gate();
        Copy onReplica = new Copy();
        map.follow(Scope.entries(), Version.ABSENT, new MapListener<>() {
            @Override
            public void onChanges(List<MapChange<String>> changes) {
                onReplica.apply(changes);
            }

            @Override
            public void onState(FeedState state) {
                gate.pass();
            }
        });
        MapRecorder<String> withOwnLoad = new MapRecorder<>() {
            @Override
            public synchronized void onState(FeedState state) {
                gate.pass();
            }
        };
        map.follow(Scope.entries(), Version.ABSENT, withOwnLoad);
        backend.followers.forEach(Follower::disconnected);
        gate.awaitArrival();
        backend.followers.forEach(Follower::connected);
        backend.readable.complete(true);
        List<Version> later = IntStream.range(0, 50)
                .mapToObj(i -> writer.put("key0", "later").version())
                .toList();

        gate.open();

        eventually().untilAsserted(() -> {
            assertThat(onReplica.entries).isEqualTo(stored());
            assertThat(versionsOf(withOwnLoad.entries())).isEqualTo(stored());
        });
        assertThat(List.copyOf(onReplica.versions)).endsWith(later.toArray(Version[]::new));
        assertThat(withOwnLoad.versions()).isEqualTo(later);
        assertThat(Nodes.listeners(node)).hasSize(2).allMatch(listener -> listener.resets() == 0);
    }

    @Test
    @DisplayName("F37: a listener has loaded only after the changes that queued up behind its first entries")
    void listenerHasLoadedAfterItsBacklog() {
        Gate first = new Gate();
        Gate last = new Gate();
        AtomicReference<LoadProgress> progress = new AtomicReference<>();
        final class Slow implements MapListener<String>, FirstLoad.NonBlockingListener {
            @Override
            public void registered(FirstLoad load, LoadProgress delivery) {
                progress.set(delivery);
            }

            @Override
            public void onChanges(List<MapChange<String>> changes) {
                (changes.get(0).key().equals("last") ? last : first).pass();
            }
        }
        map.follow(Scope.entries(), Version.ABSENT, new Slow());
        first.awaitArrival();
        writer.put("key0", "later");
        writer.put("last", "later");

        first.open();
        last.awaitArrival();
        assertThat(progress).hasValueMatching(delivery -> !delivery.isDone());
        last.open();

        eventually().untilAsserted(() -> assertThat(progress).hasValueMatching(LoadProgress::isDone));
    }

    @Test
    @DisplayName("F36: the limit applies to the views of a node together, and a closed view leaves room")
    void limitAppliesToAllViewsTogether() {
        NodeState.of(backend).memoryBudget().setViewLimit(1_600_000);
        SyncMap<String> second = node.map(TOPIC.withName("second"));
        SyncMap<String> small = node.map(TOPIC.withName("small"));
        IntStream.range(0, ENTRIES).forEach(i -> second.put("key" + i, "first"));
        small.put("key", "first");
        MapReplica<String> loaded = map.replica();

        try (MapReplica<String> refused = second.replica()) {
            assertThatThrownBy(refused::size)
                    .isInstanceOf(RejectedException.class)
                    .hasMessageContaining("other views");
        }
        assertThat(loaded.size()).isEqualTo(ENTRIES);
        assertThat(small.replica().size()).isOne();
        loaded.close();

        assertThat(second.replica().size()).isEqualTo(ENTRIES);
    }

    @Test
    @DisplayName("F32: replicas and lambdas share one load, whenever they start")
    void replicasAndLambdasShareOneLoad() {
        List<Copy> copies = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            Copy copy = new Copy();
            copies.add(copy);
            map.follow(Scope.entries(), Version.ABSENT, copy::apply);
            writer.put("key" + i, "later");
            assertThat(map.replica().entries()).hasSize(ENTRIES);
        }

        eventually().untilAsserted(() -> assertThat(copies).allMatch(copy -> copy.entries.equals(stored())));
        assertThat(backend.loads).hasValue(1);
    }

    @Test
    @DisplayName("F78, F32: entry handles load no other entry, and read a gap in the feed once")
    void entryHandlesReadAGapOnce() {
        List<DistributedSync<String>> handles =
                IntStream.range(0, 200).mapToObj(i -> map.sync("key" + i)).toList();
        backend.followers.forEach(Follower::disconnected);
        backend.dropsCommits = true;
        IntStream.range(0, 100).forEach(i -> writer.put("key" + i, "later"));

        backend.followers.forEach(Follower::connected);

        assertThat(handles.subList(0, 100)).allMatch(handle -> handle.get().equals("later"));
        assertThat(backend.logChanges).hasValue(100);
        assertThat(backend.loads).hasValue(0);
    }

    @Test
    @DisplayName("F34: local mode estimates the size of the objects that wait for a listener")
    void localModeEstimatesTheSizeOfWaitingObjects() {
        Gate gate = new Gate();
        writer.follow(Scope.log(), writer.read(Selection.none()).head(), changes -> gate.pass());
        writer.put("large", "");
        gate.awaitArrival();

        IntStream.range(0, 100).forEach(i -> writer.put("large", "x".repeat(10_000)));

        assertThat(NodeState.of(store).memoryBudget().used()).isBetween(800_000L, 1_200_000L);
        gate.open();
    }

    private Map<String, Version> stored() {
        Map<String, Version> versions = new HashMap<>();
        writer.readAllAsync("")
                .join()
                .entries()
                .forEach(entry -> versions.put(entry.key(), entry.versioned().version()));
        return versions;
    }

    private static Map<String, Version> versionsOf(Map<String, Versioned<String>> entries) {
        Map<String, Version> versions = new HashMap<>();
        entries.forEach((key, entry) -> versions.put(key, entry.version()));
        return versions;
    }

    /** The entries of an application that only applies changes. */
    private static final class Copy {

        final Map<String, Version> entries = new ConcurrentHashMap<>();
        final Queue<Version> versions = new ConcurrentLinkedQueue<>();
        final AtomicInteger inferredRemovals = new AtomicInteger();

        void apply(List<MapChange<String>> changes) {
            for (MapChange<String> change : changes) {
                Versioned<String> state = change.versioned();
                versions.add(state.version());
                inferredRemovals.addAndGet(change.removalInferred() ? 1 : 0);
                entries.compute(change.key(), (key, former) -> state.present() ? state.version() : null);
            }
        }
    }

    /** Reads the local store as a remote one, and counts that. */
    private final class CountingBackend extends AbstractSyncBackend {

        final List<Follower> followers = new CopyOnWriteArrayList<>();
        final AtomicInteger loads = new AtomicInteger();
        final AtomicInteger pages = new AtomicInteger();
        final AtomicInteger logChanges = new AtomicInteger();
        volatile CompletableFuture<Boolean> readable = CompletableFuture.completedFuture(true);
        volatile boolean holdsStart;
        volatile boolean dropsCommits;

        CountingBackend() {
            super(BackendInfo.of("counting"), new VirtualTime());
        }

        @Override
        protected CompletionStage<Page> doRead(String topic, Selection selection) {
            if (selection instanceof Selection.Range range && range.after() == null) {
                loads.incrementAndGet();
            } else if (busy && pages.incrementAndGet() <= MAX_BUSY_PAGES) {
                makeTraffic();
            }
            return readable.thenCompose(now -> store.read(topic, selection));
        }

        @Override
        protected CompletionStage<History> doHistory(String topic, Version after, int limit) {
            return store.history(topic, after, limit).thenApply(page -> {
                logChanges.addAndGet(
                        page instanceof History.Changes found ? found.changes().size() : 0);
                return page;
            });
        }

        @Override
        protected Runnable attach(String topic, Scope scope, Follower follower) {
            followers.add(follower);
            var feed = store.follow(topic, headOf(topic), Scope.log(), new ChangeListener() {
                @Override
                public void onChanges(List<Change> changes) {
                    if (!dropsCommits) {
                        follower.live(changes);
                    }
                }

                @Override
                public void onSnapshot(Page page) {}

                @Override
                public void onReset(Version from, Version to) {}

                @Override
                public void onState(FeedState state) {}
            });
            follower.connected();
            if (!holdsStart) {
                follower.start();
            }
            return feed::close;
        }

        private Version headOf(String topic) {
            return Nodes.join(store.read(topic, Selection.none())).head();
        }

        @Override
        protected CompletionStage<CommitResult> doCommit(Commit commit) {
            return store.commit(commit);
        }

        @Override
        protected CompletionStage<List<Lease>> doKeepAlive(List<Lease> leases) {
            return store.keepAlive(leases);
        }

        @Override
        protected void doClose() {}
    }
}
