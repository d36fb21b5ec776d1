package io.distsync.benchmarks.raft;

import io.distsync.DistributedSync;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.raft.RaftStatus;
import io.distsync.backend.raft.RaftSyncBackend;
import io.distsync.benchmarks.AppState;
import io.distsync.benchmarks.Checks;
import io.distsync.benchmarks.Workers;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import tools.jackson.databind.json.JsonMapper;

/** The child process of a {@link RaftCluster}: one member with the default settings, and its service. */
final class RaftMember {

    private static final int READS = 100_000_000;
    private static final int MAX_ENTRIES_PER_COMMIT = 250;
    private static final int MAX_BYTES_PER_COMMIT = 500_000;
    private static final int TOPIC_WRITERS = 200;

    private final RaftSyncBackend backend;
    private final SyncService service;
    private final DistributedSync<AppState> handle;
    private final SyncMap<String> entries;

    private RaftMember(RaftSyncBackend backend) {
        this.backend = backend;
        service = SyncService.builder(backend).timeout(Duration.ofSeconds(60)).build();
        handle = service.sync(AppState.class);
        entries = service.map(Topic.of("entries", String.class));
    }

    /** Arguments: the name, the directory, and the addresses of all members as JSON. */
    public static void main(String[] arguments) {
        Map<String, String> members =
                JsonMapper.shared().readerForMapOf(String.class).readValue(arguments[2]);
        RaftSyncBackend backend = RaftSyncBackend.builder(Path.of(arguments[1]))
                .name(arguments[0])
                .members(members)
                .build();
        MemberProcess.serve(new RaftMember(backend)::run);
    }

    private Object run(String command, int[] numbers) {
        return switch (command) {
            case "ready" -> {
                Checks.eventually("the member is ready", () -> backend.status().ready());
                yield true;
            }
            case "leads" -> backend.status().role() == RaftStatus.Role.LEADER;
            case "term" -> backend.status().term();
            case "counter" -> Checks.stored(service);
            case "update" ->
                Load.run(numbers[0], numbers[1], () -> service.optimisticUpdate(AppState.class, AppState::incremented));
            case "fetch" ->
                Load.run(1, numbers[0], () -> Checks.stored(service)).medianMillis();
            case "read" -> nanosPerRead();
            case "fail" -> millisUntilFailure();
            case "entries" -> putEntries(numbers[0], numbers[1], numbers[2]);
            case "contains" -> entries.get(key(numbers[0])).isPresent();
            case "topics" -> createTopics(numbers[0]);
            case "heap" -> heapMegabytes();
            default -> throw new IllegalArgumentException("Unknown command: " + command);
        };
    }

    private double nanosPerRead() {
        long stored = Checks.stored(service);
        Checks.eventually("the view is current", () -> handle.get().counter() == stored);
        long start = System.nanoTime();
        long sum = sumOfReads();
        double nanos = (double) (System.nanoTime() - start) / READS;
        Checks.requireEqual("the sum of all reads", sum, stored * READS);
        return nanos;
    }

    private long sumOfReads() {
        long sum = 0;
        for (int i = 0; i < READS; i++) {
            sum += handle.get().counter();
        }
        return sum;
    }

    /** Uses a service with the default timeout. */
    private double millisUntilFailure() {
        SyncService impatient = SyncService.using(backend);
        long start = System.nanoTime();
        try {
            impatient.optimisticUpdate(AppState.class, AppState::incremented);
        } catch (NotAppliedException | OutcomeUnknownException e) {
            return Load.millisSince(start);
        }
        throw new IllegalStateException("An update succeeded without a majority");
    }

    private int putEntries(int from, int to, int bytes) {
        String value = "x".repeat(bytes);
        int batch = Math.min(MAX_ENTRIES_PER_COMMIT, MAX_BYTES_PER_COMMIT / bytes);
        for (int first = from; first < to; first += batch) {
            List<String> keys = IntStream.range(first, Math.min(to, first + batch))
                    .mapToObj(RaftMember::key)
                    .toList();
            var unused = entries.commit(commit -> keys.forEach(key -> commit.put(key, value)));
        }
        return to;
    }

    private int createTopics(int count) {
        String value = "x".repeat(100);
        AtomicInteger next = new AtomicInteger();
        try (Workers workers = new Workers(TOPIC_WRITERS)) {
            workers.runOnEach(
                    count / TOPIC_WRITERS,
                    () -> service.send(Topic.of("topic:" + next.getAndIncrement(), String.class), value));
        }
        return backend.status().topics();
    }

    private static double heapMegabytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() / 1e6;
    }

    private static String key(int number) {
        return "key-" + number;
    }
}
