package io.distsync.internal.thread;

import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * Prepares daemon threads with the context class loader of the thread that has created this object. A pool starts its threads on demand, so they
 * would otherwise inherit the loader of any caller, such as a thread of the common pool that cannot see the application's classes.
 */
public final class DaemonThreads {

    private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();

    /** Returns a factory whose threads have this name. */
    public ThreadFactory named(String name) {
        return task -> prepare(new Thread(task, name));
    }

    /** Prepares a thread that has not started. */
    public Thread prepare(Thread thread) {
        thread.setDaemon(true);
        // The creator may itself have run on the common pool. An inherited loader is then the better choice.
        if (thread.getContextClassLoader() == null
                || (loader != null && loader != ClassLoader.getSystemClassLoader())) {
            thread.setContextClassLoader(loader);
        }
        return thread;
    }
}
