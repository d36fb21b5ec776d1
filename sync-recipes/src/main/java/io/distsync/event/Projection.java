package io.distsync.event;

import io.distsync.backend.Subscription;
import io.distsync.election.ElectionView;
import io.distsync.election.Leader;
import io.distsync.election.SyncElections;
import io.distsync.error.RejectedException;
import io.distsync.error.ServiceClosedException;
import io.distsync.event.internal.format.Keys;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.message.Text;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies all events of an event store to a {@link ReadModel}, in order and exactly once. Every node defines the same
 * projection, and an election chooses the owner that writes. Thread-safe.
 *
 * <p>Any node can give commands. They are stored, so they apply to the whole cluster and outlast restarts. A command
 * returns when it is stored, and takes effect after the owner's current batch of events.
 *
 * <p>A projection with a higher {@linkplain ProjectionOptions#withVersion version} rebuilds the read model by itself.
 */
public final class Projection implements EventConsumer {

    /* Threads. The monitor guards the resources and the run, and is not held while a handler is awaited. */

    private static final Logger log = LoggerFactory.getLogger(Projection.class);
    private static final Duration START_TIME = Duration.ofMinutes(2);
    private static final String NOT_STARTED =
            "this node has defined it but not started it; declare it as a bean, or call start or close";

    private final ProjectionDefinition<?> definition;
    private final ProjectionControl control;
    private final EventHandler handler = new EventHandler(this);
    private final Deque<Subscription> resources = new ArrayDeque<>();
    private final CompletableFuture<Void> admitted = new CompletableFuture<>();
    private CompletableFuture<Void> left = CompletableFuture.completedFuture(null);
    private volatile @Nullable ProjectionRun<?> run;
    private volatile List<ElectionView> views = List.of();
    private volatile boolean started;
    private volatile boolean closed;

    Projection(ProjectionDefinition<?> definition, ProjectionControl control, Subscription registration) {
        this.definition = definition;
        this.control = control;
        resources.push(registration);
        resources.push(definition.events().topic().timer().schedule(this::warnUnlessStarted, START_TIME)::cancel);
        attachMemoryModel(definition);
    }

    private <E> void attachMemoryModel(ProjectionDefinition<E> own) {
        if (own.model() instanceof MemoryReadModel<E, ?> memory) {
            memory.attach(own, control.firstReplay(), this::isReplaying, this::hasFailedAtEvent);
            control.firstReplay().delayReadinessWhile(() -> started && !isHalted());
        }
    }

    private boolean hasFailedAtEvent() {
        ProjectionRecord record = control.current();
        return record.state() == ProjectionStatus.State.FAILED
                && !record.report().active().gone();
    }

    private void warnUnlessStarted() {
        if (!started) {
            LogEvent.PROJECTION_NOT_STARTED.on(log).log("Projection {} does not run: {}", definition, NOT_STARTED);
        }
    }

    private boolean lacksOwner() {
        return views.stream()
                .limit(1)
                .anyMatch(owners -> owners.isLoaded() && owners.leader().isEmpty());
    }

    private boolean isReplaying() {
        return run != null && !isHalted();
    }

    private boolean isHalted() {
        ProjectionStatus.State state = control.current().state();
        return state == ProjectionStatus.State.STOPPED || state == ProjectionStatus.State.FAILED;
    }

    /** Returns the name that identifies the projection within its event store. */
    @Override
    public String name() {
        return definition.name();
    }

    /**
     * Makes this node a candidate for the ownership, or starts this node's copy of a read model in memory. Does not block.
     * A second call has no effect.
     *
     * @param elections supplies the owner's name and lease
     */
    @Override
    public Projection start(SyncElections elections) {
        return startAfter(elections, CompletableFuture.completedFuture(null));
    }

    synchronized Projection startAfter(SyncElections elections, CompletionStage<?> ready) {
        Objects.requireNonNull(elections, "elections");
        if (closed) {
            throw closedException();
        }
        ready.thenRun(() -> admitted.complete(null));
        if (started) {
            return this;
        }
        Runner runner = new Runner(definition.inContainer(), elections);
        resources.push(control.follow(runner::onRoleChanged, this::lacksOwner));
        resources.push(definition.events().watch().open(null, control::onEvents));
        if (definition.model().isShared()) {
            views = (definition.version() == 1
                            ? Stream.of(definition.election())
                            : Stream.of(definition.election(), definition.upgradeElection()))
                    .map(elections::observe)
                    .toList();
            views.forEach(view -> resources.push(view::close));
        }
        resources.push(work().register(runner));
        if (admitted.isDone()) {
            runner.resume();
        } else {
            var unused = admitted.thenRun(runner::resume);
        }
        started = true;
        return this;
    }

    /** Returns the last known status, without I/O. */
    @Override
    public ProjectionStatus status() {
        ProjectionRecord record = control.current();
        String owner = views.stream()
                .filter(ElectionView::isLoaded)
                .flatMap(view -> view.leader().stream())
                .map(Leader::owner)
                .findFirst()
                .orElse(null);
        boolean runs = started && !closed && (views.isEmpty() ? run != null : owner != null);
        long lastRevision = definition.events().watch().totals().lastRevision();
        Progress rebuild = record.rebuild();
        String conflict = conflictWith(record, runs);
        ProjectionStatus.State state = runs ? record.state() : ProjectionStatus.State.WAITING;
        String problem = record.generations()
                .flatMap(each -> definition.model().damage(each.generation()).stream())
                .findFirst()
                .orElse(record.problemFor(definition.version()));
        if (problem == null) {
            problem = started || closed ? stallProblem() : NOT_STARTED;
            if (problem != null && state == ProjectionStatus.State.RUNNING) {
                state = ProjectionStatus.State.WAITING;
            }
        }
        return new ProjectionStatus(
                definition.events().name(),
                name(),
                conflict == null ? state : ProjectionStatus.State.FAILED,
                owner,
                conflict == null ? problem : conflict,
                record.report().active().status(lastRevision),
                rebuild == null ? null : rebuild.status(lastRevision));
    }

    /** {@inheritDoc} */
    @Override
    public Duration timeWithoutProgress() {
        return closed ? Duration.ZERO : control.measureStall();
    }

    @Nullable
    String stallProblem() {
        Duration limit = definition.options().stallTime();
        return timeWithoutProgress().compareTo(limit) < 0
                ? null
                : "events have waited for more than " + Text.of(limit)
                        + " without progress; check that it has an owner, whose log names the event";
    }

    /** Returns the reason why this node's read model receives no events, if the projection has built another. */
    private @Nullable String conflictWith(ProjectionRecord record, boolean runs) {
        String identity = definition.model().identity();
        ModelBinding binding = record.binding();
        return runs && identity != null && binding != null && binding.excludes(identity)
                ? binding.problemFor(identity)
                : null;
    }

    /**
     * Returns a future that completes when the active generation has passed the position, so that a caller can read its
     * own writes. It fails only if the projection closes; limit the wait with {@link CompletableFuture#orTimeout}.
     */
    @Override
    public CompletableFuture<Void> whenProcessed(Version position) {
        CompletableFuture<Void> processed = control.whenProcessed(Objects.requireNonNull(position, "position"));
        if (closed) {
            processed.completeExceptionally(closedException());
        } else if (!processed.isDone()) {
            admitted.complete(null);
        }
        return processed;
    }

    /** Stops processing, including a rebuild, until {@link #resume()}. */
    @Override
    public void stop() {
        control.command(ProjectionRecord.Commands::stop);
    }

    /** Continues after {@link #stop()}, and tries a failed event again. */
    @Override
    public void resume() {
        control.command(ProjectionRecord.Commands::resume);
    }

    /**
     * Replays all events into a new generation. The active generation stays current and serves reads until the
     * new generation has caught up. A second call restarts the rebuild.
     *
     * <p>If this node has a higher version than the active generation, the call restarts the rebuild for that version.
     * A call on an older node also restarts it, and rebuilds the old version too.
     *
     * <p>If a concurrent trim overtakes this call, the rebuild fails in {@link #status()} and replaces nothing.
     *
     * @throws RejectedException if the event store was trimmed. No rebuild starts; see {@link #rebuildAcceptingLoss}
     */
    public void rebuild() {
        if (definition.events().map().get(Keys.TRIMMED).isPresent()) {
            throw new RejectedException("a rebuild of projection " + definition
                    + " would lose the effects of trimmed events; " + Progress.TRIMMED_REMEDY);
        }
        requestRebuild(false);
    }

    /**
     * Performs a {@link #rebuild} from the oldest retained event, even after a trim. <b>The read model permanently loses
     * the effects of the trimmed events.</b>
     */
    public void rebuildAcceptingLoss() {
        requestRebuild(true);
    }

    private void requestRebuild(boolean acceptsLoss) {
        long active = control.current().report().active().generation();
        control.update(record -> record.requestRebuild(definition.version(), active, acceptsLoss));
    }

    /**
     * Cancels a running or failed rebuild, so the active generation stays. A rebuild that catches up in the owner's current
     * batch still completes. The next complete rebuild deletes the contents of the cancelled generation.
     *
     * <p>The call also cancels the rebuild for a higher version. A running node of that version starts it again.
     */
    public void cancelRebuild() {
        control.update(ProjectionRecord::cancelRebuild);
    }

    /**
     * Skips the event that {@link #status()} shows as failed, even while it is retried. Later rebuilds also skip it if it still fails.
     *
     * @throws IllegalStateException if no event has failed
     */
    @Override
    public void skip() {
        ProjectionStatus.FailedEvent failed = control.currentOrStored()
                .failedEvent()
                .orElseThrow(
                        () -> new IllegalStateException("projection " + definition + " has no failed event to skip"));
        control.command(commands -> commands.skip(failed.position()));
    }

    /**
     * Applies the parked events to the active generation, after the newer events. An event that fails again stays parked,
     * and an event that was erased or lost counts as skipped.
     */
    @Override
    public void retryParked() {
        control.command(ProjectionRecord.Commands::retryParked);
    }

    /**
     * Ends this node's participation, so another node can become the owner. Waits for the current event, at most
     * for the {@linkplain io.distsync.SyncService#shutdownGrace() shutdown grace} or five seconds, whichever is longer.
     * If its handler takes longer, this node remains the owner until the handler returns. A call from a handler does
     * not wait.
     */
    @Override
    public void close() {
        closed = true;
        definition.events().awaitHandOver(leave());
        release();
    }

    /** Closes the projection without waiting for its handler. */
    void release() {
        closed = true;
        var unused = leave(); // A container may have resumed the work during the wait.
        synchronized (this) {
            while (!resources.isEmpty()) {
                resources.pop().close();
            }
        }
        control.failWaiters(closedException());
    }

    /** Stops the run. The future completes when its handler has returned and this node has left the election. */
    synchronized CompletableFuture<Void> leave() {
        ProjectionRun<?> current = run;
        if (current != null) {
            run = null;
            left = current.stop();
        }
        return left;
    }

    /** Returns the {@linkplain EventStore#processing() processing} of this projection's event store. */
    @Override
    public EventProcessing processing() {
        return work();
    }

    private EventWork work() {
        return definition.events().work();
    }

    ProjectionDefinition<?> definition() {
        return definition;
    }

    String key() {
        return definition.key();
    }

    boolean isHandler() {
        return definition.isHandler();
    }

    EventHandler asHandler() {
        return handler;
    }

    /** Stores the start of a new handler, if the store is available. */
    void tryStore(SideEffects<?> effects) {
        control.tryRegister(effects);
    }

    void resumeAfterLostCheckpoint() {
        Version known = control.current().report().active().position();
        control.update(record -> record.with(record.commands()
                .skip(known)
                .skip(record.report().active().position())
                .resume()));
    }

    /** Returns the record as this node knows it, which can be newer than the stored record. */
    ProjectionRecord knownRecord() {
        return control.current();
    }

    private ServiceClosedException closedException() {
        return new ServiceClosedException("projection " + definition + " is closed");
    }

    private final class Runner implements EventWork.Worker {

        private final ProjectionDefinition<?> effective;
        private final SyncElections elections;

        Runner(ProjectionDefinition<?> effective, SyncElections elections) {
            this.effective = effective;
            this.elections = elections;
        }

        /** Moves this node to the other election. */
        void onRoleChanged() {
            synchronized (Projection.this) {
                ProjectionRun<?> current = run;
                if (current != null && current.role() != control.role()) {
                    var unused = leave();
                }
                resume();
            }
        }

        @Override
        public boolean isShared() {
            return definition.model().isShared();
        }

        @Override
        public CompletableFuture<Void> suspend() {
            return leave();
        }

        @Override
        public void resume() {
            synchronized (Projection.this) {
                ProjectionRun.Role role = control.role();
                if (role != null && run == null && admitted.isDone() && !closed && !work().isSuspended()) {
                    ProjectionRun<?> next = new ProjectionRun<>(effective, control, elections, role);
                    next.startAfter(left);
                    run = next;
                }
            }
        }
    }
}
