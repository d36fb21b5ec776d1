package io.distsync.soak;

import com.sun.management.UnixOperatingSystemMXBean;
import io.distsync.SyncStatus.TopicStatus;
import io.distsync.soak.EventCounts.Result;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/** Samples the resource use of this process and of Redis. */
final class Sampler {

    /* Threads. The monitor guards the list of samples. Callers receive a copy. */

    /** The name prefixes of threads that the JVM starts and stops on its own. */
    private static final Set<String> JVM_THREADS = Set.of(
            "process reaper", "Common-Cleaner", "ForkJoinPool.commonPool", "Attach Listener", "Signal Dispatcher");

    private static final String LIBRARY_PREFIX = "distsync-";
    private static final int COLLECTIONS = 3;

    private final RunContext context;
    private final long start = System.nanoTime();
    private final List<Sample> samples = new ArrayList<>();

    Sampler(RunContext context) {
        this.context = context;
    }

    synchronized List<Sample> samples() {
        return List.copyOf(samples);
    }

    synchronized int taken() {
        return samples.size();
    }

    /** Takes and records a sample. */
    synchronized Sample read(String phase, Collection<Node> nodes, boolean collect) {
        if (collect) {
            for (int i = 0; i < COLLECTIONS; i++) {
                System.gc();
                LockSupport.parkNanos(Duration.ofMillis(20).toNanos()); // gives reference processing time to run
            }
        }
        List<Thread> threads = threads();
        Servers servers = context.servers();
        Sample sample = new Sample(
                Duration.ofNanos(System.nanoTime() - start).toSeconds(),
                phase,
                ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed(),
                collect,
                threads.size(),
                (int) threads.stream()
                        .filter(thread -> thread.getName().startsWith(LIBRARY_PREFIX))
                        .count(),
                kinds().size(),
                servers.info("clients", "connected_clients") - 1, // excludes this query's connection
                descriptors(),
                servers.number("DBSIZE"),
                keys(servers, "old:*").size(),
                servers.info("memory", "used_memory"),
                nodes.stream()
                        .mapToLong(node -> node.service().status().topics().stream()
                                .map(TopicStatus::name)
                                .distinct()
                                .count())
                        .sum(),
                context.operations().total(),
                context.operations().total(Result.UNKNOWN),
                context.faults().total());
        samples.add(sample);
        return sample;
    }

    private static long descriptors() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getOpenFileDescriptorCount()
                : -1;
    }

    // --- threads ----------------------------------------------------------------------------------------------------

    /** Returns the live threads, except for JVM-managed threads. */
    static List<Thread> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(Thread::isAlive)
                .filter(thread -> JVM_THREADS.stream().noneMatch(thread.getName()::startsWith))
                .toList();
    }

    /** Counts the threads by name, ignoring numbers and ids. */
    static Map<String, Integer> kinds() {
        return threads().stream()
                .collect(Collectors.toMap(
                        thread -> thread.getName()
                                .replaceAll("-[0-9a-f]{6,}-", "-#-")
                                .replaceAll("[0-9]+", "#"),
                        thread -> 1,
                        Integer::sum,
                        TreeMap::new));
    }

    // --- Redis ------------------------------------------------------------------------------------------------------

    static List<String> keys(Servers servers, String pattern) {
        return servers.keys(pattern);
    }

    /** Returns the number of leases in all topics. */
    static long leases(Servers servers) {
        return keys(servers, "lease:*").stream()
                .mapToLong(key -> servers.number("ZCARD", key))
                .sum();
    }
}
