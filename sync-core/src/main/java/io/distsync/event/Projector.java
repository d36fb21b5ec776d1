package io.distsync.event;

import io.distsync.error.NotAppliedException;
import io.distsync.event.ProjectionRecord.Commands;
import io.distsync.event.ProjectionRecord.Report;
import io.distsync.internal.concurrent.Backoff;
import io.distsync.internal.log.LogEvent;
import io.distsync.lease.FencingToken;
import io.distsync.time.TimeSource;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a projection on one thread for one term. The active generation and a rebuild take turns, one batch each. After
 * an outage or a command, the projector starts again from the stored record and checkpoints.
 */
final class Projector<E> implements Runnable {

    private static final Logger log = LoggerFactory.getLogger(Projector.class);
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(20), Duration.ofSeconds(5));
    private static final Duration REPORT_INTERVAL = Duration.ofMillis(100);

    /** Limits the delay while the feed is interrupted, and after the read model has lost writes. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    private final ProjectionDefinition<E> definition;
    private final ReadModel<E> model;
    private final ProjectionControl control;
    private final FencingToken token;
    private final Tenure<E> tenure;
    private final Cleanup cleanup;
    private final TimeSource time;
    private Report report = ProjectionRecord.INITIAL.report();
    private @Nullable Report storedReport;
    private long storedAtNanos;
    private long verifiedAtNanos;
    private int retries;

    Projector(Tenure<E> tenure) {
        this.definition = tenure.definition();
        this.model = definition.model();
        this.control = tenure.control();
        this.token = tenure.token();
        this.tenure = tenure;
        this.cleanup = new Cleanup(tenure);
        this.time = definition.events().topic().time();
    }

    @Override
    public void run() {
        while (tenure.isValid()) {
            try {
                runUntilCommand();
            } catch (Throwable e) { // Even after an Error, this node holds the term and must report the problem.
                onOutage(e);
            }
        }
        cleanup.await();
    }

    /** Returns when the commands change, a rebuild finishes or the term ends. */
    private void runUntilCommand() throws SQLException {
        Commands commands = takeOver();
        GenerationWriter<E> active = writer(report.active(), commands);
        GenerationWriter<E> rebuild = report.rebuild() == null ? null : writer(report.rebuild(), commands);
        if (!commands.stopped() && commands.parkedRetries() != report.parkedRetries()) {
            active.retryParked();
            store(report.with(active.progress()).withParkedRetries(commands.parkedRetries()));
        }
        while (tenure.isValid() && !control.takeCommandsChanged()) {
            verifyIfDue(active);
            boolean hasMore = !commands.stopped() && active.step();
            if (!commands.stopped() && rebuild != null) {
                hasMore |= rebuild.step();
                if (rebuild.hasCaughtUpWith(active)) {
                    finishRebuild(rebuild.progress());
                    return;
                }
            }
            retries = 0;
            if (!commands.stopped()) {
                cleanup.step();
            }
            publish(reportOf(active, rebuild));
            if (!hasMore) {
                control.awaitWakeUp(report.equals(storedReport) ? POLL_INTERVAL : REPORT_INTERVAL);
            }
        }
    }

    private Report reportOf(GenerationWriter<E> active, @Nullable GenerationWriter<E> rebuild) {
        Report next = report.withOutage(cleanup.problem())
                .withGenerations(active.progress(), rebuild == null ? null : rebuild.progress());
        return active.retrying()
                .or(() -> Optional.ofNullable(rebuild).flatMap(GenerationWriter::retrying))
                .map(next::withRetry)
                .orElse(next);
    }

    /** The read model decides which generation is active, because the record may have been lost separately. */
    private Commands takeOver() throws SQLException {
        control.takeCommandsChanged();
        ProjectionRecord record = control.takeOver(token);
        report = record.report();
        storedReport = report;
        long requested = record.commands().generation();
        model.takeOver(token);
        long active = model.activeGeneration();
        verifiedAtNanos = time.nanos();
        if (active == 0) {
            store(report.withGenerations(Progress.start(requested), null));
            model.open(token, requested);
            model.activate(token, requested);
            active = requested;
        }
        cleanup.request(active);
        report = report.withGenerations(
                report.of(active), record.commands().replaces(active) ? report.of(requested) : null);
        if (!Objects.equals(report.rebuild(), record.report().rebuild())) {
            store(report); // Only a reported rebuild prevents trimming after its cancellation.
        }
        storedAtNanos = time.nanos() - REPORT_INTERVAL.toNanos();
        return record.commands();
    }

    /** A failover of the read model can undo an activation or the last batch, and no further event may reveal that. */
    private void verifyIfDue(GenerationWriter<E> active) throws SQLException {
        if (time.nanos() - verifiedAtNanos < POLL_INTERVAL.toNanos()) {
            return;
        }
        verifiedAtNanos = time.nanos();
        if (model.activeGeneration() != active.progress().generation()) {
            throw new NotAppliedException(
                    "the read model of projection " + definition + " has another active generation");
        }
        active.verifyCheckpoint();
    }

    private GenerationWriter<E> writer(Progress reported, Commands commands) throws SQLException {
        // Commands and events are in different topics, so a trim can overtake the check in Projection.rebuild.
        boolean needsAllEvents = reported.generation() > report.active().generation() && !commands.acceptsLoss();
        return new GenerationWriter<>(
                tenure,
                reported,
                needsAllEvents,
                commands.skips(),
                progress -> store(report.withOutage(cleanup.problem()).with(progress)));
    }

    private void finishRebuild(Progress rebuilt) throws SQLException {
        model.activate(token, rebuilt.generation());
        store(report.withOutage(null).withGenerations(rebuilt, null));
        LogEvent.PROJECTION_REBUILT
                .on(log)
                .log("Projection {} now serves generation {}", definition, rebuilt.generation());
    }

    private void publish(Report next) {
        report = next;
        if (!next.equals(storedReport) && time.nanos() - storedAtNanos >= REPORT_INTERVAL.toNanos()) {
            store(next);
        } else {
            control.show(next);
        }
    }

    private void store(Report next) {
        report = next;
        control.store(next);
        storedReport = next;
        storedAtNanos = time.nanos();
    }

    private void onOutage(Throwable failure) {
        if (!tenure.isValid()) {
            return;
        }
        if (retries == 0) {
            tenure.logRetry("it cannot continue", failure);
        }
        Report retrying = report.withOutage(failure.getClass().getName());
        control.show(retrying);
        try {
            if (storedReport != null) {
                store(retrying);
            }
        } catch (RuntimeException e) {
            log.debug("Failed to report the outage of projection {}", definition, e);
        }
        Future<?> backOff = control.wakeAfter(BACKOFF.delay(retries++));
        while (tenure.isValid() && !backOff.isDone() && !control.hasChangedCommands()) {
            control.awaitWakeUp(POLL_INTERVAL);
        }
    }
}
