package io.distsync.boot.internal;

import org.springframework.context.SmartLifecycle;

/**
 * A lifecycle with a fixed phase and a running flag. A subclass that overrides {@link #start} or {@link #stop()} sets the
 * flag itself, before or after its work.
 */
public abstract class AbstractLifecycle implements SmartLifecycle {

    private final int phase;
    private volatile boolean running;

    protected AbstractLifecycle(int phase) {
        this.phase = phase;
    }

    @Override
    public void start() {
        running = true;
    }

    @Override
    public void stop() {
        running = false;
    }

    protected final void setRunning(boolean running) {
        this.running = running;
    }

    @Override
    public final boolean isRunning() {
        return running;
    }

    @Override
    public final int getPhase() {
        return phase;
    }
}
