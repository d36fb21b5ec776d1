package io.distsync.boot.internal.event;

import io.distsync.boot.autoconfigure.StatusSection;
import io.distsync.boot.internal.Readiness;
import io.distsync.event.EventConsumer;
import io.distsync.event.EventStore;
import io.distsync.event.ProjectionStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.stream.Stream;

/** Shows the projections and event handlers in the {@code sync} endpoint, and reports their problems and those of event stores as degraded health. */
public final class ProjectionsSection implements StatusSection {

    private static final double NEARLY_FULL = 0.9;

    private final List<EventStore<?>> stores;
    private final Supplier<Optional<String>> failoverLoses;
    private final Readiness readiness;

    public ProjectionsSection(
            List<EventStore<?>> stores, Readiness readiness, Supplier<Optional<String>> failoverLoses) {
        this.stores = stores;
        this.readiness = readiness;
        this.failoverLoses = failoverLoses;
    }

    public Stream<EventConsumer> projections() {
        return stores.stream().flatMap(store -> Stream.concat(store.projections().stream(), store.handlers().stream()));
    }

    @Override
    public String name() {
        return "projections";
    }

    @Override
    public List<ProjectionStatus> describe(int limit) {
        return projections().limit(limit).map(EventConsumer::status).toList();
    }

    @Override
    public Report health() {
        List<ProjectionStatus> statuses = describe(Integer.MAX_VALUE);
        List<String> nearlyFull = stores.stream()
                .filter(store -> store.bytes() > NEARLY_FULL * store.maxBytes())
                .map(EventStore::name)
                .toList();
        Map<String, Object> details = new LinkedHashMap<>();
        statuses.forEach(status -> details.put(status.store() + "/" + status.name(), summary(status)));
        if (!nearlyFull.isEmpty()) {
            details.put("nearlyFull", nearlyFull);
        }
        failoverLoses
                .get()
                .ifPresent(loss -> details.put("warning", "Events are at risk: a failover can lose " + loss));
        boolean heldBack = readiness.isReadyOrTimedOut()
                && !readiness.isReady()
                && statuses.stream().anyMatch(status -> status.rebuild() != null);
        if (heldBack) {
            details.put(
                    "problem",
                    "this node activates no new version until its runners return or publish ReadinessState.ACCEPTING_TRAFFIC");
        }
        boolean healthy = !heldBack
                && nearlyFull.isEmpty()
                && statuses.stream()
                        .allMatch(status -> status.problem() == null
                                && status.active().parked().isEmpty());
        return new Report(healthy ? Level.UP : Level.DEGRADED, details);
    }

    private static Map<String, Object> summary(ProjectionStatus status) {
        Map<String, Object> summary = new LinkedHashMap<>();
        summary.put("state", status.state().name());
        summary.put("lag", status.active().lag());
        summary.put("parked", status.active().parked().size());
        summary.put("skipped", status.active().skipped());
        if (status.problem() != null) {
            summary.put("problem", status.problem());
        }
        return summary;
    }
}
