package io.distsync.event;

import io.distsync.event.ProjectionStatus.FailedEvent;
import io.distsync.event.internal.format.Chunk;
import io.distsync.internal.message.Text;
import io.distsync.version.Version;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The reported progress of one generation. The checkpoint in the read model may be ahead of it.
 *
 * @param gone whether the event store no longer continues the checkpoint
 * @param lastSkipped the position of the last skipped event. Like a parked event, it is stored before the checkpoint passes the
 *     event, so a new owner neither applies nor counts that event again
 */
record Progress(
        long generation,
        Version position,
        boolean gone,
        @Nullable FailedEvent failed,
        List<FailedEvent> parked,
        long skipped,
        Version lastSkipped) {

    static final int MAX_PARKED = 256;

    static final String TRIMMED_REMEDY =
            "to replay only the retained events, call rebuildAcceptingLoss or send rebuild-accepting-loss;"
                    + " a new projection can also use ProjectionOptions.acceptingLoss";

    static Progress start(long generation) {
        return new Progress(generation, Version.ABSENT, false, null, List.of(), 0, Version.ABSENT);
    }

    Progress at(Version next) {
        return new Progress(generation, next, false, null, parked, skipped, lastSkipped);
    }

    Progress asGone() {
        return new Progress(generation, position, true, null, parked, skipped, lastSkipped);
    }

    Progress afterFailure(FailedEvent event, FailurePolicy policy) {
        if (policy == FailurePolicy.SKIP) {
            return new Progress(generation, position, false, null, parked, skipped + 1, event.position());
        }
        if (policy == FailurePolicy.PARK && parked.size() < MAX_PARKED) {
            List<FailedEvent> extended =
                    Stream.concat(parked.stream(), Stream.of(event)).toList();
            return new Progress(generation, position, false, null, extended, skipped, lastSkipped);
        }
        return new Progress(generation, position, false, event, parked, skipped, lastSkipped);
    }

    Progress failingAt(@Nullable FailedEvent event) {
        return new Progress(generation, position, gone, event, parked, skipped, lastSkipped);
    }

    Progress withoutParked(Predicate<FailedEvent> resolved) {
        return new Progress(
                generation,
                position,
                gone,
                failed,
                parked.stream().filter(resolved.negate()).toList(),
                skipped,
                lastSkipped);
    }

    /** Counts a parked event as skipped. */
    Progress skippingParked(FailedEvent event) {
        return new Progress(generation, position, gone, failed, parked, skipped + 1, lastSkipped)
                .withoutParked(event::equals);
    }

    /** Returns whether the event was already skipped or parked, although the checkpoint has not passed it. */
    boolean omits(Version event) {
        return event.equals(lastSkipped)
                || (!parked.isEmpty()
                        && !event.isNewerThan(parked.get(parked.size() - 1).position())
                        && parked.stream().anyMatch(each -> each.position().equals(event)));
    }

    boolean halted() {
        return gone || failed != null;
    }

    boolean needsEventsThrough(Version through) {
        return position.revision() < through.revision()
                || parked.stream().anyMatch(event -> event.position().revision() <= through.revision());
    }

    /** Returns the reason why this generation has halted. */
    String problem() {
        if (gone && position.isAbsent()) {
            return "the first events were trimmed or lost; " + TRIMMED_REMEDY;
        }
        return failed == null
                ? "checkpoint " + position
                        + " is gone, because the store has lost or trimmed events; rebuild a projection, or send resume-accepting-loss to an event handler"
                : describe(failed) + "; send resume to try the event again, or skip to omit it";
    }

    /** Describes the retries of the failed event. The text is stored, and marks this generation as not halted. */
    String retryProblem() {
        return describe(Objects.requireNonNull(failed)) + "; generation " + generation + " retries it";
    }

    private static String describe(FailedEvent event) {
        return name(event) + " failed with " + event.exception();
    }

    static String name(FailedEvent event) {
        return "event " + event.number() + " of stream '" + Text.quote(event.stream()) + "'";
    }

    long lag(long lastRevision) {
        return Math.max(0, lastRevision - position.revision() / Chunk.MAX_EVENTS);
    }

    ProjectionStatus.Generation status(long lastRevision) {
        return new ProjectionStatus.Generation(generation, position, lag(lastRevision), failed, parked, skipped);
    }
}
