package io.distsync.internal.context;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Measures the processor time of a changing set of threads. The state of a thread does not show whether it computes, because a thread that
 * waits for a socket is {@code RUNNABLE} too.
 */
final class ProcessorTime {

    /* Threads. Each thread adds and removes itself. One other thread reads the times. */

    private final Map<Long, AtomicLong> nanosByThread = new ConcurrentHashMap<>();

    /** Runs the work on this thread, and includes the thread meanwhile. */
    @SuppressWarnings("deprecation") // The replacement of getId needs JDK 19.
    void measure(Runnable work) {
        long id = Thread.currentThread().getId();
        nanosByThread.put(id, new AtomicLong());
        try {
            work.run();
        } finally {
            nanosByThread.remove(id);
        }
    }

    /** Returns the time that the threads have used since the last call, or {@link Long#MAX_VALUE} if the JVM cannot measure it. */
    long takeNanos() {
        try {
            ThreadMXBean threads = ManagementFactory.getThreadMXBean();
            long used = 0;
            for (Map.Entry<Long, AtomicLong> thread : nanosByThread.entrySet()) {
                long total = threads.getThreadCpuTime(thread.getKey());
                if (total < 0) {
                    return Long.MAX_VALUE;
                }
                used += total - thread.getValue().getAndSet(total);
            }
            return used;
        } catch (UnsupportedOperationException | LinkageError withoutManagementModule) {
            return Long.MAX_VALUE;
        }
    }
}
