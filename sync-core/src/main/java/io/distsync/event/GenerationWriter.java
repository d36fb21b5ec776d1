package io.distsync.event;

import io.distsync.error.NotAppliedException;
import io.distsync.error.UndecodableStateException;
import io.distsync.event.ProjectionStatus.FailedEvent;
import io.distsync.lease.FencingToken;
import io.distsync.log.LogEvent;
import io.distsync.version.Version;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies batches of events to one generation of a read model. A failing batch is halved until one event remains, which
 * also finds an event that fails only at commit. Outages propagate to the {@link Projector}. Not thread-safe.
 */
final class GenerationWriter<E> {

    private static final Logger log = LoggerFactory.getLogger(GenerationWriter.class);
    private static final int ATTEMPTS = 3;

    private final ProjectionDefinition<E> definition;
    private final FencingToken token;
    private final List<Version> skips;
    private final Consumer<Progress> store;
    private final StoreCursor cursor;
    private Checkpoint checkpoint;
    private Progress progress;

    /**
     * Opens the generation at its checkpoint.
     *
     * @param needsAllEvents whether an empty generation halts instead of starting after trimmed events
     * @param store makes the progress durable before it returns
     */
    GenerationWriter(
            ProjectionDefinition<E> definition,
            FencingToken token,
            Progress reported,
            boolean needsAllEvents,
            List<Version> skips,
            Consumer<Progress> store)
            throws SQLException {
        this.definition = definition;
        this.token = token;
        this.skips = skips;
        this.store = store;
        this.checkpoint = definition.model().open(token, reported.generation());
        this.cursor = needsAllEvents
                ? StoreCursor.strict(definition.events().map(), checkpoint.position())
                : new StoreCursor(definition.events().map(), checkpoint.position());
        long retried = checkpoint.retriedRevision();
        this.progress = reported.at(checkpoint.position())
                .withoutParked(event -> event.position().revision() == retried);
    }

    Progress progress() {
        return progress;
    }

    /** Returns whether readers lose nothing if this generation replaces the other. */
    boolean hasCaughtUpWith(GenerationWriter<E> active) {
        return !progress.halted()
                && (cursor.isAtEnd()
                        || (!active.progress.halted()
                                && !active.progress.position().isNewerThan(progress.position())));
    }

    /** Processes one page, and returns whether more events are waiting. */
    boolean step() throws SQLException {
        if (progress.halted()) {
            return false;
        }
        try {
            List<StoredEvent> page = cursor.next(StoreCursor.MAX_PAGE_EVENTS);
            if (page.isEmpty() && cursor.position().isNewerThan(checkpoint.position())) {
                apply(List.of(), checkpoint.at(cursor.position())); // All events were trimmed before the start.
            }
            process(page, 1);
        } catch (EventsGoneException e) {
            verifyCheckpoint(); // A read model that has lost the same commits needs no rebuild.
            halt(progress.asGone(), e);
        }
        return !cursor.isAtEnd();
    }

    /** Fails as an outage does if the read model no longer has the checkpoint of this writer. */
    void verifyCheckpoint() throws SQLException {
        if (!definition.model().open(token, progress.generation()).equals(checkpoint)) {
            throw new NotAppliedException("the read model of projection " + definition + " has another checkpoint");
        }
    }

    private void process(List<StoredEvent> candidates, int attempt) throws SQLException {
        List<StoredEvent> batch =
                candidates.stream().filter(this::isUnprocessed).toList();
        if (batch.isEmpty() || progress.halted()) {
            return;
        }
        Checkpoint next = checkpoint.at(batch.get(batch.size() - 1).position());
        Throwable failure = tryApply(
                batch.stream()
                        .filter(event -> !progress.omits(event.position()))
                        .toList(),
                next);
        if (failure == null) {
            return;
        }
        if (batch.size() > 1) {
            process(batch.subList(0, batch.size() / 2), 1);
            process(batch.subList(batch.size() / 2, batch.size()), 1);
        } else if (attempt < ATTEMPTS) {
            process(batch, attempt + 1);
        } else if (isUnprocessed(batch.get(0))) {
            onFailedEvent(batch.get(0), failure);
        }
    }

    private boolean isUnprocessed(StoredEvent event) {
        return event.position().isNewerThan(checkpoint.position());
    }

    /** Returns the failure that the events have caused, or {@code null} if they were applied. */
    private @Nullable Throwable tryApply(List<StoredEvent> events, Checkpoint next) throws SQLException {
        try {
            apply(events, next);
            return null;
        } catch (Throwable failure) {
            if (Outages.isOutage(failure)) {
                throw failure;
            }
            Checkpoint stored = definition.model().open(token, progress.generation());
            if (checkpoint.position().isNewerThan(stored.position())) {
                throw failure;
            }
            checkpoint = stored;
            // If a write without events fails too, the read model is at fault, and no event may be skipped.
            apply(List.of(), stored);
            return failure;
        }
    }

    private void apply(List<StoredEvent> events, Checkpoint next) throws SQLException {
        definition
                .model()
                .apply(token, progress.generation(), definition.events().decode(events), checkpoint, next);
        checkpoint = next;
        progress = progress.at(next.position());
    }

    private void onFailedEvent(StoredEvent event, Throwable failure) throws SQLException {
        FailurePolicy policy = policyFor(event, failure);
        Progress next = progress.afterFailure(
                new FailedEvent(
                        event.stream(),
                        event.number(),
                        event.position(),
                        failure.getClass().getName()),
                policy);
        if (next.halted()) {
            halt(next, failure);
            return;
        }
        save(next);
        logOmitted(event, policy, failure);
        apply(List.of(), checkpoint.at(event.position()));
    }

    /** Only a command skips an undecodable event, because a newer release of the application may know its type. */
    private FailurePolicy policyFor(StoredEvent event, Throwable failure) {
        if (skips.contains(event.position())) {
            return FailurePolicy.SKIP;
        }
        FailurePolicy configured = definition.policy();
        return configured == FailurePolicy.SKIP && failure instanceof UndecodableStateException
                ? FailurePolicy.STOP
                : configured;
    }

    /** The checkpoint names the last retried event, so a crash before the report does not apply that event twice. */
    void retryParked() throws SQLException {
        save(progress);
        for (FailedEvent parked : progress.parked()) {
            List<StoredEvent> found =
                    new Receipt(parked.number(), 1).read(definition.events().map(), parked.stream());
            if (found.isEmpty() || !found.get(0).position().equals(parked.position())) {
                // A failover has lost the event, and another event may have its number.
                save(progress.withoutParked(parked::equals));
                continue;
            }
            if (isUnprocessed(found.get(0))) {
                continue;
            }
            Throwable failure = tryApply(
                    found,
                    new Checkpoint(checkpoint.position(), parked.position().revision()));
            if (failure == null
                    || checkpoint.retriedRevision() == parked.position().revision()) {
                save(progress.withoutParked(parked::equals));
            } else {
                logOmitted(found.get(0), FailurePolicy.PARK, failure);
            }
        }
    }

    private void save(Progress next) {
        progress = next;
        store.accept(next);
    }

    private void halt(Progress halted, Throwable cause) {
        LogEvent.PROJECTION_FAILED
                .on(log)
                .setCause(cause)
                .log("Projection {} has stopped: {}", definition, halted.problem());
        save(halted);
    }

    private void logOmitted(StoredEvent event, FailurePolicy policy, Throwable cause) {
        LogEvent.PROJECTION_EVENT_OMITTED
                .on(log)
                .setCause(cause)
                .log("Projection {} has {} {}", definition, policy == FailurePolicy.PARK ? "parked" : "skipped", event);
    }
}
