package io.distsync.release;

import io.distsync.SyncService;
import io.distsync.admin.Action;
import io.distsync.admin.ResourceQuery;
import io.distsync.admin.SyncAdmin;
import io.distsync.backend.SyncBackend;
import io.distsync.backup.RestoreOptions;
import io.distsync.backup.SyncBackups;
import io.distsync.election.CandidateOptions;
import io.distsync.election.SyncElections;
import io.distsync.event.EventHandler;
import io.distsync.event.EventHandlerOptions;
import io.distsync.event.EventStore;
import io.distsync.event.FailurePolicy;
import io.distsync.job.JobOptions;
import io.distsync.job.JobSchedule;
import io.distsync.job.SyncJobs;
import io.distsync.version.Version;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/** Executes the commands for jobs, event handlers, the audit trail and backups. */
final class WorkerNode implements WorkerCommands {

    private static final Duration LEASE = Duration.ofSeconds(2);

    private final String owner;
    private final SyncBackend backend;
    private final SyncService service;
    private final Map<String, List<Long>> started = new HashMap<>();
    private final Map<String, List<Version>> handled = new HashMap<>();
    private final Map<String, EventHandler> handlers = new HashMap<>();
    private @Nullable SyncJobs jobs;

    WorkerNode(String owner, SyncBackend backend, SyncService service) {
        this.owner = owner;
        this.backend = backend;
        this.service = service;
    }

    private SyncJobs jobs() {
        if (jobs == null) {
            jobs = SyncJobs.builder(service).node(owner).build();
        }
        return jobs;
    }

    @Override
    public void schedule(String job, Duration period, Task task) {
        List<Long> dueTimes = started.computeIfAbsent(job, absent -> new CopyOnWriteArrayList<>());
        JobOptions options = JobOptions.defaults().withLease(LEASE).withRetries(0);
        jobs().schedule(job, JobSchedule.fixedRate(period), options, run -> {
            if (run.attempt() == 1) {
                dueTimes.add(run.due().toEpochMilli());
            }
            if (task == Task.FAILS) {
                throw new IllegalStateException("the test fails this run for Zoë");
            } else if (task == Task.HANGS) {
                new CountDownLatch(1).await();
            }
        });
    }

    @Override
    public void unschedule(String job) {
        jobs().unschedule(job);
    }

    @Override
    public void pauseJob(String job) {
        jobs().pause(job);
    }

    @Override
    public String jobStatus(String job) {
        return jobs().fetchStatus().stream()
                .filter(status -> status.name().equals(job))
                .map(status -> status.schedule() + " " + status.state() + " " + status.failures())
                .findAny()
                .orElseThrow();
    }

    @Override
    public List<Run> jobHistory(String job) {
        return jobs().history(job).stream()
                .map(run -> new Run(
                        run.node(),
                        run.due().toEpochMilli(),
                        run.attempt(),
                        run.outcome().name(),
                        List.of(run.manual(), run.started(), run.ended(), run.finished(), run.detail())
                                .toString()))
                .toList();
    }

    @Override
    public List<Long> startedHere(String job) {
        return List.copyOf(started.get(job));
    }

    @Override
    public void startHandler(String store) {
        List<Version> positions = handled.computeIfAbsent(store, absent -> new CopyOnWriteArrayList<>());
        EventHandlerOptions options = EventHandlerOptions.fromBeginning()
                .withFailurePolicy(FailurePolicy.PARK)
                .withRetryTime(Duration.ZERO);
        EventHandler handler =
                defineHandler(EventStore.open(service, store, EventNode.TYPES), options, (event, token) -> {
                    positions.add(event.position());
                    if (event.data().number() == EventCommands.POISON) {
                        throw new IllegalArgumentException("the test has poisoned this event");
                    }
                });
        handlers.put(store, handler);
        handler.start(SyncElections.builder(service)
                .owner(owner)
                .defaults(CandidateOptions.defaults().withLease(LEASE))
                .build());
    }

    /** Release 0.2.0 has another name for {@link EventStore#blockingHandler}. */
    private static <E> EventHandler defineHandler(
            EventStore<E> events, EventHandlerOptions options, EventHandler.Action<E> action) {
        try {
            return events.blockingHandler("mails", options, action);
        } catch (NoSuchMethodError absent) {
            try {
                return (EventHandler) EventStore.class
                        .getMethod("handler", String.class, EventHandlerOptions.class, EventHandler.Action.class)
                        .invoke(events, "mails", options, action);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    @Override
    public EventCommands.Progress handlerProgress(String store) {
        return EventNode.progress(handlers.get(store).status());
    }

    @Override
    public List<Version> handledHere(String store) {
        return List.copyOf(handled.get(store));
    }

    @Override
    public void audit(String resource) {
        admin().audit(new Action("locks", resource, "release", "holder", "7-1", Map.of()), "Zoë", "stuck", () -> {});
    }

    @Override
    public List<String> auditTrail(String resource) {
        return admin().list("audit", ResourceQuery.defaults().withFilter(resource)).resources().stream()
                .map(action -> action.details().toString())
                .toList();
    }

    private SyncAdmin admin() {
        return SyncAdmin.create(service, List.of(), owner);
    }

    @Override
    public void backUp(String file) {
        try {
            SyncBackups.of(backend).backUp(Path.of(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void restore(String file) {
        try {
            SyncBackups.of(backend)
                    .restore(Path.of(file), RestoreOptions.defaults().withLeaseWait(Duration.ZERO));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
