package io.distsync.event;

import io.distsync.MapChange;
import io.distsync.MapEntry;
import io.distsync.MapListener;
import io.distsync.SyncMap;
import io.distsync.Versioned;
import io.distsync.backend.Scope;
import io.distsync.backend.Subscription;
import io.distsync.error.NotAppliedException;
import io.distsync.event.ProjectionRecord.Commands;
import io.distsync.event.ProjectionRecord.Report;
import io.distsync.lease.FencingToken;
import io.distsync.time.Scheduler;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * This node's view of a {@link ProjectionRecord}. The report of a read model in memory stays in this node, so its shared
 * record shows no progress and prevents trimming.
 */
final class ProjectionControl implements MapListener<ProjectionRecord> {

    /* Threads. The dispatcher writes the followed record, and the projector writes the local report. Any thread reads. */

    private final ProjectionDefinition<?> definition;
    private final SyncMap<ProjectionRecord> records;
    private final Scheduler scheduler;
    private final Semaphore wakeUps = new Semaphore(0);
    private final Set<Waiter> waiters = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean commandsChanged = new AtomicBoolean();
    private volatile ProjectionRecord followed = ProjectionRecord.INITIAL;
    private volatile @Nullable Report localReport;

    private record Waiter(Version position, CompletableFuture<Void> future) {}

    ProjectionControl(ProjectionDefinition<?> definition, SyncMap<ProjectionRecord> records, Scheduler scheduler) {
        this.definition = definition;
        this.records = records;
        this.scheduler = scheduler;
    }

    Subscription follow() {
        return records.follow(Scope.keys(Set.of(definition.name())), Version.ABSENT, this);
    }

    @Override
    public void onSnapshot(List<MapEntry<ProjectionRecord>> entries, Version head) {
        commandsChanged.set(true);
        onRecord(entries.isEmpty() ? ProjectionRecord.INITIAL : entries.get(0).value());
    }

    @Override
    public void onChanges(List<MapChange<ProjectionRecord>> changes) {
        changes.forEach(change -> onRecord(change.versioned().value()));
    }

    private void onRecord(ProjectionRecord record) {
        if (!record.commands().equals(followed.commands())) {
            commandsChanged.set(true);
        }
        followed = record;
        if (commandsChanged.get()) {
            wake();
        }
        completeWaiters();
    }

    /** Returns the last known record. The report of a running projector is newer than the stored report. */
    ProjectionRecord current() {
        Report local = localReport;
        return local == null ? followed : new ProjectionRecord(followed.commands(), local);
    }

    void command(UnaryOperator<Commands> change) {
        records.update(
                definition.name(), record -> new ProjectionRecord(change.apply(record.commands()), record.report()));
    }

    /** Returns whether the commands may have changed since the last call. */
    boolean takeCommandsChanged() {
        return commandsChanged.getAndSet(false);
    }

    boolean hasChangedCommands() {
        return commandsChanged.get();
    }

    /** Creates the record if necessary, excludes the reports of earlier owners, and returns the stored record. */
    ProjectionRecord takeOver(FencingToken token) {
        if (definition.model().isShared()) {
            return updateReport(token.version(), report -> report.withToken(token.version()));
        }
        records.compareAndSet(definition.name(), Version.ABSENT, ProjectionRecord.INITIAL);
        ProjectionRecord stored =
                records.get(definition.name()).map(Versioned::value).orElse(ProjectionRecord.INITIAL);
        return new ProjectionRecord(
                stored.commands(), Objects.requireNonNullElse(localReport, ProjectionRecord.INITIAL.report()));
    }

    /** Shows the report on this node only. {@code null} shows the stored report again. */
    void show(@Nullable Report report) {
        localReport = report;
        completeWaiters();
    }

    /** Stores the report unless a newer owner has taken over the record. */
    void store(Report report) {
        if (definition.model().isShared()) {
            updateReport(report.token(), previous -> report);
        }
        show(report);
    }

    private ProjectionRecord updateReport(Version token, UnaryOperator<Report> change) {
        return records.update(definition.name(), record -> {
                    if (record.report().token().isNewerThan(token)) {
                        throw new NotAppliedException("projection " + definition + " has a newer owner");
                    }
                    return new ProjectionRecord(record.commands(), change.apply(record.report()));
                })
                .value();
    }

    void wake() {
        if (wakeUps.availablePermits() == 0) {
            wakeUps.release();
        }
    }

    /** Returns a future that is done after the delay, and wakes the projector then. */
    Future<?> wakeAfter(Duration delay) {
        CompletableFuture<Void> elapsed = new CompletableFuture<>();
        scheduler.schedule(
                () -> {
                    elapsed.complete(null);
                    wake();
                },
                delay);
        return elapsed;
    }

    /** Treats an interrupt as a wake-up, because only the end of its term may stop a projector. */
    void awaitWakeUp(Duration timeout) {
        try {
            boolean unused = wakeUps.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            wake();
        }
    }

    CompletableFuture<Void> whenProcessed(Version position) {
        Waiter waiter = new Waiter(position, new CompletableFuture<>());
        waiters.add(waiter);
        var unused = waiter.future().whenComplete((result, failure) -> waiters.remove(waiter));
        completeIfProcessed(waiter);
        return waiter.future();
    }

    private void completeWaiters() {
        waiters.forEach(this::completeIfProcessed);
    }

    private void completeIfProcessed(Waiter waiter) {
        if (!waiter.position().isNewerThan(current().report().active().position()) && waiters.remove(waiter)) {
            definition.events().topic().complete(() -> waiter.future().complete(null));
        }
    }

    void failWaiters(RuntimeException failure) {
        waiters.forEach(waiter -> waiter.future().completeExceptionally(failure));
    }
}
