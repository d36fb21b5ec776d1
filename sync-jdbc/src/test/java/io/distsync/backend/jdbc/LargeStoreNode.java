package io.distsync.backend.jdbc;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.DistributedSync;
import io.distsync.LeaseOptions;
import io.distsync.MapEntry;
import io.distsync.MapPage;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.election.SyncElections;
import io.distsync.event.Aggregates;
import io.distsync.event.Decider;
import io.distsync.event.EventStore;
import io.distsync.event.EventTypes;
import io.distsync.event.Expected;
import io.distsync.event.MemoryReadModel;
import io.distsync.event.Projection;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.version.Version;
import java.lang.management.ManagementFactory;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import javax.sql.DataSource;

/**
 * The process of {@link PostgresLargeStoreTest}. It fills a store and works with it through the public API. After each
 * step, it prints the time and checks the live heap.
 */
final class LargeStoreNode {

    private static final Duration CALL_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(15);
    private static final Topic<String> MAP = Topic.of("map", String.class);
    private static final Topic<String> SESSIONS = Topic.of("sessions", String.class);
    private static final int ENTRIES_PER_COMMIT = 250;
    private static final int EVENTS_PER_APPEND = 10;
    private static final int EVENTS_PER_STREAM = 2 * EVENTS_PER_APPEND;
    private static final int SAMPLES = 500;

    record Noted(String text) {}

    private final DataSource dataSource;
    private final int topics;
    private final int entries;
    private final int streams;
    private final long heapLimit;

    private JdbcSyncBackend backend;
    private SyncService service;
    private EventStore<Noted> events;

    private LargeStoreNode(DataSource dataSource, int percent) {
        this.dataSource = dataSource;
        this.topics = 100 * percent;
        this.entries = 10_000 * percent;
        this.streams = 50_000 * percent / EVENTS_PER_STREAM;
        start();
        // The allowance is too small for 100 bytes per entry or 20 bytes per event beside the bounded caches.
        this.heapLimit = liveHeap() + (6 << 20) + (long) percent * (640 << 10);
    }

    /** Takes the port of the server and the size in percent. */
    public static void main(String[] args) {
        try {
            DataSource dataSource = PostgresServer.dataSource(Integer.parseInt(args[0]), "postgres");
            new LargeStoreNode(dataSource, Integer.parseInt(args[1])).run();
            System.exit(0);
        } catch (RuntimeException | AssertionError e) {
            e.printStackTrace(System.out);
            System.exit(1);
        }
    }

    private void run() {
        step("write the topics", () -> inParallel(topics, 50, i -> service.sendAsync(topic(i), 1L)));
        step("write the map", () -> fill(MAP, entries, LeaseOptions.none()));
        step("append the events", this::appendEvents);
        step("restart the node", this::restart);
        step("subscribe to the topics", this::subscribeToTopics);
        step("page through the map", this::pageThroughMap);
        step("read, update and follow single entries", this::useEntries);
        step("load and extend old streams", this::useStreams);
        step("replay the events in a projection", this::replay);
        printSizes();
        step("write entries with a time to live", () -> fill(SESSIONS, entries / 10, LeaseOptions.ttl(STEP_TIMEOUT)));
        step("expire these entries at once", this::expireSessions);
        step("drop the idle map", this::dropMap);
    }

    private void start() {
        backend = JdbcSyncBackend.builder(dataSource).timeout(CALL_TIMEOUT).build();
        backend.connect();
        service = SyncService.builder(backend).timeout(CALL_TIMEOUT).build();
        events = EventStore.open(service, "notes", EventTypes.of(Noted.class).with("noted", Noted.class));
    }

    private void restart() {
        events.close();
        service.close();
        backend.close();
        start();
    }

    // --- topics and maps --------------------------------------------------------------------------------------------

    /** The views stay open until the next restart. */
    private void subscribeToTopics() {
        List<CompletableFuture<DistributedSync<Long>>> opening = IntStream.range(0, topics)
                .mapToObj(i -> service.syncAsync(topic(i)))
                .toList();
        List<DistributedSync<Long>> views =
                opening.stream().map(CompletableFuture::join).toList();
        assertThat(views).allMatch(view -> view.get() == 1);
        try (JdbcSyncBackend remote = JdbcSyncBackend.builder(dataSource)
                        .timeout(CALL_TIMEOUT)
                        .build();
                SyncService other =
                        SyncService.builder(remote).timeout(CALL_TIMEOUT).build()) {
            inParallel(topics, 50, i -> other.optimisticUpdateAsync(topic(i), value -> value + 1));
        }
        until(() -> views.stream().allMatch(view -> view.get() == 2));
    }

    private void fill(Topic<String> topic, int count, LeaseOptions lease) {
        SyncMap<String> map = service.map(topic);
        inParallel(
                count / ENTRIES_PER_COMMIT,
                2,
                number -> map.commitAsync(commit -> {
                    for (int i = number * ENTRIES_PER_COMMIT; i < (number + 1) * ENTRIES_PER_COMMIT; i++) {
                        commit.put(key(i), text(i, 100), lease);
                    }
                }));
    }

    private void pageThroughMap() {
        SyncMap<String> map = service.map(MAP);
        int seen = 0;
        MapPage<String> page;
        do {
            page = map.read(
                    new Selection.Range("", seen == 0 ? null : key(seen - 1), 1_000, Selection.Order.ASCENDING));
            for (MapEntry<String> entry : page.entries()) {
                assertThat(entry.value()).isEqualTo(text(seen++, 100));
            }
        } while (page.more());
        assertThat(seen).isEqualTo(entries);
    }

    private void useEntries() {
        try (SyncMap<String> map = service.map(MAP)) {
            Set<String> pending = ConcurrentHashMap.newKeySet();
            samples(entries).forEach(i -> pending.add(key(i)));
            Version head = map.read(Selection.none()).head();
            map.follow(
                    Scope.keys(Set.copyOf(pending)),
                    head,
                    changes -> changes.forEach(each -> pending.remove(each.key())));
            samples(entries).forEach(i -> {
                assertThat(map.get(key(i)).orElseThrow().value()).isEqualTo(text(i, 100));
                assertThat(map.update(key(i), value -> value + "!").value()).isEqualTo(text(i, 100) + "!");
            });
            until(pending::isEmpty);
        }
    }

    private void expireSessions() {
        query("UPDATE sync_entry SET deadline = (SELECT sync_now()) WHERE topic = 'sessions' RETURNING 1");
        until(() -> query("SELECT EXISTS (SELECT FROM sync_entry WHERE topic = 'sessions')")
                .equals("f"));
        assertThat(service.map(SESSIONS).read(Selection.none()).head().revision())
                .isEqualTo(2L * entries / 10);
    }

    private void dropMap() {
        restart();
        service.map(MAP.withIdleExpiry(Duration.ofSeconds(1))).put("last", "");
        until(() ->
                query("SELECT count(*) FROM sync_topic WHERE topic LIKE '%map'").equals("0"));
        assertThat(query("SELECT count(*) FROM sync_entry WHERE topic = 'map'")).isEqualTo("0");
    }

    // --- events -----------------------------------------------------------------------------------------------------

    /** The second append to each stream follows the first appends to all streams. */
    private void appendEvents() {
        for (Expected expected : List.of(Expected.absent(), Expected.version(EVENTS_PER_APPEND))) {
            inParallel(
                    streams,
                    250,
                    i -> events.appendAsync(
                            key(i),
                            expected,
                            IntStream.range(0, EVENTS_PER_APPEND)
                                    .mapToObj(number -> new Noted(text(i * EVENTS_PER_APPEND + number, 200)))
                                    .toList()));
        }
    }

    private void useStreams() {
        Aggregates<Integer, Noted, Noted> counters =
                events.aggregates(Decider.of(0, (count, command) -> List.of(command), (count, event) -> count + 1));
        samples(streams).forEach(i -> {
            assertThat(events.read(key(i), 0, 1).get(0).data().text()).isEqualTo(text(i * EVENTS_PER_APPEND, 200));
            counters.handle(key(i), new Noted("late"));
            assertThat(counters.load(key(i)).state()).isEqualTo(EVENTS_PER_STREAM + 1);
        });
    }

    private void replay() {
        MemoryReadModel<Noted, Long> count = MemoryReadModel.of(() -> 0L, (sum, event) -> sum + 1);
        try (SyncElections elections = SyncElections.using(service);
                Projection projection = events.projection("count", count).start(elections)) {
            projection
                    .whenProcessed(events.position())
                    .orTimeout(STEP_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .join();
            assertThat(count.state()).isEqualTo((long) streams * EVENTS_PER_STREAM + SAMPLES);
        }
    }

    // --- measurements and data --------------------------------------------------------------------------------------

    private void step(String name, Runnable work) {
        long start = System.nanoTime();
        work.run();
        double seconds = (System.nanoTime() - start) / 1e9;
        long heap = liveHeap();
        System.out.printf("%-40s %7.1f s, live heap %5.1f MiB%n", name, seconds, heap / 1048576.0);
        assertThat(heap).as("the live heap after the step '%s'", name).isLessThan(heapLimit);
    }

    private void printSizes() {
        System.out.printf("event store: %d MiB; %s%n", events.bytes() >> 20, query("""
                SELECT string_agg(relname || ': ' || n_live_tup || ' rows, ' || pg_size_pretty(pg_total_relation_size(relid)), '; ')
                FROM pg_stat_user_tables"""));
    }

    private static long liveHeap() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    private String query(String sql) {
        try (Connection connection = dataSource.getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            rows.next();
            return rows.getString(1);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void until(Callable<Boolean> condition) {
        eventually().atMost(STEP_TIMEOUT).pollInterval(Duration.ofMillis(250)).until(condition);
    }

    private static void inParallel(int count, int width, IntFunction<CompletableFuture<?>> operation) {
        Queue<CompletableFuture<?>> running = new ArrayDeque<>();
        for (int i = 0; i < count; i++) {
            running.add(operation.apply(i));
            if (running.size() == width) {
                running.remove().join();
            }
        }
        running.forEach(CompletableFuture::join);
    }

    private static IntStream samples(int count) {
        return IntStream.range(0, SAMPLES).map(i -> i * (count / SAMPLES));
    }

    private static Topic<Long> topic(int number) {
        return Topic.of("topic-" + number, Long.class);
    }

    private static String key(int number) {
        return "key-" + (10_000_000 + number);
    }

    /** Returns a text that PostgreSQL cannot compress. */
    private static String text(int seed, int length) {
        byte[] bytes = new byte[length * 3 / 4];
        new SplittableRandom(seed).nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }
}
