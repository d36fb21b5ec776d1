package io.distsync.testsupport;

import java.util.List;

/** JVM options for the processes that tests start. */
public final class ChildJvm {

    private ChildJvm() {}

    /**
     * Returns options that favour startup time over peak speed. Only Linux knows the option for huge pages, which saves
     * page faults.
     */
    public static List<String> shortLived(int heapMegabytes) {
        return List.of(
                "-Xmx" + heapMegabytes + "m",
                "-XX:TieredStopAtLevel=1",
                "-XX:CompileThresholdScaling=4",
                "-XX:+UseSerialGC",
                "-XX:MetaspaceSize=256m",
                "-XX:-UsePerfData",
                "-XX:+IgnoreUnrecognizedVMOptions",
                "-XX:+UseTransparentHugePages");
    }
}
