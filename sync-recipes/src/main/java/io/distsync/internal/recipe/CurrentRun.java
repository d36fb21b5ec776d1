package io.distsync.internal.recipe;

import org.jspecify.annotations.Nullable;

/** Marks the threads that work for a job's run. A shutdown on such a thread must not wait for that run. */
public final class CurrentRun {

    private static final ThreadLocal<@Nullable RunState> CURRENT = new ThreadLocal<>();

    private CurrentRun() {}

    /** Returns the run for which this thread works. */
    public static @Nullable RunState get() {
        return CURRENT.get();
    }

    /** Marks this thread until it calls {@link #clear}. */
    public static void set(RunState run) {
        CURRENT.set(run);
    }

    /** Removes the mark of this thread. */
    public static void clear() {
        CURRENT.remove();
    }
}
