package io.distsync.testsupport;

import java.util.List;
import java.util.stream.Stream;

/** JVM options for the processes that tests start. */
public final class ChildJvm {

    private ChildJvm() {}

    /**
     * Returns options that favour startup time over peak speed. Only Linux knows the option for huge pages, which saves
     * page faults.
     */
    public static List<String> shortLived(int heapMegabytes) {
        return withCollector(
                "Serial",
                "-Xmx" + heapMegabytes + "m",
                "-XX:TieredStopAtLevel=1",
                "-XX:CompileThresholdScaling=4",
                "-XX:MetaspaceSize=256m",
                "-XX:-UsePerfData",
                "-XX:+IgnoreUnrecognizedVMOptions",
                "-XX:+UseTransparentHugePages");
    }

    /**
     * Adds options that select a collector and deselect the others. {@code JAVA_TOOL_OPTIONS} may select another one, and a JVM with two
     * collectors does not start.
     */
    public static List<String> withCollector(String collector, String... options) {
        Stream<String> selection = Stream.of("G1", "Parallel", "Serial", "Shenandoah", "Z")
                .map(each -> "-XX:" + (each.equals(collector) ? "+" : "-") + "Use" + each + "GC");
        return Stream.concat(Stream.of(options), selection).toList();
    }
}
