package io.distsync.event;

import io.distsync.error.NotAppliedException;
import io.distsync.error.UndecodableStateException;
import io.distsync.event.ProjectionStatus.FailedEvent;
import io.distsync.event.internal.format.StoredEvent;
import io.distsync.event.internal.read.Inbox;
import io.distsync.event.internal.read.Receipt;
import io.distsync.event.internal.read.StoreCursor;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.message.Text;
import io.distsync.lease.FencingToken;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import io.distsync.version.Version;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies batches of events to one generation of a read model. A failing batch is halved until one event remains, which
 * also finds an event that times out or fails only at commit. That event is retried with a back-off. If a write without
 * events fails too, the outage propagates to the {@link Projector}. Not thread-safe.
 */
final class GenerationWriter<E> {

    private static final Logger log = LoggerFactory.getLogger(GenerationWriter.class);

    private final ProjectionDefinition<E> definition;
    private final WriterTerm<E> writerTerm;
    private final FencingToken token;
    private final boolean needsAllEvents;
    private final boolean wasHalted;
    private final @Nullable Version reportedFailure;
    private final List<Version> skips;
    private final Consumer<Progress> store;
    private final Deque<List<StoredEvent>> batches = new ArrayDeque<>();
    private final @Nullable AwaitedAction<E> awaited;
    private StoreCursor cursor;
    private @Nullable Inbox inbox;
    private Checkpoint checkpoint;
    private Progress progress;
    private @Nullable FailedEvent suspect;
    private Attempts attempts = Attempts.NONE;
    private Future<?> backOff = CompletableFuture.completedFuture(null);

    /**
     * Opens the generation at its checkpoint.
     *
     * @param needsAllEvents whether an empty generation halts instead of starting after trimmed events
     * @param store makes the progress durable before it returns
     */
    GenerationWriter(
            WriterTerm<E> writerTerm,
            Progress reported,
            boolean needsAllEvents,
            List<Version> skips,
            Consumer<Progress> store)
            throws SQLException {
        this.definition = writerTerm.definition();
        this.writerTerm = writerTerm;
        this.token = writerTerm.token();
        this.needsAllEvents = needsAllEvents;
        this.wasHalted = reported.halted();
        this.skips = skips;
        this.store = store;
        this.checkpoint = definition.model().open(token, reported.generation());
        this.cursor = cursorAtCheckpoint();
        this.suspect = reported.failed();
        this.reportedFailure = suspect == null ? null : suspect.position();
        this.awaited = SideEffects.awaitedIn(definition.model());
        if (awaited != null) {
            awaited.lookAheadIn(batches, writerTerm);
        }
        long retried = checkpoint.retriedRevision();
        this.progress = reported.at(checkpoint.position())
                .withoutParked(event -> event.position().revision() == retried);
        if (checkpoint.equals(Checkpoint.START) && definition.version() > 1) {
            apply(List.of(), new Checkpoint(Version.ABSENT, 0, definition.version())); // Excludes the other versions.
        }
    }

    /** Returns whether another version of the projection has started this generation. */
    private boolean isForeign() {
        return checkpoint.version() != definition.version();
    }

    boolean isOfHigherVersion() {
        return checkpoint.version() > definition.version();
    }

    private StoreCursor cursorAtCheckpoint() {
        return needsAllEvents
                ? StoreCursor.strict(definition.events().map(), checkpoint.position())
                : new StoreCursor(definition.events().map(), checkpoint.position());
    }

    /** Takes new events from the inbox. A generation that must catch up with another needs the true end of the store instead. */
    void follow(Inbox value) {
        inbox = value;
    }

    Progress progress() {
        return progress;
    }

    /**
     * Returns the progress with the event that is being retried, if there is one. Attempts without a delay count only
     * for an event that was already reported as failed, because an operator may be about to skip it.
     */
    Optional<Progress> retrying() {
        boolean failsAgain =
                attempts.failures() > 0 && suspect != null && suspect.position().equals(reportedFailure);
        return !progress.halted() && (failsAgain || !attempts.delay().isZero())
                ? Optional.of(progress.failingAt(suspect))
                : Optional.empty();
    }

    /** Returns whether readers lose nothing if this generation replaces the other. */
    boolean hasCaughtUpWith(GenerationWriter<E> active) {
        return !progress.halted()
                && (isAtEnd()
                        || (!active.progress.halted()
                                && !active.progress.position().isNewerThan(progress.position())));
    }

    /** Returns whether the last step has applied all events that the store had then. */
    boolean hasReachedEnd() {
        return !progress.halted() && isAtEnd();
    }

    private boolean isAtEnd() {
        return batches.isEmpty() && cursor.isAtEnd();
    }

    /** Makes one attempt at one batch unless a back-off is running, and returns whether more work may be waiting. */
    boolean step() throws SQLException {
        if (progress.halted() || !backOff.isDone()) {
            return false;
        }
        if (isForeign()) {
            haltAtOtherVersion();
            return false;
        }
        Optional<String> damage = definition.model().damage(progress.generation());
        if (damage.isPresent()) {
            halt(progress.asGone(), damage.get(), null);
            return false;
        }
        try {
            process(batches.isEmpty() ? readBatch() : batches.pop());
        } catch (EventsGoneException e) {
            if (definition.model() instanceof SideEffects<E> effects && skips.contains(checkpoint.position())) {
                apply(
                        List.of(),
                        checkpoint.at(effects.beforeLoss(definition.events().positions())));
                discardPage();
                return true;
            }
            verifyCheckpoint(); // A read model that has lost the same commits needs no rebuild.
            halt(progress.asGone(), progress.asGone().problem(), e);
        }
        return !isAtEnd() || definition.model().damage(progress.generation()).isPresent();
    }

    /** A side effect cannot be rolled back, so each batch of an event handler is one event. */
    private List<StoredEvent> readBatch() throws SQLException {
        List<StoredEvent> page = readPage();
        if (!definition.isHandler() || page.isEmpty()) {
            return page;
        }
        page.forEach(event -> batches.add(List.of(event)));
        return batches.pop();
    }

    /** Waits for the effects in flight at the end of a term, and returns whether that has moved the checkpoint. */
    boolean passStartedEvents() throws SQLException {
        Checkpoint before = checkpoint;
        if (awaited != null && !progress.halted()) {
            awaited.awaitAll();
            while (!batches.isEmpty() && awaited.hasSucceeded(batches.element().get(0))) {
                apply(List.of(), checkpoint.at(batches.pop().get(0).position()));
            }
        }
        return !checkpoint.equals(before);
    }

    /** Makes the next step read from the checkpoint. */
    void discardPage() {
        batches.clear();
        cursor = cursorAtCheckpoint();
    }

    private List<StoredEvent> readPage() throws SQLException {
        int limit = suspect == null ? StoreCursor.MAX_PAGE_EVENTS : 1;
        List<StoredEvent> page = inbox == null ? cursor.next(limit) : inbox.next(cursor, limit);
        if (page.isEmpty() && cursor.position().isNewerThan(checkpoint.position())) {
            apply(List.of(), checkpoint.at(cursor.position())); // All events were trimmed before the start.
        }
        if (suspect != null && (page.isEmpty() || !page.get(0).position().equals(suspect.position()))) {
            clearSuspect();
        }
        return page;
    }

    /** Fails as an outage does if the read model no longer has the checkpoint of this writer. */
    void verifyCheckpoint() throws SQLException {
        if (!definition.model().open(token, progress.generation()).equals(checkpoint)) {
            throw new NotAppliedException("the read model of projection " + definition + " has another checkpoint");
        }
    }

    private void process(List<StoredEvent> candidates) throws SQLException {
        List<StoredEvent> batch =
                candidates.stream().filter(this::isUnprocessed).toList();
        if (batch.isEmpty()) {
            return;
        }
        StoredEvent last = batch.get(batch.size() - 1);
        TimeSource time = definition.events().topic().time();
        long startNanos = time.nanos();
        Throwable failure = tryApply(
                batch.stream()
                        .filter(event -> !progress.omits(event.position()))
                        .toList(),
                checkpoint.at(last.position()));
        if (failure == null || !isUnprocessed(last)) {
            clearSuspect();
        } else if (batch.size() > 1) {
            batches.push(batch.subList(batch.size() / 2, batch.size()));
            batches.push(batch.subList(0, batch.size() / 2));
        } else {
            onFailedAttempt(last, failure, Duration.ofNanos(time.nanos() - startNanos));
        }
    }

    private void clearSuspect() {
        suspect = null;
        attempts = Attempts.NONE;
    }

    private void onFailedAttempt(StoredEvent event, Throwable failure, Duration took) throws SQLException {
        FailedEvent failed = new FailedEvent(
                event.stream(),
                event.number(),
                event.position(),
                failure.getClass().getName());
        Duration retryTime = definition.options().retryTime();
        attempts = definition.model().isOutage(failure)
                ? attempts.afterTransientFailure()
                : attempts.afterFailure(took, retryTime);
        if (skips.contains(event.position()) || attempts.isExhausted(retryTime)) {
            clearSuspect();
            giveUp(event, failed, failure);
            return;
        }
        suspect = failed;
        // The next attempt reads again, because events may be erased or redacted during the back-off.
        discardPage();
        if (!attempts.delay().isZero()) {
            backOff = writerTerm.control().wakeAfter(attempts.delay());
            if (attempts.failures() == 1) {
                writerTerm.logRetry(progress.failingAt(failed).retryProblem(), failure);
                FailureCauses.report(definition, event, failure);
            }
        }
    }

    private boolean isUnprocessed(StoredEvent event) {
        return event.position().isNewerThan(checkpoint.position());
    }

    /** Returns the failure that the events may have caused, or {@code null} if they were applied. */
    private @Nullable Throwable tryApply(List<StoredEvent> events, Checkpoint next) throws SQLException {
        Scheduler.Cancellable warning = events.isEmpty() ? () -> {} : warnOfStall(events.get(0));
        definition.events().work().beginDelivery();
        try {
            apply(events, next);
            return null;
        } catch (Throwable failure) {
            if (writerTerm.isEnding()) {
                throw failure;
            }
            Checkpoint stored = definition.model().open(token, progress.generation());
            if (checkpoint.position().isNewerThan(stored.position())
                    || (Outages.isOutage(failure) && !stored.equals(checkpoint))) {
                throw failure;
            }
            checkpoint = stored;
            // If a write without events fails too, the read model is at fault, and no event may be skipped.
            apply(List.of(), stored);
            return failure;
        } finally {
            warning.cancel();
            definition.events().work().endDelivery();
        }
    }

    private Scheduler.Cancellable warnOfStall(StoredEvent first) {
        Duration limit = definition.options().stallTime();
        return definition
                .events()
                .topic()
                .timer()
                .schedule(
                        () -> LogEvent.PROJECTION_STALLED
                                .on(log)
                                .log(
                                        "Projection {} has made no progress for {} in the call that began with {}",
                                        definition,
                                        Text.of(limit),
                                        first),
                        limit);
    }

    private void apply(List<StoredEvent> events, Checkpoint next) throws SQLException {
        definition
                .model()
                .apply(
                        token,
                        progress.generation(),
                        definition.events().decode(events, definition.options().filter()),
                        checkpoint,
                        next,
                        writerTerm::requireValid);
        checkpoint = next;
        progress = progress.at(next.position());
    }

    private void giveUp(StoredEvent event, FailedEvent failed, Throwable failure) throws SQLException {
        FailurePolicy policy = policyFor(event, failure);
        Progress next = progress.afterFailure(failed, policy);
        if (policy != FailurePolicy.SKIP) {
            FailureCauses.report(definition, event, failure);
        }
        if (next.halted()) {
            halt(next, next.problem(), failure);
            return;
        }
        save(next);
        logOmitted(event.toString(), policy, failure);
        apply(List.of(), checkpoint.at(event.position()));
    }

    /** Only a command skips an undecodable event, because a newer release of the application may know its type. */
    private FailurePolicy policyFor(StoredEvent event, Throwable failure) {
        if (skips.contains(event.position())) {
            return FailurePolicy.SKIP;
        }
        FailurePolicy configured = definition.options().policy();
        return configured == FailurePolicy.SKIP && failure instanceof UndecodableStateException
                ? FailurePolicy.STOP
                : configured;
    }

    /** The checkpoint names the last retried event, so a crash before the report does not apply that event twice. */
    void retryParked() throws SQLException {
        if (isForeign()) {
            return;
        }
        save(progress);
        for (FailedEvent parked : progress.parked()) {
            List<StoredEvent> found =
                    new Receipt(parked.number(), 1).read(definition.events().map(), parked.stream());
            // If a failover has lost the event, another event may have its number.
            if (found.isEmpty()
                    || !found.get(0).position().equals(parked.position())
                    || !found.get(0).isLive()) {
                save(progress.skippingParked(parked));
                logOmitted(
                        "the parked " + Progress.name(parked) + ", which was erased or lost", FailurePolicy.SKIP, null);
                continue;
            }
            if (isUnprocessed(found.get(0))) {
                continue;
            }
            Throwable failure = tryApply(found, checkpoint.afterRetryOf(parked.position()));
            if (failure == null
                    || checkpoint.retriedRevision() == parked.position().revision()) {
                save(progress.withoutParked(parked::equals));
            } else {
                logOmitted(Progress.name(parked), FailurePolicy.PARK, failure);
                FailureCauses.report(definition, found.get(0), failure);
            }
        }
    }

    private void save(Progress next) {
        progress = next;
        store.accept(next);
    }

    private void halt(Progress halted, String problem, @Nullable Throwable cause) {
        LogEvent.PROJECTION_FAILED.on(log).setCause(cause).log("Projection {} has stopped: {}", definition, problem);
        save(halted);
    }

    /** Each command opens the generation again, including the rebuild that replaces it. */
    private void haltAtOtherVersion() {
        if (wasHalted) {
            save(progress.asGone());
            return;
        }
        String outlook = isOfHigherVersion()
                ? ". Unless a newer node returns or events were trimmed, a rebuild starts in "
                        + Text.of(definition.options().stallTime())
                : "";
        halt(
                progress.asGone(),
                "version " + checkpoint.version() + " has built generation " + progress.generation()
                        + ", but this node has version " + definition.version() + outlook,
                null);
    }

    private void logOmitted(String event, FailurePolicy policy, @Nullable Throwable cause) {
        LogEvent.PROJECTION_EVENT_OMITTED
                .on(log)
                .setCause(cause)
                .log("Projection {} has {} {}", definition, policy == FailurePolicy.PARK ? "parked" : "skipped", event);
    }
}
