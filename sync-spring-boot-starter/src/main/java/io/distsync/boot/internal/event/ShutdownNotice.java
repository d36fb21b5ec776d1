package io.distsync.boot.internal.event;

import io.distsync.boot.internal.AbstractLifecycle;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;

/**
 * Reports the first sign of a shutdown. Projections keep running until the web server has stopped, but executors and
 * other beans stop earlier, so a handler can fail through no fault of its event.
 */
public final class ShutdownNotice extends AbstractLifecycle
        implements ApplicationListener<ContextClosedEvent>, Ordered {

    private final ApplicationContext context;
    private final Runnable onShutdown;

    public ShutdownNotice(ApplicationContext context, Runnable onShutdown) {
        super(DEFAULT_PHASE);
        this.context = context;
        this.onShutdown = onShutdown;
    }

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (context.equals(event.getApplicationContext())) {
            onShutdown.run();
        }
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    /** Runs in the first phase that stops, because a context that only stops publishes no event beforehand. */
    @Override
    public void stop() {
        setRunning(false);
        onShutdown.run();
    }

    @Override
    public boolean isPauseable() {
        return false;
    }
}
