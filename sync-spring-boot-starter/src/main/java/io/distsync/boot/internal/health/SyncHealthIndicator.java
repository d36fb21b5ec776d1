package io.distsync.boot.internal.health;

import io.distsync.FeedStatus;
import io.distsync.SyncService;
import io.distsync.SyncStatus;
import io.distsync.backend.BackendInfo;
import io.distsync.boot.autoconfigure.StatusSection;
import io.distsync.boot.autoconfigure.StatusSection.Level;
import io.distsync.boot.internal.ViewAge;
import io.distsync.internal.context.ListenerActivity;
import io.distsync.internal.context.Shedding;
import io.distsync.time.TimeSource;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;

/**
 * Reports the health of a {@link SyncService}.
 *
 * <ul>
 * <li>{@link Status#UP}: the store is reachable and reports no problem, changes are broadcast, and every view is current.
 * <li>{@link Status#DOWN}: the store has been unreachable for too long, or the service is closed.
 * <li>{@link #DEGRADED}: all other cases.
 * </ul>
 *
 * <p>A broadcast failure alone never causes {@code DOWN}, because subscriptions fall back to reading from the store.
 * Other parts in use, such as caches and projections, add a section to the details and can lower the status.
 */
public final class SyncHealthIndicator extends AbstractHealthIndicator {

    /** The application works, but its view of the shared state may be stale. Maps to HTTP 200 by default. */
    public static final Status DEGRADED = new Status(
            "DEGRADED", "The store does not answer, its changes are not broadcast, or a followed topic is not current");

    private static final Status SECTION_DEGRADED =
            new Status(DEGRADED.getCode(), "The store answers, but a section of the details reports a problem");

    /** The maximum number of stale topics to list. Keeps the response small when thousands of topics are stale. */
    private static final int MAX_NAMES = 20;

    private final SyncService service;
    private final Iterable<StatusSection> sections;
    private final TimeSource time;
    private final Duration downAfter;

    /**
     * Creates an indicator for the given service.
     *
     * @param downAfter how long the store may be unreachable before the status is {@code DOWN}
     */
    public SyncHealthIndicator(SyncService service, TimeSource time, Duration downAfter) {
        this(service, List.of(), time, downAfter);
    }

    public SyncHealthIndicator(
            SyncService service, Iterable<StatusSection> sections, TimeSource time, Duration downAfter) {
        super("Health check of the synchronisation service failed");
        this.service = service;
        this.sections = sections;
        this.time = time;
        this.downAfter = downAfter;
    }

    @Override
    protected void doHealthCheck(Health.Builder builder) {
        SyncStatus status = service.status();
        List<SyncStatus.TopicStatus> notCurrent = status.notCurrent();
        Instant unreachableSince = status.backend().unreachableSince();
        BackendInfo.Broadcast broadcast = status.backend().broadcast();
        builder.withDetail("mode", status.backend().name())
                .withDetail("followedTopics", status.followedTopics())
                .withDetail("staleTopics", notCurrent.size())
                .withDetail("pendingUpdates", status.pendingUpdates());
        if (!notCurrent.isEmpty()) {
            builder.withDetail("stale", describe(notCurrent));
        }
        List<Map<String, Object>> blocked = blockedListeners();
        if (!blocked.isEmpty()) {
            builder.withDetail("blockedListeners", blocked);
        }
        Instant overloadedSince = Shedding.on(service.backend()).since(time);
        if (overloadedSince != null) { // The status stays, because a peak reaches all nodes at once.
            builder.withDetail("overloadedSince", overloadedSince.toString());
        }
        if (unreachableSince != null) {
            builder.withDetail("unreachableSince", unreachableSince.toString());
        }
        if (broadcast != null) {
            builder.withDetail("broadcast", describe(broadcast));
        }
        Map<String, String> store = status.backend().details();
        if (!store.isEmpty()) {
            builder.withDetail("store", new TreeMap<>(store)); // Sorted for stable output.
        }
        Level worst = addSections(builder);
        boolean storeHasProblem = worst == Level.UP && store.containsKey("problem");
        builder.status(worse(
                determineStatus(unreachableSince, broadcast, notCurrent), storeHasProblem ? Level.DEGRADED : worst));
    }

    /** A blocked listener does not lower the status, because the same change may block it on every node. */
    private List<Map<String, Object>> blockedListeners() {
        return ListenerActivity.on(service.backend()).stream()
                .flatMap(listener -> listener.blocked().stream())
                .sorted(Comparator.comparing(ListenerActivity.Blocked::topic)
                        .thenComparing(ListenerActivity.Blocked::listener))
                .limit(MAX_NAMES)
                .<Map<String, Object>>map(each ->
                        new TreeMap<>(Map.of("topic", each.topic(), "listener", each.listener(), "lag", each.lag())))
                .toList();
    }

    /** Adds the details of each section and returns the worst level. */
    private Level addSections(Health.Builder builder) {
        Level worst = Level.UP;
        for (StatusSection section : sections) {
            StatusSection.Report report = section.health();
            if (report != null) {
                Map<String, Object> details = new TreeMap<>(report.details());
                details.put("status", report.level().name());
                builder.withDetail(section.name(), details);
                worst = report.level().compareTo(worst) > 0 ? report.level() : worst;
            }
        }
        return worst;
    }

    private static Status worse(Status service, Level sections) {
        return switch (sections) {
            case UP -> service;
            case DEGRADED -> service.equals(Status.UP) ? SECTION_DEGRADED : service;
            case DOWN -> Status.DOWN;
        };
    }

    private Status determineStatus(
            @Nullable Instant unreachableSince, BackendInfo.@Nullable Broadcast broadcast, List<?> notCurrent) {
        if (service.isClosed() || (unreachableSince != null && exceedsDownAfter(unreachableSince))) {
            return Status.DOWN;
        }
        boolean isBroadcast = broadcast == null || broadcast.isWell();
        return unreachableSince == null && isBroadcast && notCurrent.isEmpty() ? Status.UP : DEGRADED;
    }

    private boolean exceedsDownAfter(Instant unreachableSince) {
        return Duration.between(unreachableSince, time.instant()).compareTo(downAfter) >= 0;
    }

    private static Map<String, Object> describe(BackendInfo.Broadcast broadcast) {
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("system", broadcast.system());
        if (broadcast.unreachableSince() != null) {
            details.put("unreachableSince", broadcast.unreachableSince().toString());
        }
        details.put("pending", broadcast.pending());
        if (broadcast.problem() != null) {
            details.put("problem", broadcast.problem());
        }
        return details;
    }

    private static Map<String, String> describe(List<SyncStatus.TopicStatus> topics) {
        Map<String, String> details = new LinkedHashMap<>();
        topics.stream().limit(MAX_NAMES).forEach(topic -> details.put(topic.name(), describe(topic.feed())));
        return details;
    }

    private static String describe(@Nullable FeedStatus feed) {
        return feed == null || feed.isCurrent()
                ? "CURRENT"
                : feed.state().name() + " since " + ViewAge.notCurrentSince(feed);
    }
}
