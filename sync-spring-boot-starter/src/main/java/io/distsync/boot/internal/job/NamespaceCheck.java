package io.distsync.boot.internal.job;

import io.distsync.SyncService;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.internal.recipe.JobClaims;
import io.distsync.job.JobStatus;
import io.distsync.job.SyncJobs;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;

/** Fails the start of a node without a namespace if another application schedules one of its jobs. */
public final class NamespaceCheck implements SmartLifecycle, ApplicationListener<ApplicationReadyEvent>, AutoCloseable {

    private static final String REMEDY = """
            To separate the jobs, set sync.jobs.namespace. Every job is a new one in a new namespace. So if this application has run \
            before, first stop its nodes between two due times, or restart them with sync.jobs.enabled=false, and only then start a node \
            with the namespace. If the application was renamed or shares its jobs on purpose, set sync.jobs.namespace=default.""";

    private final ApplicationContext context;
    private volatile @Nullable JobClaims claims;
    private final CompletableFuture<Void> started = new CompletableFuture<>();

    public NamespaceCheck(ApplicationContext context) {
        this.context = context;
    }

    /** Claims the jobs from the start of the context on. */
    public void watch(SyncJobs jobs, SyncService service, Duration lease) {
        JobClaims watched = new JobClaims(
                service,
                application(),
                lease,
                () -> jobs.status().stream()
                        .filter(JobStatus::local)
                        .map(JobStatus::name)
                        .collect(Collectors.toSet()));
        claims = watched;
        var unused = jobs.whenScheduled().runAfterBoth(started, watched::renewPeriodically);
    }

    /** The package of its main class tells an application without a name from others. */
    private String application() {
        return context.getEnvironment()
                .getProperty(
                        "spring.application.name",
                        AutoConfigurationPackages.has(context)
                                ? AutoConfigurationPackages.get(context).stream()
                                        .findFirst()
                                        .orElse("")
                                : "");
    }

    @Override
    public void start() {
        check();
        started.complete(null);
    }

    /** Checks the jobs that a runner has scheduled. */
    @Override
    public void onApplicationEvent(ApplicationReadyEvent event) {
        if (event.getApplicationContext().equals(context)) {
            check();
        }
    }

    private void check() {
        JobClaims watched = claims;
        if (watched != null) {
            watched.claim().ifPresent(conflict -> {
                throw new SyncConfigurationException(
                        "sync.jobs.namespace is not set, and " + conflict
                                + ". Each application would get only some of the due times.",
                        REMEDY);
            });
        }
    }

    @Override
    public void stop() {}

    @Override
    public boolean isRunning() {
        return started.isDone();
    }

    /** Precedes the web server. */
    @Override
    public int getPhase() {
        return 0;
    }

    @Override
    public void close() {
        JobClaims watched = claims;
        if (watched != null) {
            watched.close();
        }
    }
}
