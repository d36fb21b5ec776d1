package io.distsync.soak;

import com.sun.management.UnixOperatingSystemMXBean;
import io.distsync.SyncStatus.TopicStatus;
import io.distsync.soak.Tally.End;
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
final class Gauge {

    /* Threads. The monitor guards the list of samples. Callers receive a copy. */

    /** The name prefixes of threads that the JVM starts and stops on its own. */
    private static final Set<String> OF_THE_JVM = Set.of(
            "process reaper", "Common-Cleaner", "ForkJoinPool.commonPool", "Attach Listener", "Signal Dispatcher");

    private static final String OURS = "distsync-";
    private static final int COLLECTIONS = 3;

    private final World world;
    private final long start = System.nanoTime();
    private final List<Reading> readings = new ArrayList<>();

    Gauge(World world) {
        this.world = world;
    }

    synchronized List<Reading> readings() {
        return List.copyOf(readings);
    }

    synchronized int taken() {
        return readings.size();
    }

    /** Takes and records a sample. */
    synchronized Reading read(String phase, Collection<Member> members, boolean collect) {
        if (collect) {
            for (int i = 0; i < COLLECTIONS; i++) {
                System.gc();
                LockSupport.parkNanos(Duration.ofMillis(20).toNanos()); // gives reference processing time to run
            }
        }
        List<Thread> threads = threads();
        Site site = world.site();
        Reading reading = new Reading(
                Duration.ofNanos(System.nanoTime() - start).toSeconds(),
                phase,
                ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed(),
                collect,
                threads.size(),
                (int) threads.stream()
                        .filter(thread -> thread.getName().startsWith(OURS))
                        .count(),
                kinds().size(),
                site.info("clients", "connected_clients") - 1, // excludes this query's connection
                descriptors(),
                site.number("DBSIZE"),
                keys(site, "old:*").size(),
                site.info("memory", "used_memory"),
                members.stream()
                        .mapToLong(member -> member.service().status().topics().stream()
                                .map(TopicStatus::name)
                                .distinct()
                                .count())
                        .sum(),
                world.operations().total(),
                world.operations().total(End.UNKNOWN),
                world.faults().total());
        readings.add(reading);
        return reading;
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
                .filter(thread -> OF_THE_JVM.stream().noneMatch(thread.getName()::startsWith))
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

    static List<String> keys(Site site, String pattern) {
        return site.keys(pattern);
    }

    /** Returns the number of leases in all topics. */
    static long leases(Site site) {
        return keys(site, "lease:*").stream()
                .mapToLong(key -> site.number("ZCARD", key))
                .sum();
    }
}
