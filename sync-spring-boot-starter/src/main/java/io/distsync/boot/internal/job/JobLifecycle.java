package io.distsync.boot.internal.job;

import io.distsync.boot.internal.AbstractLifecycle;
import io.distsync.boot.internal.BackgroundWork;
import io.distsync.boot.internal.Readiness;
import io.distsync.internal.concurrent.ShutdownDeadline;
import io.distsync.internal.recipe.CurrentRun;
import io.distsync.job.SyncJobs;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Lets jobs run while the context runs. Scheduled runs wait for {@link Readiness}, but a runner can trigger a job. This
 * bean stops before the web server and the shard groups, so a running job keeps everything that it uses.
 */
public final class JobLifecycle extends AbstractLifecycle
        implements BackgroundWork, ApplicationListener<ApplicationContextEvent> {

    private static final int PHASE = DEFAULT_PHASE - 128;

    private final SyncJobs jobs;
    private final ApplicationContext context;
    private final Readiness readiness;
    private final boolean enabled;
    private boolean refreshed;
    private boolean accepting;
    private CompletableFuture<?> stopped = CompletableFuture.completedFuture(null);

    public JobLifecycle(SyncJobs jobs, ApplicationContext context, Readiness readiness, boolean enabled) {
        super(PHASE);
        this.jobs = jobs;
        this.context = context;
        this.readiness = readiness;
        this.enabled = enabled;
    }

    @Override
    public synchronized void start() {
        setRunning(true);
        if (enabled && refreshed) {
            accepting = true;
            admit();
        }
    }

    private synchronized void admit() {
        if (!accepting) {
            return;
        }
        if (readiness.isReadyOrTimedOut()) {
            jobs.start();
        } else {
            jobs.startOnRequest();
        }
    }

    @Override
    public CompletableFuture<?> whenDefined() {
        // A mock of the jobs returns null.
        return Objects.requireNonNullElseGet(enabled ? jobs.whenScheduled() : null, CompletableFuture::new);
    }

    @Override
    public synchronized void onApplicationEvent(ApplicationContextEvent event) {
        if (!event.getApplicationContext().equals(context)) {
            return;
        }
        if (event instanceof ContextRefreshedEvent) {
            refreshed = true;
            readiness.whenReadyOrTimedOut(this::admit);
            if (isRunning()) {
                start();
            }
        } else if (event instanceof ContextClosedEvent) { // Earlier phases can take long to stop.
            var unused = drain();
        }
    }

    @Override
    public void stop() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        stop(() -> done.complete(null));
        done.join();
    }

    @Override
    public void stop(Runnable callback) {
        setRunning(false);
        CompletableFuture<?> drained = drain();
        if (CurrentRun.get() != null) { // A job that closes the application would wait for itself.
            callback.run();
        } else {
            ShutdownDeadline.whenOver(drained, () -> true, callback);
        }
    }

    private synchronized CompletableFuture<?> drain() {
        if (accepting) {
            accepting = false;
            // A mock of the jobs returns null.
            stopped = Objects.requireNonNullElse(jobs.stop(), stopped);
        }
        return stopped;
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }
}
