package io.distsync.event;

import io.distsync.MapChange;
import io.distsync.MapEntry;
import io.distsync.MapListener;
import io.distsync.SyncMap;
import io.distsync.Versioned;
import io.distsync.backend.Scope;
import io.distsync.backend.Subscription;
import io.distsync.error.NotAppliedException;
import io.distsync.error.SyncException;
import io.distsync.event.ProjectionRecord.Commands;
import io.distsync.event.ProjectionRecord.Report;
import io.distsync.event.ProjectionRun.Role;
import io.distsync.internal.context.FirstLoad;
import io.distsync.internal.service.RecipeMap;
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
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's view of a {@link ProjectionRecord}. The report of a read model in memory stays in this node, so its shared
 * record shows no progress and prevents trimming.
 */
final class ProjectionControl implements MapListener<ProjectionRecord> {

    /* Threads. The dispatcher writes the followed record, and the projector writes the local report. Any thread reads. */

    private static final Logger log = LoggerFactory.getLogger(ProjectionControl.class);

    private final ProjectionDefinition<?> definition;
    private final SyncMap<ProjectionRecord> records;
    private final Scheduler scheduler;
    private final FirstLoad firstReplay;
    private final Semaphore wakeUps = new Semaphore(0);
    private final Set<Waiter> waiters = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean commandsChanged = new AtomicBoolean();
    private final StallClock activeClock = new StallClock();
    private final StallClock rebuildClock = new StallClock();
    private volatile ProjectionRecord followed = ProjectionRecord.INITIAL;
    private volatile boolean following;
    private volatile @Nullable List<?> takenInstructions;
    private volatile @Nullable Report localReport;
    private volatile @Nullable Role role;
    private volatile Runnable onRoleChanged = () -> {};
    private volatile BooleanSupplier ownerless = () -> false;

    private record Waiter(Version position, CompletableFuture<Void> future) {}

    ProjectionControl(ProjectionDefinition<?> definition, SyncMap<ProjectionRecord> records, Scheduler scheduler) {
        this.definition = definition;
        this.records = records;
        this.scheduler = scheduler;
        this.firstReplay = RecipeMap.of(records).newFirstLoad("projection", definition.name());
        this.role = definition.version() == 1 ? Role.OWNER : null;
    }

    /**
     * Follows the record.
     *
     * @param roleListener runs when the {@link #role} of this node has changed
     * @param lacksOwner tells whether the owners' election is known to have no leader
     */
    Subscription follow(Runnable roleListener, BooleanSupplier lacksOwner) {
        ownerless = lacksOwner;
        onRoleChanged = roleListener;
        return records.follow(Scope.keys(Set.of(definition.key())), Version.ABSENT, this);
    }

    @Override
    public void onSnapshot(List<MapEntry<ProjectionRecord>> entries, Version head) {
        ProjectionRecord record =
                entries.isEmpty() ? ProjectionRecord.INITIAL : entries.get(0).value();
        // A later snapshot may follow a loss of the record. The first one may only repeat what the projector has read.
        if (following || !record.instructions().equals(takenInstructions)) {
            commandsChanged.set(true);
        }
        onRecord(record);
        following = true;
        measureStall();
    }

    @Override
    public void onChanges(List<MapChange<ProjectionRecord>> changes) {
        changes.forEach(change -> onRecord(change.versioned().value()));
    }

    private void onRecord(ProjectionRecord record) {
        if (!record.instructions().equals(followed.instructions())) {
            commandsChanged.set(true);
        }
        followed = record;
        if (commandsChanged.get()) {
            wake();
        }
        measureStall();
        completeWaiters();
        Role next = record.mayOwn(definition.version()) ? Role.OWNER : Role.UPGRADER;
        if (next != role) {
            role = next;
            definition.events().threads().execute(onRoleChanged);
        }
    }

    /** Returns {@code null} while the role depends on a record that has not arrived. */
    @Nullable
    Role role() {
        return role;
    }

    /** Returns the last known record. The report of a running projector is newer than the stored report. */
    ProjectionRecord current() {
        Report local = localReport;
        return local == null ? followed : followed.with(local);
    }

    /** Returns the last known record, or reads the record if none has arrived yet. */
    ProjectionRecord currentOrStored() {
        return following || localReport != null
                ? current()
                : records.get(definition.key()).map(Versioned::value).orElse(ProjectionRecord.INITIAL);
    }

    /** Returns the wait for this node's projector to reach the end of the events. */
    FirstLoad firstReplay() {
        return firstReplay;
    }

    void command(UnaryOperator<Commands> change) {
        update(record -> record.with(change.apply(record.commands())));
    }

    ProjectionRecord update(UnaryOperator<ProjectionRecord> change) {
        return records.update(definition.key(), change).value();
    }

    /** Stores the start of an event handler, unless it has a checkpoint. */
    private void register(SideEffects<?> effects) {
        HandlerStart start = effects.start();
        Version position = start.find(definition.events().positions());
        update(record -> record.lacksCheckpoint() ? record.startingAt(position, start.epochMillis()) : record);
    }

    void tryRegister(SideEffects<?> effects) {
        try {
            register(effects);
        } catch (SyncException e) {
            log.debug("Failed to store the start of {}; its first owner stores it", definition, e);
        }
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
        takenInstructions = null;
        ProjectionRecord record = definition.model().isShared() ? takeOverShared(token) : takeOverInMemory();
        takenInstructions = record.instructions();
        return record;
    }

    private ProjectionRecord takeOverInMemory() {
        records.compareAndSet(definition.key(), Version.ABSENT, ProjectionRecord.INITIAL);
        ProjectionRecord stored =
                records.get(definition.key()).map(Versioned::value).orElse(ProjectionRecord.INITIAL);
        return stored.with(Objects.requireNonNullElse(localReport, ProjectionRecord.INITIAL.report()));
    }

    private ProjectionRecord takeOverShared(FencingToken token) {
        while (true) {
            ProjectionRecord record = updateAsOwner(
                    token.version(),
                    stored -> stored.with(stored.report().withToken(token.version()))
                            .writing(definition.model().identity()));
            if (!(definition.model() instanceof SideEffects<?> effects)) {
                return record;
            }
            if (!record.lacksCheckpoint()) {
                effects.continueAt(token, record);
                return record;
            }
            register(effects);
        }
    }

    /** Shows the report on this node only. {@code null} shows the stored report again. */
    void show(@Nullable Report report) {
        localReport = report;
        measureStall();
        completeWaiters();
    }

    /** Stores the report unless a newer owner has taken over the record. */
    void store(Report report) {
        if (definition.model() instanceof SideEffects<?> effects) {
            long millis = effects.checkpointMillis();
            updateAsOwner(report.token(), record -> record.with(report).withCheckpointMillis(millis));
        } else if (definition.model().isShared()) {
            updateAsOwner(report.token(), record -> record.with(report));
        }
        show(report);
    }

    /** Changes the record unless a newer owner has taken it over. */
    ProjectionRecord updateAsOwner(Version token, UnaryOperator<ProjectionRecord> change) {
        return update(record -> {
            if (record.report().token().isNewerThan(token)) {
                throw new NotAppliedException("projection " + definition + " has a newer owner");
            }
            return change.apply(record);
        });
    }

    void onEvents() {
        wake();
        measureStall();
    }

    /** Returns the time without progress. An upgrade counts only on the nodes that need it, because it may be abandoned. */
    Duration measureStall() {
        if (!following || definition.events().isClosed()) {
            return Duration.ZERO;
        }
        ProjectionRecord record = current();
        long last = definition.events().watch().totals().lastRevision();
        long now = definition.events().topic().time().nanos();
        Progress active = record.report().active();
        Progress rebuild = definition.version() > record.serving() ? record.rebuild() : record.requestedRebuild();
        boolean runs = !record.commands().stopped();
        boolean activeWaits = active.lag(last) > 0
                || record.commands().parkedRetries() != record.report().parkedRetries();
        boolean rebuildWaits = rebuild != null && rebuild.lag(last) > 0;
        return Duration.ofNanos(Math.max(
                activeClock.observe(runs && activeWaits ? active : null, now),
                rebuildClock.observe(runs && rebuildWaits ? rebuild : null, now)));
    }

    /** Returns whether an upgrade may switch. A startup that waits for events which no other node applies would never end otherwise. */
    boolean maySwitch() {
        return definition.events().work().readiness().isDone() || (!waiters.isEmpty() && ownerless.getAsBoolean());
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
        if (role == Role.UPGRADER) {
            wake();
        }
        var unused = waiter.future().whenComplete((result, failure) -> waiters.remove(waiter));
        completeIfProcessed(waiter);
        return waiter.future();
    }

    private void completeWaiters() {
        waiters.forEach(this::completeIfProcessed);
    }

    private void completeIfProcessed(Waiter waiter) {
        ProjectionRecord record = current();
        if (!waiter.position().isNewerThan(record.report().active().position())
                && !record.excludes(definition.model().identity())
                && waiters.remove(waiter)) {
            definition.events().topic().complete(() -> waiter.future().complete(null));
        }
    }

    void failWaiters(RuntimeException failure) {
        firstReplay.close();
        waiters.forEach(waiter -> waiter.future().completeExceptionally(failure));
    }
}
