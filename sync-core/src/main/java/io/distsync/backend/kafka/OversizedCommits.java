package io.distsync.backend.kafka;

import io.distsync.time.Scheduler;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decides when to give up a commit with a record that Kafka refuses as too large. {@link RecordSize} prevents such a commit
 * only if its node knows the limit. Thread-safe.
 */
final class OversizedCommits {

    /** The time in which an operator can raise the limit, so that nothing is lost. */
    private static final Duration PATIENCE = Duration.ofHours(1);

    private final Scheduler scheduler;
    private final Map<Publisher.Id, Boolean> overdue = new ConcurrentHashMap<>();

    OversizedCommits(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Records a refusal, and returns whether it is the last one. */
    boolean refuse(Publisher.Id commit) {
        if (overdue.putIfAbsent(commit, false) == null) {
            scheduler.schedule(() -> overdue.replace(commit, true), PATIENCE);
            scheduler.schedule(() -> overdue.remove(commit), PATIENCE.multipliedBy(2)); // Any node may have sent it.
        }
        return overdue.remove(commit, true);
    }
}
