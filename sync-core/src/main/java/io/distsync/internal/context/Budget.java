package io.distsync.internal.context;

import io.distsync.backend.Payload;
import io.distsync.internal.concurrent.MemoryBudget;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the heap of the calls of a service. Waiting calls and their arguments may take three eighths of the heap, beyond which a new call
 * fails. The entries and results of writes may take a further eighth, beyond which reads and functions wait. Thread-safe.
 */
public final class Budget {

    /** The operation, its future and its timer. */
    public static final int CALL_BYTES = 480;

    /** The header of a key, with its slot and its mutation. */
    public static final int KEY_BYTES = 160;

    private final MemoryBudget memory;
    private final AtomicLong callBytes = new AtomicLong();
    private final AtomicLong preferredBytes = new AtomicLong();
    private final AtomicLong workBytes = new AtomicLong();
    private final Set<Runnable> waiting = new LinkedHashSet<>(); // guarded by the monitor

    public Budget(MemoryBudget memory) {
        this.memory = memory;
    }

    /** Returns the size of a payload, which is 0 if it is absent or not encoded. */
    public static long sizeOf(@Nullable Payload payload) {
        return payload == null ? 0 : Math.max(0, payload.knownSize());
    }

    /** The views may take three quarters of the heap. */
    private long callLimit() {
        return memory.viewLimit() / 2;
    }

    public void addCall(long bytes, boolean isPreferred) {
        callBytes.addAndGet(bytes);
        if (isPreferred) {
            preferredBytes.addAndGet(bytes);
        }
    }

    /** Preferred calls may always take an eighth of the limit. */
    public boolean admitsCalls(boolean isPreferred) {
        return callBytes.get() <= callLimit() || (isPreferred && preferredBytes.get() <= callLimit() / 8);
    }

    public String describeRefusal(String topic) {
        return "topic '" + topic + "': the calls that wait on this node have reached their limit of "
                + (callLimit() >> 20)
                + " MiB of heap (overload); wait for earlier futures before you start more calls; it was not sent";
    }

    /** Changes the size of the entries and results. After a decrease, the caller calls {@link #resumeWaiting}. */
    public void addWork(long bytes) {
        workBytes.addAndGet(bytes);
    }

    /** Returns whether a function may run, or an entry may be read. The entries leave half of the room to the functions that use them up. */
    public boolean hasRoomForWork(boolean isRead) {
        return workBytes.get() < callLimit() / (isRead ? 6 : 3);
    }

    /** Runs the task once, after the next decrease. The task must not block. */
    public synchronized void awaitRoom(Runnable task) {
        waiting.add(task);
    }

    public void resumeWaiting() {
        List<Runnable> tasks;
        synchronized (this) {
            tasks = List.copyOf(waiting);
            waiting.clear();
        }
        tasks.forEach(Runnable::run);
    }
}
