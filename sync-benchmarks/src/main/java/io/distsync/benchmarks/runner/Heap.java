package io.distsync.benchmarks.runner;

import java.lang.management.ManagementFactory;

/** The heap of this JVM. */
public final class Heap {

    private Heap() {}

    /** Returns the bytes that remain in use after a garbage collection. */
    public static long used() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
