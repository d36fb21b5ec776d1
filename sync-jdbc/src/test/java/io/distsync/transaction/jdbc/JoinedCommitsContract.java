package io.distsync.transaction.jdbc;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.Delivery;
import io.distsync.DistributedSync;
import io.distsync.LeaseOptions;
import io.distsync.MapReplica;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.FeedState;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.backup.SyncBackups;
import io.distsync.error.RejectedException;
import io.distsync.error.StaleTokenException;
import io.distsync.event.Aggregates;
import io.distsync.event.EventStore;
import io.distsync.event.Expected;
import io.distsync.event.NewEvent;
import io.distsync.event.RecordedEvent;
import io.distsync.event.WrongVersionException;
import io.distsync.lease.Fence;
import io.distsync.lease.FencingToken;
import io.distsync.transaction.SyncTransaction;
import io.distsync.transaction.jdbc.Bank.Balance;
import io.distsync.transaction.jdbc.Bank.Booked;
import io.distsync.version.Version;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rules of joined commits that hold both in PostgreSQL and in the store of a test. */
abstract class JoinedCommitsContract {

    private static final AtomicInteger NAMES = new AtomicInteger();

    /** The start of the keys of chunks that several streams share. */
    private static final String COHORTS = "g";

    static final FencingToken OLD = new FencingToken(1, 1);
    static final FencingToken NEW = new FencingToken(1, 2);

    final Topic<Integer> stock = newTopic();
    final ExecutorService threads = Executors.newCachedThreadPool();
    SyncService sync;
    EventStore<Booked> events;
    Aggregates<Balance, Integer, Booked> accounts;

    abstract SyncBackend backend();

    /** Commits the work, or rolls it back if it throws. */
    abstract void commit(SyncService service, Consumer<SyncTransaction> work);

    @BeforeEach
    void open() {
        sync = SyncService.builder(backend()).timeout(Duration.ofSeconds(60)).build();
        events = Bank.open(sync, stock.name());
        accounts = events.aggregates(Bank.ACCOUNT);
    }

    @AfterEach
    void close() {
        threads.shutdownNow();
        events.close();
        sync.close();
    }

    static Topic<Integer> newTopic() {
        return Topic.of("topic-" + NAMES.incrementAndGet(), Integer.class).withInitial(() -> 0);
    }

    void commit(Consumer<SyncTransaction> work) {
        commit(sync, work);
    }

    void rollBack(Consumer<SyncTransaction> work) {
        RuntimeException failure = new RuntimeException("roll back");
        assertThatThrownBy(() -> commit(work.andThen(tx -> {
                    throw failure;
                })))
                .isSameAs(failure);
    }

    int stored(Topic<Integer> topic) {
        return sync.fetchLatest(topic).map(Versioned::value).orElse(-1);
    }

    /** Returns a service whose views receive nothing but its own writes. */
    SyncService withoutFeed() {
        return SyncService.using(new ForwardingSyncBackend(backend()) {
            @Override
            public Subscription follow(String topic, Version after, Scope scope, ChangeListener listener) {
                listener.onSnapshot(new Page(Version.ABSENT, List.of(), false));
                listener.onState(FeedState.STALE);
                return () -> {};
            }
        });
    }

    /** Reads a view that never loads. An interrupted thread does not wait for the load. */
    static <T> T immediately(Supplier<T> read) {
        Thread.currentThread().interrupt();
        try {
            return read.get();
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    static final class Tally {
        public int count;

        Tally increment() {
            count++;
            return this;
        }
    }

    @Test
    @DisplayName("S35: a change in place commits with its transaction, and a rollback leaves no trace of it")
    void changeInPlaceFollowsItsTransaction() {
        Topic<Tally> topic = Topic.of(newTopic().name(), Tally.class).withInitial(Tally::new);
        DistributedSync<Tally> view = sync.sync(topic);
        sync.optimisticUpdate(topic, Tally::increment);

        rollBack(tx ->
                assertThat(tx.update(topic, Tally::increment).value().count).isEqualTo(2));
        assertThat(view.get().count).isEqualTo(1);
        commit(tx -> {
            tx.update(topic, Tally::increment).value().count = -1;
            tx.get(topic).orElseThrow().value().count = -1;
            tx.update(topic, Tally::increment);
        });

        assertThat(view.get().count).isEqualTo(3);
        try (SyncService fresh = SyncService.using(backend())) {
            assertThat(fresh.fetchLatest(topic).orElseThrow().value().count).isEqualTo(3);
        }
    }

    @Test
    @DisplayName("T1: an entry from putIfAbsent exists only if its transaction commits")
    void putIfAbsentFollowsItsTransaction() {
        LeaseOptions day = LeaseOptions.ttlOnCreate(Duration.ofDays(1));

        rollBack(tx -> tx.map(stock).putIfAbsent("key", 1, day));
        commit(tx -> assertThat(tx.map(stock).putIfAbsent("key", 2, day).isCommitted())
                .isTrue());

        commit(tx -> assertThat(tx.map(stock).putIfAbsent("key", 3).current().value())
                .isEqualTo(2));
    }

    @Test
    @DisplayName("T1, S51: updateAll sees the earlier writes of its transaction, and follows its outcome")
    void updateAllFollowsItsTransaction() {
        List<String> shelves = List.of("front", "back");
        Consumer<Map<String, Integer>> restock =
                entries -> entries.merge("front", entries.remove("back"), Integer::sum);

        rollBack(tx -> {
            tx.map(stock).put("back", 100);
            tx.map(stock).updateAll(shelves, restock);
        });
        commit(tx -> {
            tx.map(stock).put("back", 2);
            assertThat(tx.map(stock).updateAll(shelves, restock)).isEqualTo(Map.of("front", 2));
            tx.map(stock).commit(commit -> commit.add("front", 1));
        });

        commit(tx -> assertThat(tx.map(stock).updateAll(shelves, entries -> {})).isEqualTo(Map.of("front", 3)));
    }

    @Test
    @DisplayName("T1: a rollback leaves no change, id, snapshot, fence or gap")
    void rollbackLeavesNothing() {
        Consumer<SyncTransaction> work = tx -> {
            tx.update(stock, n -> n + 1);
            tx.appendOnce(events, "log", Expected.any(), List.of(NewEvent.of("id", new Booked(1))));
            IntStream.range(0, 4).forEach(i -> tx.handle(accounts, "account", "command-" + i, 5));
        };

        rollBack(work.andThen(tx -> tx.fence(stock, "lock", NEW)));

        assertThat(sync.fetchLatest(stock)).isEmpty();
        assertThat(events.readAll(Version.ABSENT, 10)).isEmpty();
        assertThat(accounts.load("account").state()).isEqualTo(new Balance(0));
        commit(work.andThen(tx -> tx.fence(stock, "lock", OLD)));
        assertThat(sync.fetchLatest(stock).orElseThrow().version().revision()).isEqualTo(1);
        assertThat(events.readAll(Version.ABSENT, 10)).hasSize(5);
        assertThat(accounts.load("account").state()).isEqualTo(new Balance(20));
    }

    @Test
    @DisplayName("T2: only the transaction sees its writes before the commit")
    void writesAreInvisibleBeforeTheCommit() {
        DistributedSync<Integer> view = sync.syncAsync(stock).join();
        List<Integer> heard = new CopyOnWriteArrayList<>();
        view.onChange(Delivery.EVERY, state -> heard.add(state.value()));

        rollBack(tx -> {
            tx.send(stock, 7);
            tx.append(events, "account", Expected.absent(), List.of(new Booked(5)));

            assertThat(tx.get(stock).orElseThrow().value()).isEqualTo(7);
            assertThat(tx.handle(accounts, "account", -2).state()).isEqualTo(new Balance(3));
            assertThat(tx.load(accounts, "account").version()).isEqualTo(2);
            assertThat(tx.read(events, "account", 0, 10)).hasSize(2);
            assertThat(tx.version(events, "account")).isEqualTo(2);
            assertThat(tx.readBackwards(events, "account", Long.MAX_VALUE, 1)
                            .get(0)
                            .number())
                    .isEqualTo(2);
            assertThat(view.get()).isZero();
            assertThat(sync.fetchLatest(stock)).isEmpty();
            assertThat(events.version("account")).isZero();
        });
        commit(tx -> tx.update(stock, n -> n + 1));

        eventually().until(() -> heard.contains(1));
        assertThat(heard).doesNotContain(7);
        assertThat(events.append("account", Expected.absent(), List.of(new Booked(1)))
                        .version())
                .isEqualTo(1);
    }

    @Test
    @DisplayName("T3: the views of the node show the changes when the commit returns")
    void nodeReadsItsOwnWrites() {
        Topic<Integer> unwatched = newTopic();
        try (SyncService deaf = withoutFeed()) {
            DistributedSync<Integer> view = deaf.sync(stock);
            MapReplica<Integer> replica = deaf.map(stock).replica();
            deaf.map(stock).put("gone", 1);
            deaf.send(unwatched, 1);

            commit(deaf, tx -> {
                tx.send(stock, 7);
                tx.map(stock).commit(commit -> commit.put("a", 2).delete("gone"));
                tx.send(unwatched, 2);
            });

            assertThat(immediately(view::get)).isEqualTo(7);
            assertThat(immediately(replica::entries)).containsOnlyKeys("", "a");
            try (DistributedSync<Integer> later = deaf.sync(unwatched)) {
                assertThat(immediately(later::get)).isEqualTo(2);
            }
            deaf.delete(unwatched);
            assertThat(immediately(deaf.sync(unwatched)::versioned).present()).isFalse();
        }
    }

    @Test
    @DisplayName("T4: joined and ordinary writers of one node lose no update and no event")
    void joinedAndOrdinaryWritersInterleave() {
        IntConsumer joined = i -> {
            Consumer<SyncTransaction> work = tx -> {
                tx.lock(List.of(stock), List.of(events));
                tx.update(stock, n -> n + 1);
                tx.handle(accounts, "account", 1);
                tx.append(events, "log-" + i % 6, Expected.any(), List.of(new Booked(1)));
            };
            rollBack(work);
            commit(work);
        };
        IntConsumer ordinary = i -> {
            sync.optimisticUpdate(stock, n -> n + 1);
            accounts.handle("account", 1);
            IntStream.range(0, 6)
                    .mapToObj(log -> events.appendAsync("log-" + log, Expected.any(), List.of(new Booked(1))))
                    .toList()
                    .forEach(CompletableFuture::join);
        };

        List.of(joined, joined, ordinary, ordinary).stream()
                .map(writer ->
                        CompletableFuture.runAsync(() -> IntStream.range(0, 6).forEach(writer), threads))
                .toList()
                .forEach(CompletableFuture::join);

        assertThat(stored(stock)).isEqualTo(24);
        assertThat(accounts.load("account").state()).isEqualTo(new Balance(24));
        assertThat(events.readAll(Version.ABSENT, 1_000)).hasSize(24 + 6 * 14);
        assertThat(events.read("log-0", 0, 100)).hasSize(14);
    }

    @Test
    @DisplayName("T4: an update locks its topic before its function runs")
    void updateLocksBeforeItsFunctionRuns() {
        commit(tx -> tx.update(stock, n -> {
            assertThatIllegalStateException().isThrownBy(() -> sync.send(stock, 5));
            return n + 1;
        }));

        assertThat(stored(stock)).isEqualTo(1);
    }

    @Test
    void joinedAppendEndsTheSharedChunksOfItsStream() {
        Runnable round = () -> IntStream.range(0, 12)
                .mapToObj(log -> events.appendAsync("log-" + log, Expected.any(), List.of(new Booked(1))))
                .toList()
                .forEach(CompletableFuture::join);
        eventually().pollInterval(Duration.ofMillis(1)).until(() -> {
            round.run();
            return !backend()
                    .read("events:" + stock.name(), Selection.first(COHORTS, 1))
                    .toCompletableFuture()
                    .join()
                    .entries()
                    .isEmpty();
        });
        long rounds = events.version("log-0");

        commit(tx -> IntStream.range(0, 12)
                .forEach(log -> tx.append(events, "log-" + log, Expected.version(rounds), List.of(new Booked(2)))));
        round.run();

        IntStream.range(0, 12)
                .forEach(log -> assertThat(events.read("log-" + log, rounds, 10))
                        .extracting(RecordedEvent::data)
                        .containsExactly(new Booked(2), new Booked(1)));
    }

    @Test
    @DisplayName("T6: a refused call writes nothing and leaves the transaction usable")
    void refusalLeavesTheTransactionUsable() {
        sync.fencedUpdate(stock, "lock", NEW.version(), n -> 1);

        commit(tx -> {
            assertThatThrownBy(() -> tx.fence(stock, "lock", OLD)).isInstanceOf(StaleTokenException.class);
            assertThatThrownBy(() -> tx.update(stock, n -> 1 / (n - 1))).isInstanceOf(ArithmeticException.class);
            assertThatThrownBy(() -> tx.append(events, "log", Expected.exists(), List.of(new Booked(1))))
                    .isInstanceOf(WrongVersionException.class);
            assertThatThrownBy(() -> tx.handle(accounts, "account", -1)).hasMessage("overdrawn");
            assertThat(tx.map(stock)
                            .commit(commit -> commit.put("a", 1).expectExists("b"))
                            .isCommitted())
                    .isFalse();
            tx.update(stock, n -> n + 1);
        });

        assertThat(stored(stock)).isEqualTo(2);
        assertThat(sync.map(stock).get("a")).isEmpty();
        assertThat(events.readAll(Version.ABSENT, 10)).isEmpty();
    }

    @Test
    @DisplayName("T8: a joined fence rejects older tokens in transactions and in ordinary writes")
    void fenceIsSharedWithOrdinaryWrites() {
        commit(tx -> {
            tx.fence(stock, "lock", NEW);
            tx.fence(stock.name(), NEW);
            sync.send(stock, 1); // The fence has not locked the topic.
        });

        assertThatThrownBy(() -> sync.fencedUpdate(stock, "lock", OLD.version(), n -> 2))
                .isInstanceOf(StaleTokenException.class);
        assertThatThrownBy(() -> commit(tx -> tx.fence(stock.name(), OLD)))
                .isInstanceOfSatisfying(
                        StaleTokenException.class, e -> assertThat(e.newest()).isEqualTo(NEW.version()));
        commit(tx -> tx.fence(stock.name(), NEW));
    }

    @Test
    @DisplayName("T8: a fence with a former and a current name rejects older holders of either form")
    void fenceProtectsBothForms() {
        String former = stock.name() + "-former";
        Fence both = Fence.of(stock.name(), NEW).and(Fence.of(former, NEW));
        commit(tx -> {
            tx.fence(both);
            tx.fence(stock, both);
        });

        List<Runnable> lateWrites = List.of(
                () -> commit(tx -> tx.fence(former, OLD)),
                () -> commit(tx -> tx.fence(Fence.of(stock.name(), OLD))),
                () -> commit(tx -> tx.fence(stock, Fence.of("a", NEW).and(Fence.of(former, OLD)))),
                () -> sync.fencedUpdate(stock, former, OLD.version(), n -> 2));
        lateWrites.forEach(write -> assertThatThrownBy(write::run).isInstanceOf(StaleTokenException.class));
    }

    @Test
    @DisplayName("V30: joined appends and commands check their fence, and raise it with the commit of the transaction")
    void fencedAppends() {
        Fence earlier = Fence.of("lock", OLD);
        Fence later = Fence.of("lock", NEW);
        Expected stale = Expected.any().withFence(earlier);
        List<NewEvent<Booked>> once = List.of(NewEvent.of("id", new Booked(1)));
        rollBack(tx -> tx.append(events, "log", Expected.any().withFence(later), List.of(new Booked(1))));
        events.appendOnce("log", stale, once);

        commit(tx -> tx.handle(accounts.withFence(later), "account", 0));

        commit(tx -> {
            List<Runnable> writes = List.of(
                    () -> tx.append(events, "log", stale, List.of(new Booked(1))),
                    () -> tx.appendOnce(events, "other", stale, once),
                    () -> tx.handle(accounts.withFence(earlier), "account", 1),
                    () -> tx.handle(accounts.withFence(earlier), "account", "id", 0));
            writes.forEach(write -> assertThatThrownBy(write::run).isInstanceOf(StaleTokenException.class));
            assertThat(tx.appendOnce(events, "log", stale, once).version()).isOne();
            tx.handle(accounts.withFence(later), "account", 2);
        });
        assertThat(events.readAll(Version.ABSENT, 10))
                .extracting(RecordedEvent::data)
                .containsExactly(new Booked(1), new Booked(2));
    }

    @Test
    @DisplayName("T9: a write that would wait for a transaction of its own thread fails immediately")
    void ownThreadFailsImmediately() {
        Topic<Integer> fenced = newTopic();
        List<Runnable> writes = List.of(
                () -> sync.optimisticUpdate(stock, n -> n + 1),
                () -> sync.sendAsync(stock, 1).join(),
                () -> events.append("log", Expected.any(), List.of(new Booked(1))),
                () -> accounts.handle("account", 1),
                () -> sync.fencedUpdateAsync(fenced, "lock", NEW.version(), n -> 1)
                        .join(),
                () -> sync.map(fenced).commit(commit -> commit.fence("lock", NEW.version())),
                () -> commit(inner -> inner.send(stock, 1)),
                () -> commit(inner -> inner.handle(accounts, "account", 1)),
                () -> commit(inner -> inner.fence(fenced, "lock", NEW)));

        rollBack(tx -> {
            tx.fence(fenced, "lock", NEW);
            tx.lock(List.of(stock), List.of(events));
            writes.forEach(write -> assertThatIllegalStateException()
                    .isThrownBy(write::run)
                    .withMessageContaining("would wait for its own thread"));
            assertThatIllegalStateException()
                    .isThrownBy(() -> tx.update(stock, n -> tx.send(stock, 5).value()))
                    .withMessageContaining("must not write its own topic");
        });

        writes.forEach(Runnable::run);
    }

    @Test
    @DisplayName("T10: transactions that lock their topics together do not deadlock")
    void sortedLocksPreventDeadlocks() {
        Topic<Integer> other = newTopic();

        List.of(List.of(stock, other), List.of(other, stock)).stream()
                .map(order -> CompletableFuture.runAsync(
                        () -> IntStream.range(0, 10)
                                .forEach(i -> commit(tx -> {
                                    tx.lock(order.get(0), order.get(1));
                                    order.forEach(topic -> tx.update(topic, n -> n + 1));
                                })),
                        threads))
                .toList()
                .forEach(CompletableFuture::join);

        assertThat(List.of(stored(stock), stored(other))).containsOnly(20);
    }

    @Test
    @DisplayName("T11: locks, renewable leases and other services never join")
    void leasesAndOtherServicesAreRefused() {
        Topic<String> owned = Topic.of("events:" + stock.name(), String.class);
        try (SyncService other = SyncService.local();
                EventStore<Booked> foreign = Bank.open(other, "foreign")) {
            commit(tx -> {
                assertThatIllegalArgumentException()
                        .isThrownBy(() -> tx.send(owned, ""))
                        .withMessageContaining("recipe");
                assertThatIllegalArgumentException()
                        .isThrownBy(() -> tx.append(foreign, "log", Expected.any(), List.of(new Booked(1))))
                        .withMessageContaining("another SyncService");
            });
        }
        assertThatThrownBy(() -> commit(tx -> tx.map(stock).put("a", 1, LeaseOptions.lease("id", Duration.ofHours(1)))))
                .isInstanceOf(RejectedException.class);
        sync.map(stock).put("b", 1, LeaseOptions.lease("id", Duration.ofHours(1)));
        assertThatThrownBy(() -> commit(tx -> tx.map(stock).remove("b"))).isInstanceOf(RejectedException.class);
    }

    @Test
    void entryWithATimeToLiveExpires() {
        commit(tx -> tx.map(stock).put("a", 1, LeaseOptions.ttl(Duration.ofMillis(1))));

        eventually().until(() -> sync.map(stock).get("a").isEmpty());
    }

    @Test
    void transactionWorksOnlyOnItsThreadAndUntilItsEnd() {
        List<SyncTransaction> leaked = new ArrayList<>();
        commit(tx -> {
            leaked.add(tx);
            assertThat(CompletableFuture.runAsync(() -> tx.get(stock), threads))
                    .failsWithin(BOUND)
                    .withThrowableThat()
                    .withMessageContaining("no other thread may use it");
        });

        assertThatIllegalStateException()
                .isThrownBy(() -> leaked.get(0).send(stock, 1))
                .withMessageContaining("has ended");
    }

    @Test
    @DisplayName("K12: a backup has all of a transaction or nothing of it")
    void backupHasWholeTransactions(@TempDir Path directory) throws Exception {
        Consumer<SyncTransaction> order = tx -> {
            tx.append(events, "orders", Expected.any(), List.of(new Booked(1)));
            tx.update(stock, n -> n + 1);
        };
        commit(order);
        AtomicInteger remaining = new AtomicInteger(500);
        Future<?> writer = threads.submit(() -> {
            while (remaining.decrementAndGet() > 0) {
                commit(order);
            }
        });

        for (int i = 0; i < 5; i++) {
            Path file = directory.resolve(i + ".backup");
            SyncBackups.of(backend()).backUp(file);
            try (SyncBackend copy = LocalSyncBackend.create()) {
                SyncBackups.of(copy).load(file, topic -> topic.endsWith(stock.name()));
                try (SyncService restored = SyncService.using(copy);
                        EventStore<Booked> orders = Bank.open(restored, stock.name())) {
                    assertThat(orders.read("orders", 0, 1_000))
                            .hasSize(restored.fetchLatest(stock).orElseThrow().value());
                }
            }
        }
        remaining.set(0);
        writer.get();
    }

    @Test
    @DisplayName("T1: staged appends commit and roll back with their transaction")
    void stagedAppendsFollowTheirTransaction() {
        List<NewEvent<Booked>> once = List.of(NewEvent.of("id", new Booked(2)));
        rollBack(tx -> tx.stageOnce(events, "account", Expected.any(), once));
        commit(tx -> {
            assertThat(tx.stage(events, "account", Expected.absent(), List.of(new Booked(1))))
                    .isOne();
            assertThat(tx.stageOnce(events, "account", Expected.any(), once)).isEqualTo(2);
            assertThat(tx.stageOnce(events, "account", Expected.any(), once)).isEqualTo(2);
        });

        assertThat(accounts.load("account").state().amount()).isEqualTo(3);
        try (EventStore<Booked> full =
                EventStore.builder(sync, events.name(), Bank.TYPES).maxBytes(1).build()) {
            commit(tx -> assertThatThrownBy(() -> tx.stageOnce(full, "other", Expected.any(), once))
                    .hasMessageContaining("its limit is 1"));
        }
    }
}
