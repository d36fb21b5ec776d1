package io.distsync.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.ScheduledService;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.backend.Selection;
import io.distsync.lock.LockOptions;
import io.distsync.lock.LockWorkload;
import io.distsync.version.Limits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Makes calls that wait for the window, on a connection that keeps the order of its requests. */
class CallOrderTest {

    private static final String ABSENT = "absent";
    private static final Sizes CONSTANT_LATENCY =
            new Sizes(1, 1, 0, 32 << 20, Limits.MAX_MUTATIONS, 0, 256, 0, 0, 0, 0, false);

    private final Simulation world = new Simulation(1, random -> CONSTANT_LATENCY);
    private final SimulatedNode node = world.start("a", started -> started.link.setDistance(20));
    private final SyncMap<String> map = map(node.service, "map");

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    @DisplayName("S44: a removal does not overtake the read of its key")
    void removalFollowsRead() {
        String value = "x".repeat(5_000);
        fill(500, value);
        world.store.setCapacity(1_500);
        List<CompletableFuture<String>> reads = new ArrayList<>();

        for (int i = 0; i < 500; i++) {
            reads.add(get(map, "k" + i));
            var unused = map.removeAsync("k" + i);
        }

        assertThat(results(reads)).filteredOn(read -> !read.equals(value)).isEmpty();
        assertThat(results(List.of(get(map, "k499")))).containsOnly(ABSENT);
    }

    @Test
    @DisplayName("S44: a read does not overtake the write of its state")
    void readFollowsWrite() {
        List<CompletableFuture<String>> reads = new ArrayList<>();

        for (int i = 0; i < 600; i++) {
            Topic<String> state = Topic.of("state" + i, String.class);
            var unused = node.service.sendAsync(state, "sent");
            reads.add(node.service
                    .fetchLatestAsync(state)
                    .thenApply(latest -> latest.map(Versioned::value).orElse(ABSENT)));
        }

        assertThat(results(reads)).containsOnly("sent");
    }

    @Test
    @DisplayName("S44: a read sees the first write before it and no write after it, as it does without the window")
    void generatedCallsKeepTheirOrder() {
        for (SyncService service : List.of(ScheduledService.withoutWindow(node.service), node.service)) {
            Random random = new Random(1);
            List<Runnable> checks = new ArrayList<>();
            for (int topic = 0; topic < 300; topic++) {
                callAtRandom(map(service, "generated" + world.now() + "-" + topic), random, checks);
            }
            world.run(world.timeout.toMillis());
            checks.forEach(Runnable::run);
        }
    }

    /** Each write stores the number of its call. Later writes wait for the reply to the first, so a read need not see them. */
    private static void callAtRandom(SyncMap<String> map, Random random, List<Runnable> checks) {
        int first = 0;
        for (int call = 1; call < 10; call++) {
            String number = String.valueOf(call);
            if (random.nextBoolean()) {
                var write = switch (random.nextInt(first == 0 ? 2 : 3)) {
                    case 0 -> map.putAsync("key", number);
                    case 1 -> map.commitAsync(commit -> commit.put("key", number));
                    default -> map.updateAsync("key", old -> number);
                };
                first = first == 0 ? call : first;
                checks.add(() -> assertThat(write).isCompleted());
            } else {
                Selection selection = switch (random.nextInt(3)) {
                    case 0 -> Selection.keys("key");
                    case 1 -> Selection.keys("kin", "key");
                    default -> Selection.first("ke", 10);
                };
                var read = map.readAsync(selection)
                        .thenApply(page -> page.entries().isEmpty()
                                ? "0"
                                : page.entries().get(0).value());
                String oldest = String.valueOf(first);
                checks.add(() -> assertThat(read.getNow("pending")).isBetween(oldest, number));
            }
        }
    }

    @Test
    @DisplayName("S44: a read awaits neither the function nor the reply of a write")
    void readDoesNotAwaitAWrite() {
        fill(2, "old");
        fillWindow();
        node.link.setCommitDelay(1_000);

        var put = map.putAsync("k0", "new");
        var update = map.updateAsync("k1", old -> {
            node.process.sleep(1_000);
            return "new";
        });
        var reads = List.of(get(map, "k0"), get(map, "k1"));
        world.run(500);

        assertThat(reads).map(read -> read.getNow("pending")).containsExactly("new", "old");
        assertThat(put).isNotDone();
        assertThat(results(List.of(put, update))).map(Versioned::value).containsOnly("new");
    }

    @Test
    void readContinuesIfTheWriteBeforeItIsCancelled() {
        fillWindow();
        var cancelled = map.putAsync("key", "cancelled");
        var read = get(map, "key");
        var unused = map.putAsync("key", "later");

        assertThat(cancelled.cancel(false)).isTrue();

        assertThat(results(List.of(read))).containsOnly(ABSENT);
    }

    @Test
    @DisplayName("S44: a flood of reads does not starve the writes of their key")
    void writePassesAFloodOfReads() {
        world.store.setCapacity(400);
        readOften(map, "hot", 5_000);

        var write = map.putAsync("hot", "new");
        world.run(1_000);

        assertThat(write).isCompleted();
    }

    @Test
    @DisplayName("S43: the reads that precede a commit do not take the store from the renewals")
    void readsBeforeACommitStayBounded() {
        fill(256, "x".repeat(10_000));
        var grant = LockWorkload.locksOf(world, node, LockOptions.defaults().withLease(Duration.ofSeconds(3)))
                .tryLockAsync("held", Duration.ZERO);
        world.store.setCapacity(900);
        results(List.of(get(map, "k0")));

        var reads = IntStream.range(0, 256).mapToObj(i -> get(map, "k" + i)).toList();
        var removal = map.commitAsync(commit -> IntStream.range(0, 256).forEach(i -> commit.delete("k" + i)));

        assertThat(results(reads)).noneMatch(ABSENT::equals);
        assertThat(removal).isCompleted();
        assertThat(grant.join().orElseThrow().isValid()).isTrue();
    }

    private void fill(int keys, String value) {
        results(IntStream.range(0, keys)
                .mapToObj(i -> map.putAsync("k" + i, value))
                .toList());
    }

    private void fillWindow() {
        readOften(map(node.service, "other"), "key", 200);
    }

    private static void readOften(SyncMap<String> map, String key, int times) {
        for (int i = 0; i < times; i++) {
            var unused = map.getAsync(key);
        }
    }

    private <R> List<R> results(List<CompletableFuture<R>> calls) {
        world.run(2 * world.timeout.toMillis());
        assertThat(calls).allMatch(CompletableFuture::isDone);
        return calls.stream().map(CompletableFuture::join).toList();
    }

    private static SyncMap<String> map(SyncService service, String topic) {
        return service.map(Topic.of(topic, String.class));
    }

    private static CompletableFuture<String> get(SyncMap<String> map, String key) {
        return map.getAsync(key).thenApply(entry -> entry.map(Versioned::value).orElse(ABSENT));
    }
}
