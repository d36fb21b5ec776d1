package io.distsync.boot.internal.load;

import io.distsync.time.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.SmartApplicationListener;

/**
 * Keeps traffic away from one context until its listener methods and views have their first contents.
 *
 * <p>The gate takes effect when the application first accepts traffic, and opens for good once no load is unfinished.
 * {@link GatedAvailability} derives the readiness state from the gate. The gate
 * publishes {@code ACCEPTING_TRAFFIC} when it opens, unless the application itself refuses traffic. It publishes {@code
 * REFUSING_TRAFFIC} only for another availability bean, because applications stop their work at that event.
 */
public final class LoadGate implements SmartApplicationListener, SmartLifecycle, AutoCloseable {

    /* Threads. Any thread may call isShut(). Only the timer's thread publishes, so the events of the gate are ordered. */

    /** Follows the phase of the listener methods, and precedes that of the web server. */
    private static final int PHASE = DEFAULT_PHASE - 3071;

    private final ConfigurableApplicationContext context;
    private final PendingLoads loads;
    private final Duration startWait;
    private final Scheduler timer;
    private final AtomicBoolean polling = new AtomicBoolean();
    private volatile @Nullable GatedAvailability availability;
    private volatile @Nullable AvailabilityChangeEvent<?> applicationState;
    private volatile boolean publishesRefusal;
    private volatile boolean finished;
    private volatile boolean closed;

    /** The event of the application that this gate has contradicted. */
    private @Nullable AvailabilityChangeEvent<?> contradicted;

    /**
     * @param startWait the time for which the start of the context waits for the loads
     * @param timer a scheduler that this object closes
     */
    public LoadGate(ConfigurableApplicationContext context, PendingLoads loads, Duration startWait, Scheduler timer) {
        this.context = context;
        this.loads = loads;
        this.startWait = startWait;
        this.timer = timer;
    }

    /** A shutdown stops the listeners, which must not count as the end of their loads. */
    public boolean isShut() {
        return closed ? !finished : !awaited().isEmpty();
    }

    private List<AwaitedLoad> awaited() {
        List<AwaitedLoad> unfinished = finished ? List.of() : loads.unfinished();
        if (unfinished.isEmpty() && !closed) {
            finished = true;
        }
        return unfinished;
    }

    @Override
    public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
        return type == ContextRefreshedEvent.class
                || type == ContextClosedEvent.class
                || AvailabilityChangeEvent.class.isAssignableFrom(type);
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        if (event instanceof AvailabilityChangeEvent<?> change) {
            if (change.getState() instanceof ReadinessState && !(change.getSource() instanceof LoadGate)) {
                onReadiness(change);
            }
        } else if (event instanceof ContextRefreshedEvent && context.equals(event.getSource())) {
            loads.onRefreshed();
            availability = context.getBeanProvider(GatedAvailability.class).getIfUnique();
            publishesRefusal = context.getBeanProvider(ApplicationAvailability.class).stream()
                    .anyMatch(bean -> !(bean instanceof GatedAvailability));
            context.addApplicationListener(new LastListener());
        } else if (event instanceof ContextClosedEvent && context.equals(event.getSource())) {
            closed = true;
            timer.close();
        }
    }

    private void onReadiness(AvailabilityChangeEvent<?> change) {
        applicationState = change;
        GatedAvailability gated = availability;
        if (gated != null && acceptsTraffic(change)) {
            gated.add(this);
        }
    }

    private static boolean acceptsTraffic(@Nullable ApplicationEvent event) {
        return event instanceof AvailabilityChangeEvent<?> change
                && change.getState() == ReadinessState.ACCEPTING_TRAFFIC;
    }

    private void poll() {
        List<AwaitedLoad> awaited = awaited();
        boolean isLast = finished && awaited.isEmpty();
        if (!isLast) {
            timer.schedule(this::poll, PendingLoads.POLL);
        }
        loads.poll(awaited);
        announce(!awaited.isEmpty());
        if (isLast) {
            timer.close();
        }
    }

    @SuppressWarnings("ReferenceEquality") // An event has no value to compare.
    private void announce(boolean shut) {
        AvailabilityChangeEvent<?> state = applicationState;
        if (!closed && acceptsTraffic(state) && shut != (contradicted == state)) {
            contradicted = shut ? state : null;
            if (!shut || publishesRefusal) {
                AvailabilityChangeEvent.publish(
                        context, this, shut ? ReadinessState.REFUSING_TRAFFIC : ReadinessState.ACCEPTING_TRAFFIC);
            }
        }
    }

    /** Waits for the loads, unless the store is down. Preserves the interrupt flag. */
    @Override
    public void start() {
        for (Duration left = startWait; left.compareTo(Duration.ZERO) > 0; left = left.minus(PendingLoads.POLL)) {
            List<AwaitedLoad> awaited = loads.unfinished();
            loads.poll(awaited);
            if (loads.running(awaited).isEmpty() || StartupPatience.isJvmExiting()) {
                return;
            }
            try {
                Thread.sleep(PendingLoads.POLL.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    @Override
    public void stop() {}

    /** Nothing needs to be stopped. */
    @Override
    public boolean isRunning() {
        return false;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    /** The gate must be in place before the availability bean receives an event. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    /** A parent context outlives this gate. Any other context keeps refusing traffic to its end. */
    @Override
    public void close() {
        closed = true;
        timer.close();
        GatedAvailability gated = availability;
        if (gated != null
                && context.getBeanFactory().getBeanNamesForType(GatedAvailability.class, false, false).length == 0) {
            gated.remove(this);
        }
    }

    /** Starts the polls after the application's listeners have received its event, so that they receive the gate's event second. */
    private final class LastListener implements SmartApplicationListener {

        @Override
        public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
            return AvailabilityChangeEvent.class.isAssignableFrom(type);
        }

        @Override
        public void onApplicationEvent(ApplicationEvent event) {
            if (acceptsTraffic(event) && polling.compareAndSet(false, true)) {
                if (isShut()) {
                    if (!publishesRefusal) {
                        contradicted = applicationState; // The load may end before the first poll.
                    }
                    timer.schedule(LoadGate.this::poll, Duration.ZERO);
                }
            }
        }

        @Override
        public boolean supportsAsyncExecution() {
            return false;
        }
    }
}
