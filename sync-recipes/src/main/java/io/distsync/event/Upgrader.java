package io.distsync.event;

import io.distsync.error.NotAppliedException;
import io.distsync.error.RejectedException;
import io.distsync.event.ProjectionRecord.Commands;
import io.distsync.event.ProjectionRecord.Report;
import io.distsync.lease.FencingToken;
import io.distsync.time.TimeSource;
import java.sql.SQLException;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds and activates the generation of a higher version, for one term. Not thread-safe. */
final class Upgrader<E> implements Runnable {

    /*
     * An upgrade has two phases; docs/adr/0044-handlers-and-projection-versions.md gives the reasons.
     *
     * 1. The leader of the upgrade election replays the events beside the owner, which still runs the old code. When it
     *    has caught up and its application is ready, it marks the upgrade as ready.
     * 2. The nodes of the new version join the owners' election with a higher priority. The new owner fences the old
     *    one, applies the remaining events and activates the generation. Readers therefore never go back in time.
     *
     * The read model decides which version has built the active generation. The record only tells each node which
     * election to join, and a leader that finds the record wrong corrects it.
     */

    private static final Logger log = LoggerFactory.getLogger(Upgrader.class);

    private final WriterTerm<E> writerTerm;
    private final ProjectionControl control;
    private final ReadModel<E> model;
    private final int version;
    private final TimeSource time;
    private @Nullable Report report;
    private @Nullable Report storedReport;
    private long storedAtNanos;
    private int retries;

    Upgrader(WriterTerm<E> writerTerm) {
        this.writerTerm = writerTerm;
        this.control = writerTerm.control();
        this.model = writerTerm.definition().model();
        this.version = writerTerm.definition().version();
        this.time = writerTerm.definition().events().topic().time();
    }

    /** Runs the first phase. */
    @Override
    public void run() {
        var unused = writerTerm.definition().events().work().readiness().thenRun(control::wake);
        while (writerTerm.isValid()) {
            try {
                control.takeCommandsChanged();
                control.show(null);
                build();
                while (writerTerm.isValid() && !control.hasChangedCommands()) {
                    control.awaitWakeUp(Projector.POLL_INTERVAL);
                }
            } catch (Throwable e) { // Even after an Error, this node holds the term and must report the problem.
                onOutage(e);
            }
        }
    }

    private void build() throws SQLException {
        boolean started = control.current().report().active().generation() > 0;
        long active = model.activeGeneration();
        requireSameModel(started && active == 0);
        int serving =
                active == 0 ? version : model.open(writerTerm.token(), active).version();
        // Only the owner lowers the version, because another node may have completed the upgrade since this read.
        ProjectionRecord record = control.update(stored ->
                stored.withServing(Math.max(serving, stored.serving())).claimUpgrade(version, active));
        if (record.mayBuild(version) && catchUp(record)) {
            update(Upgrade::asReady);
        }
    }

    /**
     * Refuses an upgrade into another read model, because the older nodes would read theirs without further events.
     *
     * @param unbuilt whether this node's read model is empty, although an owner has reported a generation
     */
    private void requireSameModel(boolean unbuilt) {
        String identity = Objects.requireNonNull(model.identity());
        ModelBinding other = new ModelBinding(identity, false);
        ModelBinding binding = control.update(stored -> {
                    ModelBinding known = stored.binding();
                    if (known != null && known.written()) {
                        return stored;
                    }
                    return unbuilt ? stored.with(other) : stored.with(other.equals(known) ? null : known);
                })
                .binding();
        if (binding != null && binding.excludes(identity)) {
            throw new RejectedException(binding.problemFor(identity));
        }
    }

    /**
     * Runs the second phase if the active generation has a lower version. The caller is the owner, and has fenced the
     * read model.
     *
     * @return whether the caller can continue with the given record and generation. Otherwise it reads them again
     */
    boolean settle(ProjectionRecord record, long active) throws SQLException {
        int serving = model.open(writerTerm.token(), active).version();
        Upgrade upgrade = record.upgrade();
        if (upgrade != null && upgrade.generation() == active) {
            control.updateAsOwner(writerTerm.token().version(), stored -> stored.afterUpgrade(active));
            writerTerm.logActivation(active);
            return false;
        }
        if (serving != record.serving()) {
            control.updateAsOwner(writerTerm.token().version(), stored -> stored.withServing(serving));
        }
        if (serving >= version) {
            return true;
        }
        ProjectionRecord claimed = control.update(stored -> stored.claimReadyUpgrade(version, active));
        if (claimed.isReady(version) && catchUp(claimed)) {
            promote(Objects.requireNonNull(report).active());
        } else if (!control.hasChangedCommands()) {
            // The older nodes keep the active generation current until the upgrade can continue.
            control.update(stored -> stored.isReady(version) ? stored.withUpgrade(Upgrade::asBuilding) : stored);
            control.awaitWakeUp(Projector.POLL_INTERVAL);
        }
        return false;
    }

    /** The report receives the parked events first, because a higher version may replace the upgrade at any time. */
    private void promote(Progress built) throws SQLException {
        control.updateAsOwner(
                writerTerm.token().version(),
                stored -> stored.with(stored.report().with(built)));
        model.promote(writerTerm.token(), built.generation());
    }

    /** Returns false if the commands change or the term ends. A ready upgrade also gives up instead of waiting. */
    private boolean catchUp(ProjectionRecord record) throws SQLException {
        Upgrade upgrade = Objects.requireNonNull(record.upgrade());
        Commands commands = record.commands();
        Report claimed = upgrade.report().withOutage(null);
        report = claimed;
        storedReport = upgrade.report();
        WriterTerm<E> staging = writerTerm.forUpgrade(FencingToken.of(claimed.token()));
        staging.definition().model().takeOver(staging.token());
        GenerationWriter<E> writer = new GenerationWriter<>(
                staging,
                upgrade.report().active(),
                !upgrade.acceptsLoss(),
                commands.skips(),
                progress -> store(claimed.with(progress)));
        while (writerTerm.isValid() && !control.hasChangedCommands()) {
            boolean hasMore = !commands.stopped() && writer.step();
            retries = 0;
            Report next = writer.retrying().map(claimed::withRetry).orElse(claimed.with(writer.progress()));
            report = next;
            if (!hasMore || time.nanos() - storedAtNanos >= Projector.REPORT_INTERVAL.toNanos()) {
                store(next);
            }
            if (writer.hasReachedEnd() && (upgrade.ready() || control.maySwitch())) {
                return true;
            }
            if (!hasMore && upgrade.ready()) {
                return false;
            }
            if (!hasMore) {
                control.awaitWakeUp(Projector.POLL_INTERVAL);
            }
        }
        return false;
    }

    private void store(Report next) {
        report = next;
        if (!next.equals(storedReport)) {
            update(upgrade -> upgrade.with(next));
            storedReport = next;
            storedAtNanos = time.nanos();
        }
    }

    /** Changes the upgrade unless another writer has claimed or replaced it. */
    private void update(UnaryOperator<Upgrade> change) {
        Report own = Objects.requireNonNull(report);
        control.update(stored -> {
            Upgrade upgrade = stored.upgrade();
            if (upgrade == null || !upgrade.report().token().equals(own.token())) {
                throw new NotAppliedException("the upgrade of " + writerTerm.definition() + " has a newer writer");
            }
            return stored.withUpgrade(change);
        });
    }

    private void onOutage(Throwable failure) {
        if (!writerTerm.isValid()) {
            return;
        }
        if (retries == 0) {
            writerTerm.reportOutage("its upgrade cannot continue", failure);
        }
        try {
            if (report == null) {
                control.show(control.current().report().withOutage(ReadModel.problemOf(failure)));
            } else {
                store(report.withOutage(ReadModel.problemOf(failure)));
            }
        } catch (RuntimeException e) {
            log.debug("Failed to report the outage of {}", writerTerm.definition(), e);
        }
        writerTerm.backOff(retries++);
    }
}
