package io.distsync.registry.balance;

import io.distsync.registry.InstanceFilters;
import io.distsync.registry.ServiceInstance;
import io.distsync.time.TimeSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Temporarily ejects instances after consecutive failures. */
final class OutlierDetector {

    /*
     * Modelled on Envoy's outlier detection by consecutive errors. Ejections end lazily, on the first access after
     * their end time.
     *
     * Threads. The monitor guards all changes. Repeated successes and reads of the ejected set need no lock, because
     * they read immutable values.
     */

    /** The ejected instances and the time at which the first returns. Compared by identity. */
    static final class Ejected {

        static final Ejected NONE = new Ejected(Set.of(), 0);

        private final Set<String> ids;
        private final long firstReturnNanos;

        private Ejected(Set<String> ids, long firstReturnNanos) {
            this.ids = ids;
            this.firstReturnNanos = firstReturnNanos;
        }

        Set<String> ids() {
            return ids;
        }
    }

    private final OutlierOptions options;
    private final TimeSource time;
    private final Map<String, FailureHistory> histories = new ConcurrentHashMap<>();
    private Set<String> known = Set.of();
    private Set<String> available = Set.of();
    private volatile Ejected ejected = Ejected.NONE;

    OutlierDetector(OutlierOptions options, TimeSource time) {
        this.options = options;
        this.time = time;
    }

    /** Sets the current instances and drops the history of all others. */
    synchronized void setInstances(List<ServiceInstance> instances) {
        known = instances.stream().map(ServiceInstance::id).collect(Collectors.toSet());
        available = instances.stream()
                .filter(InstanceFilters.available())
                .map(ServiceInstance::id)
                .collect(Collectors.toSet());
        if (histories.keySet().retainAll(known)) {
            publish();
        }
    }

    void succeeded(ServiceInstance instance) {
        FailureHistory history = histories.get(instance.id());
        if (history != null && history.failures() > 0) {
            update(instance.id(), true);
        }
    }

    void failed(ServiceInstance instance) {
        update(instance.id(), false);
    }

    private void update(String id, boolean success) {
        long now = time.nanos();
        synchronized (this) {
            endEjections(now);
            FailureHistory history = histories.getOrDefault(id, FailureHistory.GOOD);
            if (history.ejected() || !known.contains(id)) {
                return; // The call began before the ejection or removal.
            }
            FailureHistory next = success ? history.succeeded() : history.failed();
            if (next.failures() >= options.consecutiveFailures() && mayEjectOneMore()) {
                histories.put(id, next.eject(now, options));
                publish();
            } else if (next.isGood(now, options)) {
                histories.remove(id);
            } else {
                histories.put(id, next);
            }
        }
    }

    private boolean mayEjectOneMore() {
        long present = ejected.ids.stream().filter(available::contains).count();
        return present < options.maxEjected(available.size());
    }

    /** Returns the ejected instances. Reads the clock only if there are any. */
    Ejected ejected() {
        Ejected present = ejected;
        if (present.ids.isEmpty()) {
            return present;
        }
        long now = time.nanos();
        if (now - present.firstReturnNanos < 0) {
            return present;
        }
        synchronized (this) {
            endEjections(now);
            return ejected;
        }
    }

    List<Ejection> ejections() {
        Set<String> ids = ejected().ids;
        long now = time.nanos();
        return ids.stream()
                .map(id -> Map.entry(id, histories.getOrDefault(id, FailureHistory.GOOD)))
                .filter(entry -> entry.getValue().ejected())
                .map(entry -> new Ejection(
                        entry.getKey(),
                        time.instant().plusNanos(entry.getValue().untilNanos() - now),
                        entry.getValue().ejections()))
                .sorted((one, other) -> one.instanceId().compareTo(other.instanceId()))
                .toList();
    }

    private void endEjections(long now) {
        if (ejected.ids.isEmpty() || now - ejected.firstReturnNanos < 0) {
            return;
        }
        for (String id : ejected.ids) {
            histories.computeIfPresent(id, (same, history) -> history.isOver(now) ? history.returned() : history);
        }
        publish();
    }

    private void publish() {
        Map<String, FailureHistory> out = new HashMap<>(histories);
        out.values().removeIf(history -> !history.ejected());
        ejected = out.values().stream()
                .map(FailureHistory::untilNanos)
                .reduce((one, other) -> one - other < 0 ? one : other)
                .map(first -> new Ejected(Set.copyOf(out.keySet()), first))
                .orElse(Ejected.NONE);
    }
}
