package io.distsync.boot.internal.registry;

import io.distsync.boot.internal.Readiness;
import io.distsync.boot.internal.load.LoadGate;
import io.distsync.time.Scheduler;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;

/**
 * Tells whether callers should receive this instance. That follows the readiness state, except that the readiness timeout spares a slow runner.
 * Nothing spares a view that has not loaded.
 */
public final class InstanceReadiness
        implements BooleanSupplier, ApplicationListener<AvailabilityChangeEvent<?>>, AutoCloseable {

    /* Threads. Any thread may call. The monitor orders the decisions, and is not held while the listener runs. */

    private static final Duration POLL = Duration.ofMillis(100);

    private final ApplicationContext context;
    private final Readiness startup;
    private final LoadGate loads;
    private final Scheduler timer = Scheduler.threaded("distsync-instance-readiness");
    private @Nullable ReadinessState published;
    private volatile boolean isReady;
    private volatile Runnable onChange = () -> {};

    public InstanceReadiness(ApplicationContext context, Readiness startup, LoadGate loads) {
        this.context = context;
        this.startup = startup;
        this.loads = loads;
        startup.whenReadyOrTimedOut(this::update);
    }

    public void onChange(Runnable listener) {
        onChange = listener;
    }

    @Override
    public boolean getAsBoolean() {
        return isReady;
    }

    @Override
    public void onApplicationEvent(AvailabilityChangeEvent<?> event) {
        if (event.getState() instanceof ReadinessState state
                && !(event.getSource() instanceof LoadGate)
                && !(event.getSource() instanceof ApplicationContext source && !source.equals(context))) {
            synchronized (this) {
                published = state;
            }
            update();
        }
    }

    private void update() {
        boolean wasReady;
        synchronized (this) {
            wasReady = isReady;
            boolean accepts =
                    published == null ? startup.isReadyOrTimedOut() : published == ReadinessState.ACCEPTING_TRAFFIC;
            isReady = accepts && !loads.isShut();
            if (accepts && !isReady) {
                timer.schedule(this::update, POLL);
            }
        }
        if (isReady != wasReady) {
            onChange.run();
        }
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    @Override
    public void close() {
        timer.close();
    }
}
