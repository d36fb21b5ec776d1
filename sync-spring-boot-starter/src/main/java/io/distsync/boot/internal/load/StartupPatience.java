package io.distsync.boot.internal.load;

import io.distsync.backend.BackendInfo;
import io.distsync.boot.internal.BackendDetails;
import io.distsync.internal.context.FirstLoad;
import java.time.Duration;
import org.springframework.beans.factory.config.BeanPostProcessor;

/**
 * Lets a constructor or a runner wait for its view as long as the start waits for the first loads, because a failed read ends the
 * start. It applies to the thread that creates it, until it is closed. It is a post-processor only to precede all other beans.
 */
public final class StartupPatience implements FirstLoad.Patience, BeanPostProcessor, AutoCloseable {

    /** The members of a cluster may start one after the other. */
    static final Duration MAJORITY_WAIT = Duration.ofMinutes(5);

    private final Duration loadWait;
    private volatile boolean closed;

    public StartupPatience(Duration loadWait) {
        this.loadWait = loadWait;
        FirstLoad.PATIENCE.set(this);
    }

    @Override
    public boolean lasts(BackendInfo store, boolean isDown, Duration waited) {
        boolean isRaft = store.name().equals("raft") && !loadWait.isZero();
        // A bean that survives its failed read must not make each later read wait again.
        if (waited.compareTo(loadWait) >= 0 && (!isRaft || waited.compareTo(MAJORITY_WAIT) >= 0)) {
            closed = true;
        }
        return !closed
                && (isRaft || !isDown)
                && !BackendDetails.declares(store, BackendInfo.REFUSED)
                && !isJvmExiting();
    }

    /** The shutdown hook of a context waits for its refresh, so a wait during the refresh must notice a signal itself. */
    static boolean isJvmExiting() {
        try {
            Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
            return false;
        } catch (IllegalStateException shutdownInProgress) {
            return true;
        }
    }

    @Override
    public void close() {
        closed = true;
        if (equals(FirstLoad.PATIENCE.get())) {
            FirstLoad.PATIENCE.remove();
        }
    }
}
