package io.distsync.event;

import io.distsync.admin.Resource;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The commands that the inventory offers for a projection or an event handler. Each is a pure function of its record. */
enum ProjectionCommand {
    STOP("Processing stops on all nodes until it is resumed, also across restarts."),
    RESUME("Processing continues, and a failed event is tried again."),
    SKIP("The failed event is omitted permanently. Later rebuilds also omit it if it still fails."),
    RETRY_PARKED("The parked events are applied after newer ones. An event that fails again stays parked."),
    REBUILD(
            "All events are replayed into a new generation, while the active one serves reads. A running rebuild or upgrade starts again."),
    REBUILD_ACCEPTING_LOSS(
            "The retained events are replayed into a new generation. The read model permanently loses the effects of trimmed events."),
    CANCEL_REBUILD("The active generation stays. A running node of a higher version starts its upgrade again."),
    RESUME_ACCEPTING_LOSS(
            "The handler continues one minute before the lost event, so it may repeat effects. The effects of the lost events remain.");

    private final String warning;

    ProjectionCommand(String warning) {
        this.warning = warning;
    }

    String verb() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the text that each command changes, and the progress of the owner does not. */
    static String tokenOf(ProjectionRecord record) {
        ProjectionRecord.Commands commands = record.commands();
        Upgrade upgrade = record.upgrade();
        return Stream.of(
                        commands.generation(),
                        commands.resumes(),
                        commands.parkedRetries(),
                        commands.skips().size(),
                        upgrade == null || upgrade.cancelled() ? 0 : upgrade.generation())
                .map(String::valueOf)
                .collect(Collectors.joining(
                        ".", "", (commands.stopped() ? "s" : "") + (commands.cancelled() ? "c" : "")));
    }

    /** @param trimmed whether the event store has lost its first events to a trim */
    Optional<Resource.Offer> offer(ProjectionRecord record, boolean handler, boolean trimmed) {
        boolean applies = switch (this) {
            case STOP -> !record.commands().stopped();
            case RESUME -> record.commands().stopped() || record.problem() != null;
            case SKIP ->
                record.failedEvent()
                        .filter(event -> !record.commands().skips().contains(event.position()))
                        .isPresent();
            case RETRY_PARKED -> !record.report().active().parked().isEmpty();
            case REBUILD -> !handler && !trimmed;
            case REBUILD_ACCEPTING_LOSS ->
                !handler && (trimmed || record.generations().anyMatch(Progress::gone));
            case CANCEL_REBUILD -> !handler && record.rebuild() != null;
            case RESUME_ACCEPTING_LOSS -> handler && record.report().active().gone();
        };
        return applies
                ? Optional.of(new Resource.Offer(verb(), targetIn(record), tokenOf(record), warning))
                : Optional.empty();
    }

    private String targetIn(ProjectionRecord record) {
        return switch (this) {
            case SKIP -> record.failedEvent().orElseThrow().position().toString();
            case RESUME_ACCEPTING_LOSS -> record.report().active().position().toString();
            default -> "";
        };
    }

    /** Returns the stored record after this command. {@code seen} is that record with the report that offers the command. */
    ProjectionRecord apply(ProjectionRecord stored, ProjectionRecord seen, int version) {
        ProjectionRecord.Commands commands = stored.commands();
        Progress active = seen.report().active();
        return switch (this) {
            case STOP -> stored.with(commands.stop());
            case RESUME -> stored.with(commands.resume());
            case SKIP ->
                stored.with(commands.skip(seen.failedEvent().orElseThrow().position()));
            case RETRY_PARKED -> stored.with(commands.retryParked());
            case REBUILD -> stored.requestRebuild(version, active.generation(), false);
            case REBUILD_ACCEPTING_LOSS -> stored.requestRebuild(version, active.generation(), true);
            case CANCEL_REBUILD -> stored.cancelRebuild();
            case RESUME_ACCEPTING_LOSS ->
                stored.with(commands.skip(active.position()).resume());
        };
    }
}
