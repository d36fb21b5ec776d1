package io.distsync.boot.internal.restore;

import io.distsync.internal.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Interrupts a thread if the JVM shuts down before {@link #close()}. Spring's own shutdown hook waits for the end of the startup, so
 * SIGTERM would not end a restore.
 */
final class ShutdownInterrupt implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(StartupRestore.class);

    private final Thread worker = Thread.currentThread();
    private final Thread hook = new Thread(this::interrupt, "distsync-restore-stop");
    private boolean closed;
    private boolean happened;

    private ShutdownInterrupt() {}

    static ShutdownInterrupt ofCurrentThread() {
        ShutdownInterrupt interrupt = new ShutdownInterrupt();
        try {
            Runtime.getRuntime().addShutdownHook(interrupt.hook);
        } catch (IllegalStateException shuttingDown) {
            interrupt.interrupt();
        }
        return interrupt;
    }

    private synchronized void interrupt() {
        if (!closed) {
            happened = true;
            // The JVM may halt before Spring Boot has reported the failed start.
            LogEvent.RESTORE_STOPPED
                    .on(log)
                    .log("The process was stopped during the restore. Start it with the same file to continue");
            worker.interrupt();
        }
    }

    synchronized boolean hasHappened() {
        return happened;
    }

    /** Clears the interrupt, so that the worker can close the store properly. */
    @Override
    public synchronized void close() {
        closed = true;
        if (happened) {
            Thread.interrupted();
        }
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException shuttingDown) {
            // The hook has run, or it has no effect.
        }
    }
}
