package io.distsync.boot.internal;

import io.distsync.internal.log.LogEvent;
import io.distsync.internal.message.Text;
import io.distsync.time.Scheduler;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.SmartApplicationListener;

/**
 * The moment from which one context may start scheduled runs and take work over from other nodes.
 *
 * <p>The context of a {@code SpringApplication} is ready when it first accepts traffic, which follows its runners. Any other
 * context is ready once it is refreshed and its parent is ready. A context that closes earlier never becomes ready. A stop or a
 * pause does not end the readiness.
 *
 * <p>A runner may never return, so work can choose to wait only until a timeout. Work that displaces other nodes must not, because
 * a slow runner can still fail. Thread-safe.
 */
public final class Readiness implements SmartApplicationListener, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(Readiness.class);

    /** The bean that {@code SpringApplication} registers in each context that it runs. */
    private static final String ARGUMENTS = "springApplicationArguments";

    private static final Duration REPORT_AFTER = Duration.ofSeconds(10);

    private final ApplicationContext context;
    private final Duration timeout;
    private final Scheduler timer;
    private final Gate ready = new Gate();
    private final Gate readyOrTimedOut = new Gate();
    private volatile boolean late;
    private volatile boolean refreshed;
    private volatile boolean closed;

    /** @param timer a scheduler that this object closes */
    public Readiness(ApplicationContext context, Duration timeout, Scheduler timer) {
        this.context = context;
        this.timeout = timeout;
        this.timer = timer;
    }

    /** Returns whether the context has become ready. */
    public boolean isReady() {
        return ready.isOpen();
    }

    /** Returns whether the context has become ready, or the timeout has elapsed. */
    public boolean isReadyOrTimedOut() {
        return readyOrTimedOut.isOpen();
    }

    /** Returns whether background work has been waiting for so long that an operator should know. */
    public boolean isLate() {
        return late && !isReadyOrTimedOut();
    }

    /** Runs the action once when the context is ready, which may be now. The action must not block. */
    public void whenReady(Runnable action) {
        ready.whenOpen(action);
    }

    /** Like {@link #whenReady}, but also runs the action when the timeout has elapsed. */
    public void whenReadyOrTimedOut(Runnable action) {
        readyOrTimedOut.whenOpen(action);
    }

    @Override
    public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
        return ApplicationContextEvent.class.isAssignableFrom(type)
                || AvailabilityChangeEvent.class.isAssignableFrom(type);
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        if (event.getSource() instanceof ApplicationContext source && !source.equals(context)) {
            return;
        }
        if (event instanceof ContextRefreshedEvent && !refreshed) {
            refreshed = true;
            onRefresh();
        } else if (event instanceof ContextClosedEvent) {
            close();
        } else if (refreshed
                && event instanceof AvailabilityChangeEvent<?> change
                && change.getState() == ReadinessState.ACCEPTING_TRAFFIC) {
            becomeReady();
        }
    }

    private void onRefresh() {
        if (context.containsLocalBean(ARGUMENTS)) {
            timer.schedule(this::reportDelay, REPORT_AFTER);
            timer.schedule(this::stopWaiting, timeout);
            return;
        }
        ApplicationContext parent = context.getParent();
        Readiness ofParent =
                parent == null ? null : parent.getBeanProvider(Readiness.class).getIfUnique();
        if (ofParent == null) {
            becomeReady();
        } else {
            ofParent.whenReady(this::becomeReady);
            ofParent.whenReadyOrTimedOut(this::endWait);
        }
    }

    private boolean delaysWork() {
        return !isReadyOrTimedOut() && BackgroundWork.awaitsReadinessIn(context);
    }

    private void reportDelay() {
        if (delaysWork()) {
            late = true;
            LogEvent.READINESS_AWAITED
                    .on(log)
                    .log(
                            "Projection switches wait for the application's runners, and so do scheduled runs and event handlers for up to {}."
                                    + " A runner that does not return should publish ReadinessState.ACCEPTING_TRAFFIC",
                            Text.of(timeout));
        }
    }

    private void stopWaiting() {
        if (delaysWork() && !timeout.isZero()) {
            LogEvent.READINESS_TIMED_OUT
                    .on(log)
                    .log(
                            "Starting scheduled runs and event handlers, although the application is not ready"
                                    + " after sync.lifecycle.readiness-timeout ({}). Projection switches keep waiting",
                            Text.of(timeout));
        }
        endWait();
    }

    private void becomeReady() {
        if (!closed) {
            ready.open();
            endWait();
        }
    }

    private void endWait() {
        if (!closed) {
            readyOrTimedOut.open();
            timer.close();
        }
    }

    @Override
    public void close() {
        closed = true;
        timer.close();
    }

    /** Runs each action once. Unlike a future, it does not swallow their exceptions. */
    private static final class Gate {

        private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
        private volatile boolean open;

        boolean isOpen() {
            return open;
        }

        void whenOpen(Runnable action) {
            waiting.add(action);
            if (open) {
                open();
            }
        }

        void open() {
            open = true;
            for (Runnable action = waiting.poll(); action != null; action = waiting.poll()) {
                action.run();
            }
        }
    }
}
