package io.distsync.event;

import io.distsync.error.NotAppliedException;
import io.distsync.event.ProjectionRecord.Commands;
import io.distsync.event.ProjectionRecord.Report;
import io.distsync.event.internal.read.Inbox;
import io.distsync.lease.FencingToken;
import io.distsync.time.TimeSource;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a projection on one thread for one term. The active generation and a rebuild take turns, one batch each. After
 * an outage or a command, the projector starts again from the stored record and checkpoints.
 */
final class Projector<E> implements Runnable {

    private static final Logger log = LoggerFactory.getLogger(Projector.class);

    static final Duration REPORT_INTERVAL = Duration.ofMillis(100);

    /** Limits the delay while the feed is interrupted, and after the read model has lost writes. */
    static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    private final ProjectionDefinition<E> definition;
    private final ReadModel<E> model;
    private final ProjectionControl control;
    private final FencingToken token;
    private final WriterTerm<E> writerTerm;
    private final Cleanup cleanup;
    private final Rollback rollback;
    private final TimeSource time;
    private Report report = ProjectionRecord.INITIAL.report();
    private @Nullable Report storedReport;
    private long storedAtNanos;
    private long verifiedAtNanos;
    private int unstoredSteps;
    private int retries;

    Projector(WriterTerm<E> writerTerm) {
        this.definition = writerTerm.definition();
        this.model = definition.model();
        this.control = writerTerm.control();
        this.token = writerTerm.token();
        this.writerTerm = writerTerm;
        this.cleanup = new Cleanup(writerTerm);
        this.rollback = new Rollback(writerTerm);
        this.time = definition.events().topic().time();
    }

    @Override
    public void run() {
        while (writerTerm.isValid()) {
            try (Inbox inbox = definition.events().watch().open(null, control::wake)) {
                runUntilCommand(inbox);
            } catch (Throwable e) { // Even after an Error, this node holds the term and must report the problem.
                onOutage(e);
            }
        }
        AwaitedAction<E> awaited = SideEffects.awaitedIn(model);
        if (awaited != null) {
            awaited.finish();
        }
        cleanup.await();
    }

    /** Returns when the commands change, a rebuild finishes or the term ends. */
    private void runUntilCommand(Inbox inbox) throws SQLException {
        Commands commands = takeOver();
        if (commands == null) {
            return;
        }
        GenerationWriter<E> active = writer(report.active(), commands);
        active.follow(inbox);
        GenerationWriter<E> rebuild = report.rebuild() == null ? null : writer(report.rebuild(), commands);
        if (!commands.stopped() && commands.parkedRetries() != report.parkedRetries()) {
            active.retryParked();
            store(report.with(active.progress()).withParkedRetries(commands.parkedRetries()));
        }
        while (writerTerm.isValid() && !control.takeCommandsChanged()) {
            verifyIfDue(active, inbox);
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
            if (!commands.stopped() && active.hasReachedEnd()) {
                control.firstReplay().loaded();
            }
            publish(reportOf(active, rebuild));
            if (rollback.requestIfDue(commands, active, rebuild)) {
                return;
            }
            if (!hasMore) {
                control.awaitWakeUp(report.equals(storedReport) ? POLL_INTERVAL : REPORT_INTERVAL);
            }
        }
        if (!writerTerm.isValid() && active.passStartedEvents()) {
            report = reportOf(active, rebuild);
        }
        if (definition.isHandler() && !report.equals(storedReport)) {
            store(report);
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

    /**
     * Returns {@code null} if the take-over must be repeated. The read model decides which generation is active, because
     * the record may have been lost separately.
     */
    private @Nullable Commands takeOver() throws SQLException {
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
        } else if (!settleVersions(record, active)) {
            return null;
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

    /** Completes an upgrade, and restarts a rebuild that a lower version has begun. Returns false after a change. */
    private boolean settleVersions(ProjectionRecord record, long active) throws SQLException {
        boolean unversioned = definition.version() == 1 && record.serving() == 1 && record.upgrade() == null;
        if (!model.isShared()
                || (unversioned && active == record.report().active().generation())) {
            return true;
        }
        storedReport = null; // The switch replaces the report, so an outage must not store this copy.
        if (!new Upgrader<>(writerTerm).settle(record, active)) {
            control.show(null);
            return false;
        }
        storedReport = report;
        Commands commands = record.commands();
        Checkpoint rebuild = commands.replaces(active) ? model.open(token, commands.generation()) : Checkpoint.START;
        if (rebuild.equals(Checkpoint.START) || rebuild.version() >= definition.version()) {
            return true;
        }
        control.command(stored -> stored.equals(commands) ? stored.rebuildAfter(active, stored.acceptsLoss()) : stored);
        return false;
    }

    /** A failover of the read model can undo an activation or the last batch, and no further event may reveal that. */
    private void verifyIfDue(GenerationWriter<E> active, Inbox inbox) throws SQLException {
        if (time.nanos() - verifiedAtNanos < POLL_INTERVAL.toNanos()) {
            return;
        }
        verifiedAtNanos = time.nanos();
        if (model.activeGeneration() != active.progress().generation()) {
            throw new NotAppliedException(
                    "the read model of projection " + definition + " has another active generation");
        }
        active.verifyCheckpoint();
        inbox.discard();
        if (definition.isHandler()) {
            active.discardPage(); // A slow handler must not receive an event long after it was erased.
        }
    }

    private GenerationWriter<E> writer(Progress reported, Commands commands) throws SQLException {
        // Commands and events are in different topics, so a trim can overtake the check in Projection.rebuild.
        boolean isRebuild = reported.generation() > report.active().generation();
        boolean needsAllEvents = !commands.acceptsLoss()
                && (isRebuild
                        || !(definition.isHandler() || definition.options().acceptsLoss()));
        return new GenerationWriter<>(
                writerTerm,
                reported,
                needsAllEvents,
                commands.skips(),
                progress -> store(report.withOutage(cleanup.problem()).with(progress)));
    }

    private void finishRebuild(Progress rebuilt) throws SQLException {
        model.activate(token, rebuilt.generation());
        store(report.withOutage(null).withGenerations(rebuilt, null));
        writerTerm.logActivation(rebuilt.generation());
    }

    private void publish(Report next) {
        report = next;
        if (!next.equals(storedReport) && isReportDue()) {
            store(next);
        } else {
            control.show(next);
        }
    }

    /** The report of an event handler is its checkpoint, and each of its steps is one event. */
    private boolean isReportDue() {
        return time.nanos() - storedAtNanos >= REPORT_INTERVAL.toNanos()
                || (definition.isHandler() && ++unstoredSteps >= SideEffects.MAX_UNSTORED_EVENTS);
    }

    private void store(Report next) {
        report = next;
        control.store(next);
        storedReport = next;
        unstoredSteps = 0;
        storedAtNanos = time.nanos();
    }

    private void onOutage(Throwable failure) {
        if (!writerTerm.isValid()) {
            if (definition.isHandler() && !report.equals(storedReport)) {
                tryStore(report);
            }
            return;
        }
        if (retries == 0) {
            writerTerm.reportOutage("its store or its read model has failed", failure);
        }
        Report retrying = report.withOutage(ReadModel.problemOf(failure));
        control.show(retrying);
        tryStore(retrying);
        writerTerm.backOff(retries++);
    }

    private void tryStore(Report next) {
        try {
            if (storedReport != null) {
                store(next);
            }
        } catch (RuntimeException e) {
            log.debug("Failed to store the report of projection {}", definition, e);
        }
    }
}
