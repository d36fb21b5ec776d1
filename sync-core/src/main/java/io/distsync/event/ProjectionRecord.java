package io.distsync.event;

import io.distsync.version.Version;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The shared record of a projection. Any node changes the commands, and only the owner changes the report. */
record ProjectionRecord(Commands commands, Report report) {

    static final ProjectionRecord INITIAL = new ProjectionRecord(
            new Commands(false, 1, false, false, 0, 0, List.of()),
            new Report(Version.ABSENT, Progress.start(0), null, 0, null));

    /**
     * The requests of operators.
     *
     * @param generation the generation that should be active
     * @param acceptsLoss whether the rebuild of that generation may start after trimmed events
     * @param cancelled whether that rebuild was cancelled. Its number is not reused, because its rows remain
     * @param resumes the number of requests to resume. Every change of the commands retries a failed event
     * @param parkedRetries the number of requests to retry the parked events
     * @param skips the positions of the events to skip if they fail, also in later generations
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
     *     generation has a failed event but has not halted. Release 7b9415ca shows it as halted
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

    /** Returns the generation that is being rebuilt or has been requested, if any. */
    @Nullable
    Progress rebuild() {
        return commands.replaces(Math.max(1, report.active().generation())) ? report.of(commands.generation()) : null;
    }

    /** Returns the active generation and the requested rebuild. The report can be older or newer than the commands. */
    Stream<Progress> generations() {
        return Stream.concat(Stream.of(report.active()), Stream.ofNullable(rebuild()));
    }

    /** The owner can still activate a cancelled rebuild until it removes that rebuild from its report. */
    boolean needsEventsThrough(Version through) {
        return Stream.concat(generations(), Stream.ofNullable(report.rebuild()))
                .anyMatch(each -> each.needsEventsThrough(through));
    }

    /** Returns this record with the other record's report, if its active generation has come further. */
    ProjectionRecord withFurtherReport(ProjectionRecord other) {
        return other.report.active().position().isNewerThan(report.active().position())
                ? new ProjectionRecord(commands, other.report)
                : this;
    }

    /** Returns whether a generation has started and has not yet passed the position. */
    boolean isBehind(Version position) {
        return generations()
                .anyMatch(each -> each.generation() > 0 && each.position().revision() < position.revision());
    }

    /** Returns the state, provided that a node runs the projection. */
    ProjectionStatus.State state() {
        if (commands.stopped()) {
            return ProjectionStatus.State.STOPPED;
        }
        if (halted().findAny().isPresent()) {
            return ProjectionStatus.State.FAILED;
        }
        if (report.outage() != null) {
            return ProjectionStatus.State.RETRYING;
        }
        return report.active().generation() == 0 ? ProjectionStatus.State.WAITING : ProjectionStatus.State.RUNNING;
    }

    @Nullable
    String problem() {
        return halted().map(Progress::problem).findFirst().orElse(report.outage());
    }

    /** Returns the event that {@link #problem()} describes, or else any failed event. */
    Optional<ProjectionStatus.FailedEvent> failedEvent() {
        return Stream.concat(halted(), generations())
                .flatMap(progress -> Stream.ofNullable(progress.failed()))
                .findFirst();
    }

    private Stream<Progress> halted() {
        return generations().filter(progress -> progress.halted() && !report.retries(progress));
    }
}
