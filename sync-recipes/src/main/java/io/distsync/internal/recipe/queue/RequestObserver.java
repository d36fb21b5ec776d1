package io.distsync.internal.recipe.queue;

import io.distsync.lease.HoldMetrics;
import io.distsync.lease.HoldMetrics.Outcome;
import io.distsync.lease.HoldStatus;
import io.distsync.time.TimeSource;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Derives metrics and status reports from requests. */
final class RequestObserver {

    /*
     * Threads. This class has no mutable state. The thread that completes a request or ends a hold records the metric, and a
     * callback thread records a loss.
     */

    private final TimeSource time;
    private final HoldMetrics metrics;

    RequestObserver(TimeSource time, HoldMetrics metrics) {
        this.time = time;
        this.metrics = metrics;
    }

    /** Records the metrics of a request that has not started yet. */
    void observe(LockRequest request) {
        if (metrics == HoldMetrics.NONE) {
            return;
        }
        long startNanos = time.nanos();
        var unused = request.result().whenComplete((hold, failure) -> {
            if (failure != null) {
                metrics.acquired(Outcome.FAILED, since(startNanos));
            } else {
                metrics.acquired(hold.isPresent() ? Outcome.GRANTED : Outcome.BUSY, since(startNanos));
                hold.ifPresent(this::observeHold);
            }
        });
    }

    private void observeHold(Hold hold) {
        long startNanos = time.nanos();
        hold.onLost(metrics::lost);
        var unused = hold.ended().thenRun(() -> metrics.held(since(startNanos)));
    }

    private Duration since(long startNanos) {
        return Duration.ofNanos(time.nanos() - startNanos);
    }

    /** Returns the holders and the number of waiters of each queue, sorted by name. */
    static List<HoldStatus> status(Collection<LockRequest> requests) {
        Map<String, List<LockRequest>> byName = requests.stream()
                .collect(Collectors.groupingBy(request -> request.queue().name(), TreeMap::new, Collectors.toList()));
        return byName.entrySet().stream()
                .map(named -> status(named.getKey(), named.getValue()))
                .filter(status -> !status.grants().isEmpty() || status.waiting() > 0)
                .toList();
    }

    private static HoldStatus status(String name, List<LockRequest> requests) {
        List<HoldStatus.Grant> grants = requests.stream()
                .map(LockRequest::hold)
                .filter(Objects::nonNull)
                .filter(Hold::isValid)
                .map(hold -> new HoldStatus.Grant(hold.token(), hold.remaining(), hold.since()))
                .sorted(Comparator.comparing(HoldStatus.Grant::token))
                .toList();
        long waiting = requests.stream()
                .filter(request -> request.hold() == null && !request.result().isDone())
                .count();
        return new HoldStatus(name, grants, Math.toIntExact(waiting));
    }
}
