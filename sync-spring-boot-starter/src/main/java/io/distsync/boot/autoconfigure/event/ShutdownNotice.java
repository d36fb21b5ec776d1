package io.distsync.boot.autoconfigure.event;

import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;

/**
 * Reports the first sign of a shutdown. Projections keep running until the web server has stopped, but executors and
 * other beans stop earlier, so a handler can fail through no fault of its event.
 */
final class ShutdownNotice implements SmartLifecycle, ApplicationListener<ContextClosedEvent>, Ordered {

    private final ApplicationContext context;
    private final Runnable onShutdown;
    private volatile boolean running;

    ShutdownNotice(ApplicationContext context, Runnable onShutdown) {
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

    @Override
    public void start() {
        running = true;
    }

    /** Runs in the first phase that stops, because a context that only stops publishes no event beforehand. */
    @Override
    public void stop() {
        running = false;
        onShutdown.run();
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public boolean isPauseable() {
        return false;
    }
}
