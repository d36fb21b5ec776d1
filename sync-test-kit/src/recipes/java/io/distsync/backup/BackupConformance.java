package io.distsync.backup;

import static io.distsync.backup.DirectStore.KEYS_ONLY;
import static io.distsync.backup.DirectStore.PERMANENT;
import static io.distsync.backup.DirectStore.PLAIN;
import static io.distsync.backup.DirectStore.key;
import static io.distsync.backup.DirectStore.leased;
import static io.distsync.backup.DirectStore.put;
import static io.distsync.testsupport.prerequisite.Prerequisite.ADMIN;
import static io.distsync.testsupport.prerequisite.Prerequisite.SNAPSHOTS;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distsync.LeaseOptions;
import io.distsync.ServiceFixture;
import io.distsync.SyncService;
import io.distsync.Versioned;
import io.distsync.backend.Change;
import io.distsync.backend.Entry;
import io.distsync.backend.History;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.StoreSnapshot;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.config.ConfigChange;
import io.distsync.error.RejectedException;
import io.distsync.event.Accounts;
import io.distsync.event.CommitGate;
import io.distsync.event.EventHandler;
import io.distsync.event.EventHandlerOptions;
import io.distsync.event.Expected;
import io.distsync.event.NewEvent;
import io.distsync.event.Projection;
import io.distsync.event.RecordedEvent;
import io.distsync.job.JobRun;
import io.distsync.job.JobStatus;
import io.distsync.job.UnknownJobException;
import io.distsync.lease.FencingToken;
import io.distsync.shard.ShardGroup;
import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.version.Version;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The conformance suite of backups. It moves data between the backend and local mode, in both directions.
 *
 * <p>The class is long because it has one independent case for each rule.
 */
@Tag("backup")
@Timeout(120)
@Needs(ADMIN)
public abstract class BackupConformance {

    private static final RestoreOptions WITHOUT_WAIT = RestoreOptions.defaults().withLeaseWait(Duration.ZERO);

    /** Fills more than one frame of a file. */
    private static final String LARGE = "x".repeat(70_000);

    /** Closed in reverse order. */
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    private final CommitGate gate = new CommitGate();

    private ServiceFixture fixture;
    private Path file;

    enum Direction {
        FROM_BACKEND,
        INTO_BACKEND
    }

    /** Creates the fixture for one test. The store may contain topics of other tests. */
    protected abstract ServiceFixture createFixture() throws Exception;

    @BeforeEach
    void openStore(@TempDir Path directory) throws Exception {
        fixture = closing(createFixture());
        file = directory.resolve("store.backup");
    }

    @AfterEach
    void closeStore() throws Exception {
        while (!resources.isEmpty()) {
            resources.pop().close();
        }
    }

    private <T extends AutoCloseable> T closing(T resource) {
        resources.push(resource);
        return resource;
    }

    private SyncBackend emptyBackend() {
        SyncBackend backend = fixture.connect();
        assumeTrue(backend.admin().isPresent(), "the backend does not implement StoreAdmin");
        return new Partition(backend);
    }

    private SyncBackend emptyLocal() {
        return new Partition(closing(LocalSyncBackend.create()));
    }

    private record Stores(SyncBackend source, SyncBackend target) {}

    private Stores stores(Direction direction) {
        return direction == Direction.FROM_BACKEND
                ? new Stores(emptyBackend(), emptyLocal())
                : new Stores(emptyLocal(), emptyBackend());
    }

    private Shop start(SyncBackend store) {
        return closing(new Shop(fixture.configure(SyncService.builder(store)).tracing(gate)));
    }

    private void move(Stores stores) throws IOException {
        SyncBackups.of(stores.source()).backUp(file);
        assertThat(SyncBackups.of(stores.target()).restore(file, WITHOUT_WAIT)).isEqualTo(RestoreOutcome.IMPORTED);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("K3: entries, versions, fences and permanent logs are whole, and omitted entries are noticed")
    void topicsAreWhole(Direction direction) throws IOException {
        Stores stores = stores(direction);
        DirectStore from = new DirectStore(stores.source());
        DirectStore to = new DirectStore(stores.target());
        from.fill("map", PLAIN, 1_100, "1");
        from.write("map", put("", ""), put("\0\ud800 \u00e4", "x".repeat(200_000)));
        from.fence("fences", "writer", new Version(7, 8, 0));
        from.fill("journal", PERMANENT, 1_100, "2");
        Version saved = from.write(
                "journal", PERMANENT, List.of(Mutation.delete(key(0)), leased("session", Duration.ofHours(1))));
        from.fill("mixed", KEYS_ONLY, 1_500, "3");
        Version omitting = from.write("mixed", KEYS_ONLY, List.of(leased("session", Duration.ofHours(1))));

        move(stores);

        assertThat(to.contents()).isEqualTo(from.contents()).hasSize(4);
        assertThat(to.fence("fences", "writer", new Version(7, 7, 0))).isFalse();
        assertThat(to.log("journal").subList(0, 1_102)).isEqualTo(from.log("journal"));
        assertThat(((History.Changes) to.history("journal", saved)).changes())
                .extracting(change -> change.cause() + " " + change.key())
                .containsExactly("EXPIRED session");
        assertThat(to.history("mixed", omitting))
                .satisfiesAnyOf(
                        history -> assertThat(history).isInstanceOf(History.Gone.class),
                        history -> assertThat(((History.Changes) history).changes())
                                .extracting(Change::key)
                                .containsExactly("session"));
        assertThat(to.entries("mixed")).hasSize(1_500);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("K1: states, maps, counters and configuration are whole, and tokens rise")
    void valuesAreWholeAndTokensRise(Direction direction) throws IOException {
        Stores stores = stores(direction);
        Shop old = start(stores.source());
        Versioned<String> state = old.service.map(Shop.STATE).put("", "open");
        old.service.map(Shop.PRICES).put("tea", "3.50");
        old.counters.counter("orders").add(41);
        old.config.write(ConfigChange.of("default", 0).set("limit", "1").author("ada"));
        old.config.write(ConfigChange.of("default", 1).set("limit", "2").author("bob"));
        FencingToken held = old.locks.tryLock("report", BOUND).orElseThrow().token();

        move(stores);
        Shop restored = start(stores.target());

        assertThat(restored.service.map(Shop.STATE).get("")).contains(state);
        assertThat(restored.service.map(Shop.STATE).put("", "closed").version().epoch())
                .isGreaterThan(state.version().epoch());
        assertThat(restored.service.map(Shop.PRICES).get("tea"))
                .map(Versioned::value)
                .contains("3.50");
        assertThat(restored.counters.counter("orders").increment()).isEqualTo(42);
        assertThat(restored.config.history("default", 10)).hasSize(2).isEqualTo(old.config.history("default", 10));
        restored.config.write(ConfigChange.of("default", 2).rollBackTo(1));
        assertThat(restored.config.read("default").values()).containsEntry("limit", "1");
        assertThat(restored.locks.tryLock("report", BOUND).orElseThrow().token())
                .isGreaterThan(held);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("K4: events are whole, and projections and handlers continue")
    void eventsAreWholeAndProjectionsContinue(Direction direction) throws IOException {
        Stores stores = stores(direction);
        Shop old = start(stores.source());
        old.accounts.handle("trimmed", 5L);
        old.accounts.saveSnapshot("trimmed");
        old.events.trim(old.events.position());
        old.book("deleted", 7);
        old.events.deleteStream("deleted", Expected.any());
        long shared = appendToSharedChunks(old, new DirectStore(stores.source()));
        EventHandler handler = old.events
                .blockingHandler("mail", EventHandlerOptions.after(old.events.position()), (event, run) -> {})
                .start(old.elections);
        Projection projection = old.events.projection("sum", old.sum);
        projection.rebuildAcceptingLoss();
        Version last = old.book("plain", 100);
        assertThat(projection.start(old.elections).whenProcessed(last)).succeedsWithin(BOUND);
        assertThat(handler.whenProcessed(last)).succeedsWithin(BOUND);
        handler.close();
        old.book("plain", 200);

        move(stores);
        Shop restored = start(stores.target());

        assertThat(restored.events.readAll(Version.ABSENT, 100_000))
                .isEqualTo(old.events.readAll(Version.ABSENT, 100_000));
        assertThat(restored.events.read("busy0", 0, 1_000)).isNotEmpty().isEqualTo(old.events.read("busy0", 0, 1_000));
        assertThat(restored.events.read("deleted", 0, 10)).isEmpty();
        assertThat(restored.accounts.load("trimmed").state()).isEqualTo(5);
        List<Long> handled = new CopyOnWriteArrayList<>();
        Version next = restored.book("busy0", 400);
        assertThat(restored.startProjection().whenProcessed(next)).succeedsWithin(BOUND);
        assertThat(restored.startHandler(handled::add).whenProcessed(next)).succeedsWithin(BOUND);
        assertThat(restored.sum.get(Accounts.SUM)).contains(shared + 700);
        assertThat(handled).endsWith(200L, 400L).hasSizeLessThanOrEqualTo(3);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("K3: command ids, event ids and entries with a time to live survive")
    void protectionFromDuplicatesSurvives(Direction direction) throws IOException {
        Stores stores = stores(direction);
        Shop old = start(stores.source());
        List<NewEvent<Accounts.Event>> payment =
                List.of(NewEvent.of("payment-17", Accounts.booked(1).get(0)));
        old.accounts.handle("account", "request-42", 300L);
        old.events.appendOnce("payments", Expected.any(), payment);
        Versioned<String> offer = old.service.map(Shop.PRICES).put("tea", "2", LeaseOptions.ttl(Duration.ofHours(1)));

        move(stores);
        Shop restored = start(stores.target());

        assertThat(restored.accounts.handle("account", "request-42", 300L).state())
                .isEqualTo(300);
        restored.events.appendOnce("payments", Expected.any(), payment);
        assertThat(restored.events.read("payments", 0, 10)).hasSize(1);
        assertThat(restored.service.map(Shop.PRICES).get("tea")).contains(offer);
        assertThat(new DirectStore(stores.target()).entries("prices"))
                .extracting(Entry::leaseId)
                .doesNotContainNull();
    }

    /** Appends to busy streams, which then share their chunks. Returns the sum of the amounts. */
    private long appendToSharedChunks(Shop shop, DirectStore store) {
        List<String> streams = List.of("busy0", "busy1", "busy2", "busy3");
        int commits = 8;
        for (int i = 0; i < commits; i++) {
            gate.append(shop.events, streams, stream -> Accounts.booked(1));
        }
        assertThat(store.entries("events:accounts")).extracting(Entry::key).anyMatch(key -> key.startsWith("g"));
        return (long) commits * streams.size();
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("K5: jobs keep their state, a running job repeats, and shards find new owners")
    void jobsAndShardsContinue(Direction direction) throws IOException {
        Stores stores = stores(direction);
        Shop old = start(stores.source());
        CompletableFuture<JobRun> running = new CompletableFuture<>();
        CountDownLatch finish = new CountDownLatch(1);
        AutoCloseable release = finish::countDown;
        closing(release);
        old.schedule("done", run -> {});
        old.schedule("running", run -> {
            running.complete(run);
            finish.await();
        });
        ShardGroup before = old.shards.join("orders", 4);
        eventually().ignoreException(UnknownJobException.class).until(() -> old.jobs.trigger("done") != null);
        eventually().ignoreException(UnknownJobException.class).until(() -> old.jobs.trigger("running") != null);
        eventually()
                .until(() -> running.isDone()
                        && !old.jobs.history("done").isEmpty()
                        && before.owned().size() == 4);
        old.jobs.pause("done");

        move(stores);
        Shop restored = start(stores.target());
        CompletableFuture<JobRun> repeated = new CompletableFuture<>();
        restored.schedule("running", repeated::complete);
        ShardGroup after = restored.shards.join("orders", 4);

        eventually().until(() -> repeated.isDone() && after.owned().size() == 4);
        assertThat(repeated.join().due()).isEqualTo(running.join().due());
        assertThat(repeated.join().attempt()).isEqualTo(2);
        assertThat(repeated.join().token()).isGreaterThan(running.join().token());
        assertThat(restored.jobs.history("done")).isEqualTo(old.jobs.history("done"));
        assertThat(restored.jobs.fetchStatus())
                .anyMatch(job -> job.name().equals("done") && job.state() == JobStatus.State.PAUSED);
        assertThat(after.owned())
                .allSatisfy(shard -> assertThat(before.owned())
                        .allMatch(each -> shard.token().compareTo(each.token()) > 0));
    }

    @Test
    @DisplayName("K2: a backup under load holds each topic at one revision, and no checkpoint ahead of its events")
    void backupUnderLoadIsConsistent() throws Exception {
        Stores stores = stores(Direction.FROM_BACKEND);
        Shop old = start(stores.source());
        DirectStore from = new DirectStore(stores.source());
        TopicOptions options = TopicOptions.defaults().withRetention(TopicOptions.Retention.changes(20_000));
        from.fill("bank", options, 2_100, "0");
        assertThat(old.startProjection().whenProcessed(old.book("first", 1))).succeedsWithin(BOUND);
        IntStream.range(0, 3)
                .forEach(i -> old.events.append(
                        "large", Expected.any(), List.of(new Accounts.Noted(1, "x".repeat(450_000)))));
        Random accounts = new Random(1);
        Random streams = new Random(2);

        try (Load transfers = new Load(() -> from.write(
                        "bank",
                        options,
                        List.of(
                                Mutation.add(key(accounts.nextInt(1_000)), -1),
                                Mutation.add(key(1_100 + accounts.nextInt(1_000)), 1))));
                Load appends = new Load(() -> old.book("stream" + streams.nextInt(50), 1))) {
            eventually().until(() -> transfers.steps.get() > 0 && appends.steps.get() > 0);
            SyncBackups.of(stores.source()).backUp(file);
        }
        SyncBackups.of(stores.target()).restore(file, WITHOUT_WAIT);
        Shop restored = start(stores.target());

        List<Entry> balances = new DirectStore(stores.target()).entries("bank");
        assertThat(balances).hasSize(2_100).anyMatch(entry -> entry.payload().integer() != 0);
        assertThat(balances.stream()
                        .mapToLong(entry -> entry.payload().integer())
                        .sum())
                .isZero();
        List<RecordedEvent<Accounts.Event>> events = restored.events.readAll(Version.ABSENT, 100_000);
        assertThat(events).isEqualTo(old.events.readAll(Version.ABSENT, events.size()));
        assertThat(restored.startProjection().whenProcessed(restored.book("first", 1)))
                .succeedsWithin(BOUND);
        assertThat(restored.sum.get(Accounts.SUM)).contains(events.size() + 1L);
    }

    @Test
    @DisplayName("K7: of two nodes that restore at once, one imports, and a later call changes nothing")
    void restoreHappensOnce() throws IOException {
        Stores stores = stores(Direction.INTO_BACKEND);
        new DirectStore(stores.source()).fill("map", PLAIN, 1_100, "1");
        SyncBackups.of(stores.source()).backUp(file);
        SyncBackups target = SyncBackups.of(stores.target());
        assertThat(target.restoreState()).isEqualTo(RestoreState.NONE);

        FutureTask<RestoreOutcome> other = new FutureTask<>(() -> target.restore(file, WITHOUT_WAIT));
        new Thread(other).start();
        RestoreOutcome own = target.restore(file, WITHOUT_WAIT);

        assertThat(other)
                .succeedsWithin(BOUND)
                .satisfies(outcome -> assertThat(List.of(own, outcome)).containsOnlyOnce(RestoreOutcome.IMPORTED));
        DirectStore to = new DirectStore(stores.target());
        Version later = to.write("map", put(key(0), "2"));
        Files.delete(file);
        assertThat(target.restore(file, WITHOUT_WAIT)).isEqualTo(RestoreOutcome.ALREADY_COMPLETE);
        assertThat(target.restoreState()).isEqualTo(RestoreState.COMPLETE);
        assertThat(to.entries("map"))
                .hasSize(1_100)
                .first()
                .extracting(Entry::version)
                .isEqualTo(later);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("K14: a backup names its origin, another application refuses it, and both stores record it")
    void backupIsNamedAndRecorded(Direction direction) throws IOException {
        Stores stores = stores(direction);
        BackupOrigin shop = new BackupOrigin("shop", "production");
        new DirectStore(stores.source()).write("map", put("a", "1"));
        SyncBackups source = SyncBackups.of(stores.source()).withOrigin(shop);
        SyncBackups target = SyncBackups.of(stores.target());
        assertThat(source.history()).isEmpty();

        BackupSummary first = source.backUp(OutputStream.nullOutputStream());
        BackupSummary second = source.backUp(file);

        assertThat(SyncBackups.originOf(file)).isEqualTo(shop);
        assertThat(source.history()).extracting(BackupRecord::id).containsExactly(second.id(), first.id());
        assertThatThrownBy(() -> target.withOrigin(new BackupOrigin("billing", "production"))
                        .restore(file, WITHOUT_WAIT))
                .isInstanceOf(RejectedException.class)
                .hasMessageContainingAll("'shop'", "'billing'");
        assertThat(new DirectStore(stores.target()).topics()).isEmpty();
        target.withOrigin(shop).restore(file, WITHOUT_WAIT);
        assertThat(target.history())
                .containsExactly(new BackupRecord(
                        second.id(), shop, second.started(), second.finished(), 1, 1, Files.size(file)));
    }

    @Test
    @DisplayName("K12: a store with snapshots is backed up as it was at one moment")
    @Needs(SNAPSHOTS)
    void backupIsOneMoment() throws IOException {
        Stores stores = stores(Direction.FROM_BACKEND);
        assumeSnapshots(stores.source());
        DirectStore from = new DirectStore(stores.source());
        List<String> topics = List.of("a", "b", "c");
        topics.forEach(topic -> from.fill(topic, PERMANENT, 3, LARGE));
        List<Map<String, List<Object>>> moments = new ArrayList<>();

        moveWhile(stores, () -> {
            for (String topic : topics) {
                from.fence(topic, "writer", new Version(1, moments.size() + 1, 0));
                from.write(topic, PERMANENT, List.of(Mutation.add("round", 1)));
            }
            from.write("new" + moments.size(), put("", "1"));
            moments.add(from.contents());
        });

        assertThat(moments).hasSizeGreaterThan(2);
        assertThat(moments.indexOf(new DirectStore(stores.target()).contents())).isZero();
    }

    @Test
    @DisplayName("B85: a snapshot has every earlier commit, and none without the commits that preceded it")
    @Needs(SNAPSHOTS)
    void snapshotRespectsTheOrderOfCommits() {
        SyncBackend backend = emptyBackend();
        assumeSnapshots(backend);
        DirectStore store = new DirectStore(backend);
        List<String> topics = List.of("a", "b", "c", "d");

        try (Load rounds = new Load(() -> topics.forEach(topic -> store.write(topic, Mutation.add("", 1))))) {
            eventually().until(() -> rounds.steps.get() > 0);
            for (int i = 0; i < 20; i++) {
                long acknowledged = rounds.steps.get();
                try (StoreSnapshot snapshot =
                        backend.admin().orElseThrow().openSnapshot().orElseThrow()) {
                    List<Long> sums = topics.stream()
                            .map(topic -> snapshot.entries(topic, null, 1)
                                    .page()
                                    .entries()
                                    .get(0)
                                    .payload()
                                    .integer())
                            .toList();
                    assertThat(sums).isSortedAccordingTo(Comparator.reverseOrder());
                    assertThat(sums.get(3)).isGreaterThanOrEqualTo(Math.max(acknowledged, sums.get(0) - 1));
                }
            }
        }
    }

    private static void assumeSnapshots(SyncBackend backend) {
        Optional<StoreSnapshot> snapshot = backend.admin().orElseThrow().openSnapshot();
        snapshot.ifPresent(StoreSnapshot::close);
        assumeTrue(snapshot.isPresent(), "the store has no snapshots");
    }

    @Test
    @DisplayName("K13: a restored counter hands out no number that the backup contains")
    void countersAreNotBehindTheirNumbers() throws IOException {
        Stores stores = stores(Direction.FROM_BACKEND);
        DirectStore from = new DirectStore(stores.source());
        Map<String, String> counters = Map.of("counter:orders", "", "ids:orders", "", "next", "orders");
        from.fill("large", PLAIN, 3, LARGE);
        from.fill("orders", PLAIN, 3, LARGE);
        AtomicInteger numbers = new AtomicInteger();

        moveWhile(stores, () -> {
            counters.forEach((topic, key) -> from.write(topic, Mutation.add(key, 1)));
            String order = "order" + numbers.incrementAndGet();
            from.write("large", put(order, "{}"));
            from.write("orders", put(order, "{}"));
        });

        DirectStore to = new DirectStore(stores.target());
        int used = Math.max(to.entries("large").size(), to.entries("orders").size()) - 3;
        assertThat(used).isPositive();
        assertThat(counters.keySet())
                .allSatisfy(topic ->
                        assertThat(to.entries(topic).get(0).payload().integer()).isGreaterThanOrEqualTo(used));
    }

    /** Runs the change at each of the first writes to the file. The very first one precedes the copy. */
    private void moveWhile(Stores stores, Runnable change) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                if (size() < 5 * LARGE.length()) {
                    change.run();
                }
                super.write(bytes, offset, length);
            }
        };
        SyncBackups.of(stores.source()).backUp(out);
        SyncBackups.of(stores.target()).restore(Files.write(file, out.toByteArray()), WITHOUT_WAIT);
    }

    @Test
    @DisplayName("K15: a backup has no replaced, removed or expired value, unless its topic retains everything")
    void oldValuesAreOnlyInPermanentLogs() throws IOException {
        SyncBackend backend = emptyBackend();
        DirectStore from = new DirectStore(backend);
        from.write("map", put("a", "replaced-value"), put("b", "removed-value"));
        from.write("map", put("a", "current-value"), Mutation.delete("b"));
        from.write(
                "map", Mutation.put("c", DirectStore.text("expired-value"), LeaseRule.fixed(Duration.ofMillis(100))));
        from.write("limited", PERMANENT, List.of(put("", "replaced-value")));
        from.write("limited", put("", "2"));
        from.write("journal", put("", "logged-value"));
        from.write("journal", PERMANENT, List.of(put("", "2")));
        if (!fixture.missing().containsKey(ServiceFixture.Capability.STORE_TIME)) {
            fixture.advance(Duration.ofMillis(200));
        }
        eventually().until(() -> from.entries("map").size() == 1);

        SyncBackups.of(backend).backUp(file);

        assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
                .contains("current-value", "logged-value")
                .doesNotContain("replaced-value", "removed-value", "expired-value");
    }

    /** Repeats a write on its own thread. */
    private static final class Load implements AutoCloseable {

        /** Bounds the size of the data on a fast store. */
        private static final int MAX_STEPS = 5_000;

        final AtomicInteger steps = new AtomicInteger();
        private final CompletableFuture<Void> done;
        private volatile boolean closed;

        Load(Runnable step) {
            done = CompletableFuture.runAsync(
                    () -> {
                        do {
                            step.run();
                        } while (steps.incrementAndGet() < MAX_STEPS && !closed);
                    },
                    task -> new Thread(task).start());
        }

        @Override
        public void close() {
            closed = true;
            done.join();
        }
    }
}
