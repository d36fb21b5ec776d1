package io.distsync.benchmarks;

import io.distsync.benchmarks.Suite.Case;
import io.distsync.benchmarks.Suite.Ratio;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Defines the suites that need no server. */
final class LocalSuites {
    private static final String UPDATE = "optimisticUpdate";
    private static final String ATOMIC = "AtomicReference.updateAndGet";
    private static final String COMPUTE = "ConcurrentHashMap.compute";

    private LocalSuites() {}

    static List<Suite> all() {
        return List.of(
                hotKey(), hotKeyBatch(), singleThread(), hotMap(), read(), picks(), listeners(), idleTopics(), spi());
    }

    private static Suite hotKey() {
        String withHandle = UPDATE + ", one handle open";
        String withListener = UPDATE + ", one EVERY listener";
        int threads = HotKey.THREADS;
        return new Suite(
                "hot-key",
                "One state, 50 threads",
                null,
                List.of(
                        new Case(UPDATE, HotKey.class, "optimisticUpdate", threads),
                        new Case(ATOMIC, HotKey.class, "atomicReference", threads),
                        new Case(COMPUTE, HotKey.class, "concurrentHashMap", threads),
                        new Case(withHandle, HotKey.class, "withOpenHandle", threads),
                        new Case(withListener, HotKey.class, "withListener", threads)),
                List.of(
                        new Ratio(UPDATE, ATOMIC, Goal.atLeast(0.25)),
                        new Ratio(UPDATE, COMPUTE, Goal.atLeast(0.5)),
                        new Ratio(withHandle, ATOMIC, null),
                        new Ratio(withHandle, COMPUTE, null),
                        new Ratio(withListener, ATOMIC, null),
                        new Ratio(withListener, COMPUTE, null)));
    }

    private static Suite hotKeyBatch() {
        return new Suite(
                "hot-key-batch",
                "One state, 50 threads × 20,000 updates, total time",
                null,
                List.of(
                        new Case(UPDATE, HotKeyBatch.class, "optimisticUpdate", 1),
                        new Case(ATOMIC, HotKeyBatch.class, "atomicReference", 1),
                        new Case(COMPUTE, HotKeyBatch.class, "concurrentHashMap", 1)),
                // The scores are times, so the goals are the inverse of the throughput goals.
                List.of(new Ratio(UPDATE, ATOMIC, Goal.atMost(4)), new Ratio(UPDATE, COMPUTE, Goal.atMost(2))));
    }

    private static Suite singleThread() {
        return new Suite(
                "single-thread",
                "One state, one thread",
                null,
                List.of(
                        new Case(UPDATE, HotKey.class, "optimisticUpdate", 1),
                        new Case(ATOMIC, HotKey.class, "atomicReference", 1),
                        new Case(COMPUTE, HotKey.class, "concurrentHashMap", 1)),
                List.of(new Ratio(UPDATE, ATOMIC, null), new Ratio(UPDATE, COMPUTE, null)));
    }

    private static Suite hotMap() {
        return new Suite(
                "hot-map",
                "50 entries of one topic, 50 threads, one entry per thread",
                null,
                List.of(
                        new Case("SyncMap.update", HotMap.class, "syncMap", HotKey.THREADS),
                        new Case(COMPUTE, HotMap.class, "concurrentHashMap", HotKey.THREADS)),
                List.of(new Ratio("SyncMap.update", COMPUTE, null)));
    }

    private static Suite read() {
        String get = "DistributedSync.get";
        String atomic = "AtomicReference.get";
        String caffeine = "Caffeine getIfPresent";
        return new Suite(
                "read",
                "Reading the local state, one thread",
                null,
                List.of(
                        new Case(get, LocalRead.class, "handleGet", 1),
                        new Case(atomic, LocalRead.class, "atomicReferenceGet", 1),
                        new Case(caffeine, LocalRead.class, "caffeineGetIfPresent", 1),
                        new Case("DistributedSync.versioned", LocalRead.class, "handleVersioned", 1)),
                List.of(new Ratio(get, atomic, Goal.atMost(2)), new Ratio(get, caffeine, null)));
    }

    private static Suite picks() {
        return new Suite(
                "picks",
                "Choosing one of 1,000 instances, each with 1 or 2 jobs, one thread",
                null,
                Stream.concat(
                                Arrays.stream(Picks.Strategy.values()).map(strategy -> pick(strategy.name(), strategy)),
                                Stream.of(
                                        pick("LEAST_CONNECTIONS, half are idle", Picks.Strategy.LEAST_CONNECTIONS)
                                                .with("jobs", "0"),
                                        pick("ROUND_ROBIN, one is ejected", Picks.Strategy.ROUND_ROBIN)
                                                .with("ejected", "1")))
                        .toList(),
                List.of());
    }

    private static Case pick(String label, Picks.Strategy strategy) {
        return new Case(label, Picks.class, "choose", 1, Map.of("strategy", strategy.name()), Goal.atMost(100));
    }

    private static Suite listeners() {
        String every = "1,000 EVERY listeners";
        String queue = "1,000 listeners with a queue each";
        return new Suite(
                "listeners",
                "Deliveries to 1,000 listeners of one topic",
                null,
                List.of(
                        new Case(every, Listeners.class, "everyListener", 1, Goal.atLeast(5)),
                        new Case(queue, Listeners.class, "queueEach", 1)),
                List.of(new Ratio(every, queue, null)));
    }

    private static Suite idleTopics() {
        Goal kilobyte = Goal.atMost(1_024);
        String updated = "one update each";
        String followed = "one update and an open handle each";
        String bare = "AtomicReference in a ConcurrentHashMap";
        return new Suite(
                "idle-topics",
                "100,000 idle topics, heap bytes per topic",
                "bytesPerTopic",
                List.of(
                        new Case(updated, IdleTopics.class, "updated", 1, kilobyte),
                        new Case(followed, IdleTopics.class, "updatedAndFollowed", 1, kilobyte),
                        new Case(bare, IdleTopics.class, "atomicReferences", 1)),
                List.of(new Ratio(updated, bare, null), new Ratio(followed, bare, null)));
    }

    private static Suite spi() {
        return new Suite(
                "spi",
                "The layers below the service, one thread, time per mutation",
                null,
                List.of(
                        new Case("TopicStore.commit, 1 put", Spi.class, "storeCommit", 1),
                        new Case("TopicStore.commit, 50 puts", Spi.class, "storeCommitOf50", 1),
                        new Case("LocalSyncBackend.commit, 1 put", Spi.class, "backendCommit", 1),
                        new Case("LocalSyncBackend.commit, 50 puts", Spi.class, "backendCommitOf50", 1),
                        new Case("LocalSyncBackend.read, 1 key", Spi.class, "backendRead", 1)),
                List.of());
    }
}
