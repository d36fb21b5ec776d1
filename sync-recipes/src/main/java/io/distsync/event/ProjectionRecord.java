package io.distsync.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.distsync.version.Version;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The shared record of a projection or an event handler. Any node changes the commands, and only the owner changes the
 * report. A record of release 7b9415ca has only these two components. All transitions are in this
 * class, because they depend on several components.
 *
 * @param version the version that has built the active generation, or {@code null} for version 1
 * @param checkpointMillis for an event handler, a time at which the store had the event at its checkpoint
 * @param start for an event handler, the start that the cluster has accepted
 * @param binding the read model to which the report refers, if it is known
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
record ProjectionRecord(
        Commands commands,
        Report report,
        @Nullable Integer version,
        @Nullable Upgrade upgrade,
        @Nullable Long checkpointMillis,
        @Nullable HandlerStart start,
        @Nullable ModelBinding binding) {

    static final ProjectionRecord INITIAL = new ProjectionRecord(
            new Commands(false, 1, false, false, 0, 0, List.of()),
            new Report(Version.ABSENT, Progress.start(0), null, 0, null),
            null,
            null,
            null,
            null,
            null);

    /**
     * The requests of operators.
     *
     * @param generation the generation that should be active
     * @param acceptsLoss whether the rebuild of that generation may start after trimmed events
     * @param cancelled whether that rebuild was cancelled. Its number is not reused, because its rows remain
     * @param resumes the number of requests to resume. Every change of the commands retries a failed event
     * @param parkedRetries the number of requests to retry the parked events
     * @param skips the positions of the events to skip if they fail, also in later generations. For an event handler,
     *     also the checkpoints to abandon if they are gone
     */
    record Commands(
            boolean stopped,
            long generation,
            boolean acceptsLoss,
            boolean cancelled,
            long resumes,
            long parkedRetries,
            List<Version> skips) {

        Commands stop() {
            return new Commands(true, generation, acceptsLoss, cancelled, resumes, parkedRetries, skips);
        }

        Commands resume() {
            return new Commands(false, generation, acceptsLoss, cancelled, resumes + 1, parkedRetries, skips);
        }

        Commands rebuildAfter(long active, boolean acceptingLoss) {
            return new Commands(
                    stopped, Math.max(generation, active) + 1, acceptingLoss, false, resumes, parkedRetries, skips);
        }

        Commands cancelRebuild() {
            return new Commands(stopped, generation, acceptsLoss, true, resumes, parkedRetries, skips);
        }

        /** Marks a generation as used, without requesting it. */
        Commands past(long used) {
            return new Commands(stopped, used, false, true, resumes, parkedRetries, skips);
        }

        boolean replaces(long active) {
            return !cancelled && generation > active;
        }

        Commands retryParked() {
            return new Commands(stopped, generation, acceptsLoss, cancelled, resumes, parkedRetries + 1, skips);
        }

        Commands skip(Version position) {
            return new Commands(
                    stopped,
                    generation,
                    acceptsLoss,
                    cancelled,
                    resumes,
                    parkedRetries,
                    Stream.concat(skips.stream(), Stream.of(position))
                            .distinct()
                            .toList());
        }
    }

    /**
     * The progress of the owner.
     *
     * @param parkedRetries the number of requests to retry the parked events that have been served
     * @param outage the reason why the owner retries. If it is the {@link Progress#retryProblem} of a generation, that
     *     generation has a failed event but has not halted
     */
    record Report(
            Version token,
            Progress active,
            @Nullable Progress rebuild,
            long parkedRetries,
            @Nullable String outage) {

        Progress of(long generation) {
            return Stream.concat(Stream.of(active), Stream.ofNullable(rebuild))
                    .filter(each -> each.generation() == generation)
                    .findAny()
                    .orElse(Progress.start(generation));
        }

        Report with(Progress progress) {
            return progress.generation() == active.generation()
                    ? withGenerations(progress, rebuild)
                    : withGenerations(active, progress);
        }

        Report withGenerations(Progress newActive, @Nullable Progress newRebuild) {
            return new Report(token, newActive, newRebuild, parkedRetries, outage);
        }

        Report withToken(Version value) {
            return new Report(value, active, rebuild, parkedRetries, outage);
        }

        Report withParkedRetries(long value) {
            return new Report(token, active, rebuild, value, outage);
        }

        /** Replaces the reason for retrying, and removes the failed event that the previous reason refers to. */
        Report withOutage(@Nullable String value) {
            return new Report(
                    token, withoutRetry(active), rebuild == null ? null : withoutRetry(rebuild), parkedRetries, value);
        }

        /** Shows that a generation retries its failed event. */
        Report withRetry(Progress failing) {
            return withOutage(failing.retryProblem()).with(failing);
        }

        private Progress withoutRetry(Progress progress) {
            return retries(progress) ? progress.failingAt(null) : progress;
        }

        private boolean retries(Progress progress) {
            return progress.failed() != null && progress.retryProblem().equals(outage);
        }
    }

    ProjectionRecord with(Commands next) {
        return new ProjectionRecord(next, report, version, upgrade, checkpointMillis, start, binding);
    }

    ProjectionRecord with(Report next) {
        return new ProjectionRecord(commands, next, version, upgrade, checkpointMillis, start, binding);
    }

    /** Returns the parts whose change makes the owner and the upgrader read the record again. */
    List<?> instructions() {
        return upgrade == null
                ? List.of(commands, serving())
                : List.of(commands, serving(), upgrade.generation(), upgrade.ready(), upgrade.cancelled());
    }

    ProjectionRecord requestRebuild(int nodeVersion, long active, boolean acceptsLoss) {
        long known = Math.max(active, report.active().generation());
        return mayOwn(nodeVersion)
                ? with(commands.rebuildAfter(known, acceptsLoss))
                : withNewUpgrade(nodeVersion, known, acceptsLoss);
    }

    ProjectionRecord cancelRebuild() {
        return with(commands.cancelRebuild()).withUpgrade(Upgrade::asCancelled);
    }

    // --- event handlers ---------------------------------------------------------------------------------------------

    /** Returns whether the record has no checkpoint yet. */
    boolean lacksCheckpoint() {
        return report.active().generation() == 0;
    }

    ProjectionRecord startingAt(Version position, long epochMillis) {
        Report first =
                report.withGenerations(Progress.start(SideEffects.GENERATION).at(position), null);
        return new ProjectionRecord(
                commands, first, version, upgrade, epochMillis, new HandlerStart(position, epochMillis), binding);
    }

    ProjectionRecord withCheckpointMillis(long value) {
        return new ProjectionRecord(commands, report, version, upgrade, value, start, binding);
    }

    // --- read models ------------------------------------------------------------------------------------------------

    /** Returns whether the report is known to describe another read model. */
    boolean excludes(@Nullable String identity) {
        return identity != null && binding != null && binding.excludes(identity);
    }

    /** Names the read model of a new owner, which does not inherit the position of another read model. */
    ProjectionRecord writing(@Nullable String identity) {
        Report own = excludes(identity) ? report.with(report.active().at(Version.ABSENT)) : report;
        return identity == null ? this : with(own).with(new ModelBinding(identity, true));
    }

    ProjectionRecord with(@Nullable ModelBinding next) {
        return new ProjectionRecord(commands, report, version, upgrade, checkpointMillis, start, next);
    }

    // --- versions ---------------------------------------------------------------------------------------------------

    /** Returns the version that has built the active generation. */
    int serving() {
        return version == null ? 1 : version;
    }

    ProjectionRecord withServing(int value) {
        return new ProjectionRecord(
                commands, report, value == 1 ? null : value, upgrade, checkpointMillis, start, binding);
    }

    ProjectionRecord withUpgrade(UnaryOperator<Upgrade> change) {
        return upgrade == null ? this : replacingUpgrade(change.apply(upgrade));
    }

    private ProjectionRecord replacingUpgrade(@Nullable Upgrade next) {
        return new ProjectionRecord(commands, report, version, next, checkpointMillis, start, binding);
    }

    private ProjectionRecord withNewUpgrade(int nodeVersion, long active, boolean acceptsLoss) {
        long highest = Math.max(Math.max(active, commands.generation()), upgrade == null ? 0 : upgrade.generation());
        return replacingUpgrade(Upgrade.after(highest, nodeVersion, commands, acceptsLoss));
    }

    boolean isReady(int nodeVersion) {
        return upgrade != null && upgrade.version() == nodeVersion && upgrade.ready() && !upgrade.cancelled();
    }

    /** Returns whether the nodes of a version belong to the owners' election. */
    boolean mayOwn(int nodeVersion) {
        return nodeVersion <= serving() || isReady(nodeVersion);
    }

    /** The nodes of a ready upgrade have left the upgrade election, so a lower version leads it and must wait. */
    boolean mayBuild(int nodeVersion) {
        return !mayOwn(nodeVersion)
                && (upgrade == null || upgrade.version() < nodeVersion || !isReady(upgrade.version()));
    }

    /** Continues the upgrade for the version, or replaces any other upgrade. */
    ProjectionRecord claimUpgrade(int nodeVersion, long active) {
        if (!mayBuild(nodeVersion)) {
            return this;
        }
        if (upgrade != null && upgrade.suits(nodeVersion, commands, active)) {
            return withUpgrade(Upgrade::claimed);
        }
        boolean restarted = upgrade != null
                && !upgrade.cancelled()
                && upgrade.version() == nodeVersion
                && upgrade.requested() != commands.generation();
        return withNewUpgrade(nodeVersion, active, restarted && !commands.cancelled() && commands.acceptsLoss())
                .withUpgrade(Upgrade::claimed);
    }

    /** Continues the ready upgrade for the version, or returns it to the first phase if it is outdated. */
    ProjectionRecord claimReadyUpgrade(int nodeVersion, long active) {
        return isReady(nodeVersion)
                ? withUpgrade(each -> each.suits(nodeVersion, commands, active) ? each.claimed() : each.asBuilding())
                : this;
    }

    /** Records that the read model has activated the upgrade. A rebuild that was requested meanwhile stays requested. */
    ProjectionRecord afterUpgrade(long active) {
        if (upgrade == null || upgrade.generation() != active) {
            return this;
        }
        return with(upgrade.requested() == commands.generation() || commands.cancelled()
                        ? commands.past(active)
                        : commands.rebuildAfter(active, commands.acceptsLoss()))
                .with(report.withOutage(null).withGenerations(upgrade.report().active(), null))
                .withServing(upgrade.version())
                .replacingUpgrade(null);
    }

    private @Nullable Upgrade pendingUpgrade() {
        return upgrade == null
                        || upgrade.cancelled()
                        || upgrade.version() <= serving()
                        || upgrade.generation() <= report.active().generation()
                ? null
                : upgrade;
    }

    // --- progress ---------------------------------------------------------------------------------------------------

    /** Returns the generation of a higher version, or else the requested rebuild, if any. */
    @Nullable
    Progress rebuild() {
        Upgrade pending = pendingUpgrade();
        return pending == null ? requestedRebuild() : pending.report().active();
    }

    @Nullable
    Progress requestedRebuild() {
        return commands.replaces(Math.max(1, report.active().generation())) ? report.of(commands.generation()) : null;
    }

    /** Returns the active generation and the rebuilds. The report can be older or newer than the commands. */
    Stream<Progress> generations() {
        return Stream.of(report.active(), requestedRebuild(), rebuild())
                .filter(Objects::nonNull)
                .distinct();
    }

    /** The owner can still activate a cancelled rebuild until it removes that rebuild from its report. */
    boolean needsEventsThrough(Version through) {
        return Stream.concat(generations(), Stream.ofNullable(report.rebuild()))
                .anyMatch(each -> each.needsEventsThrough(through));
    }

    /** Returns this record with the other record's report, if its active generation has come further. */
    ProjectionRecord withFurtherReport(ProjectionRecord other) {
        return other.report.active().position().isNewerThan(report.active().position()) ? with(other.report) : this;
    }

    /** Returns whether a generation has started and has not yet passed the position. */
    boolean isBehind(Version position) {
        return generations()
                .anyMatch(each -> each.generation() > 0 && each.position().revision() < position.revision());
    }

    Optional<ProjectionStatus.FailedEvent> firstParkedOf(String stream) {
        return generations()
                .flatMap(each -> each.parked().stream())
                .filter(event -> event.stream().equals(stream))
                .findFirst();
    }

    /** Returns the state, provided that a node runs the projection. */
    ProjectionStatus.State state() {
        if (commands.stopped()) {
            return ProjectionStatus.State.STOPPED;
        }
        if (halted().findAny().isPresent()) {
            return ProjectionStatus.State.FAILED;
        }
        if (outage() != null) {
            return ProjectionStatus.State.RETRYING;
        }
        return report.active().generation() == 0 ? ProjectionStatus.State.WAITING : ProjectionStatus.State.RUNNING;
    }

    @Nullable
    String problem() {
        return halted().map(Progress::problem).findFirst().orElse(outage());
    }

    /** Returns the problem as a node of the given version describes it. An owner reports a foreign checkpoint as gone. */
    @Nullable
    String problemFor(int nodeVersion) {
        return nodeVersion < serving() && report.active().gone()
                ? "version " + serving()
                        + " has built the active generation, and the running version " + nodeVersion
                        + " cannot continue it. Unless a node of version " + serving()
                        + " returns, the running code rebuilds the projection; after a trim, that needs rebuild-accepting-loss."
                        + " If this projection never had that version, another projection writes its read model"
                : problem();
    }

    private @Nullable String outage() {
        Upgrade pending = pendingUpgrade();
        return report.outage() != null || pending == null
                ? report.outage()
                : pending.report().outage();
    }

    /** Returns the event that {@link #problem()} describes, or else any failed event. */
    Optional<ProjectionStatus.FailedEvent> failedEvent() {
        return Stream.concat(halted(), generations())
                .flatMap(progress -> Stream.ofNullable(progress.failed()))
                .findFirst();
    }

    private Stream<Progress> halted() {
        return generations()
                .filter(progress -> progress.halted() && !report.retries(progress))
                .filter(progress -> upgrade == null || !upgrade.report().retries(progress));
    }
}
