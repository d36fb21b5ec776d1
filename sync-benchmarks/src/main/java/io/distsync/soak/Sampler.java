package io.distsync.soak;

import com.sun.management.UnixOperatingSystemMXBean;
import io.distsync.SyncStatus.TopicStatus;
import io.distsync.backend.TopicDetails;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.management.JMException;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Samples the resource use of this process and of the store. */
final class Sampler {

    /* Threads. One thread at a time takes samples. */

    /** The threads that belong to the whole JVM: its own, the JDBC driver's cleaner, and the eight timers of Ratis. */
    private static final Pattern JVM_THREADS = Pattern.compile("process reaper|Common-Cleaner|ForkJoinPool.commonPool"
            + "|Attach Listener|Signal Dispatcher|CompletableFutureDelayScheduler|Cleaner-0|timer[0-7]$");

    private static final Logger log = LoggerFactory.getLogger(Sampler.class);

    private static final String LIBRARY_PREFIX = "distsync-";
    private static final int HISTOGRAM_LINES = 22;

    private final RunContext context;
    private final RunningNodes nodes;
    private final long start = System.nanoTime();

    Sampler(RunContext context, RunningNodes nodes) {
        this.context = context;
        this.nodes = nodes;
    }

    /** Measures the resources that can be read during a fault. */
    Sample underLoad() {
        return sample(new EnumMap<>(Resource.class));
    }

    /** Also measures the heap, and counts the contents of the store. */
    Sample whileIdle() {
        Map<Resource, Long> use = new EnumMap<>(Resource.class);
        context.repeat("the store lists its topics", () -> {
            Collection<TopicDetails> topics = nodes.first().storedTopics().values();
            use.put(Resource.TOPICS, (long) topics.size());
            use.put(
                    Resource.ENTRIES,
                    topics.stream().mapToLong(TopicDetails::entries).sum() - LargeMapRecipe.SIZE);
        });
        use.put(Resource.HEAP, liveHeap());
        return sample(use);
    }

    /**
     * Returns the size of the reachable objects, and logs their largest classes. Without {@code -XX:MarkSweepDeadRatio=0}, a
     * collector may leave gaps of up to 5 % of the heap, which count as {@code int} arrays.
     */
    private static long liveHeap() {
        System.gc(); // lets the cleaners run before the count
        RunContext.pause(Duration.ofMillis(100));
        String histogram = classHistogram();
        log.info(
                "The largest classes:\n{}",
                histogram.lines().limit(HISTOGRAM_LINES).collect(Collectors.joining("\n")));
        String total = histogram.strip();
        return Long.parseLong(total.substring(total.lastIndexOf(' ') + 1));
    }

    private static String classHistogram() {
        try {
            return (String) ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "gcClassHistogram",
                            new Object[] {new String[0]},
                            new String[] {String[].class.getName()});
        } catch (JMException e) {
            throw new IllegalStateException("This JVM has no class histogram", e);
        }
    }

    private Sample sample(Map<Resource, Long> use) {
        List<Thread> threads = threads();
        use.put(Resource.THREADS, (long) threads.size());
        use.put(
                Resource.LIBRARY_THREADS,
                threads.stream()
                        .filter(thread -> thread.getName().startsWith(LIBRARY_PREFIX))
                        .count());
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
            use.put(Resource.DESCRIPTORS, unix.getOpenFileDescriptorCount());
        }
        use.put(
                Resource.KNOWN_TOPICS,
                nodes.first().service().status().topics().stream()
                        .map(TopicStatus::name)
                        .distinct()
                        .count());
        use.putAll(context.store().measure());
        return new Sample(
                Duration.ofNanos(System.nanoTime() - start).toSeconds(),
                context.operations().total(),
                use);
    }

    /** Returns the live threads, except for those of the whole JVM. */
    static List<Thread> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(Thread::isAlive)
                .filter(thread -> !JVM_THREADS.matcher(thread.getName()).lookingAt())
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
}
