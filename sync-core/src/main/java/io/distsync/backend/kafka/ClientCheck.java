package io.distsync.backend.kafka;

import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import java.time.Duration;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that a producer or consumer with connection settings of its own reaches the cluster of the admin client. These clients
 * wait silently for an unreachable broker, so a further admin client sends heartbeats with their settings.
 */
final class ClientCheck implements AutoCloseable {

    /* Threads. Heartbeats alternate between the scheduler and the admin client's thread. Other threads read volatile fields. */

    private static final Logger log = LoggerFactory.getLogger(ClientCheck.class);

    private final String client;
    private final Admin admin;
    private final BrokerHeartbeat reference;
    private final Scheduler scheduler;
    private final TimeSource time;
    private volatile @Nullable Long failingSinceNanos;
    private volatile @Nullable Long silentSinceNanos;
    private volatile boolean responds;
    private volatile @Nullable String problem;
    private volatile boolean closed;

    /**
     * @param client the description of the checked client
     * @param admin an admin client with its settings, which this check closes
     */
    ClientCheck(String client, Admin admin, BrokerHeartbeat reference, Scheduler scheduler, TimeSource time) {
        this.client = client;
        this.admin = admin;
        this.reference = reference;
        this.scheduler = scheduler;
        this.time = time;
    }

    /** Returns whether a broker of any cluster has responded to the last heartbeat. */
    boolean responds() {
        return responds;
    }

    /** Returns whether the brokers that once responded to this client have been silent for this long. */
    boolean isSilentFor(Duration duration) {
        Long since = silentSinceNanos;
        return since != null && time.nanos() - since >= duration.toNanos();
    }

    /** Returns whether the client has a fault, even one that is too recent to report. */
    boolean isFailing() {
        return failingSinceNanos != null || problem != null;
    }

    @Nullable
    String problem() {
        return problem;
    }

    /** Sends a heartbeat, and schedules the next one after its result. */
    void beat() {
        if (!closed) {
            reference.clusterOf(admin).whenComplete((cluster, failure) -> {
                if (failure == null || responds) {
                    silentSinceNanos = failure == null ? null : time.nanos();
                }
                responds = failure == null;
                onResult(fault(cluster, failure));
                scheduler.schedule(this::beat, reference.interval());
            });
        }
    }

    private @Nullable String fault(@Nullable String cluster, @Nullable Throwable failure) {
        if (failure != null) {
            return BrokerHeartbeat.describe(client, failure);
        }
        String expected = reference.cluster();
        return cluster == null || expected == null || cluster.equals(expected)
                ? null
                : "the cluster id is " + cluster + " for " + client + ", but " + expected + " for "
                        + reference.client();
    }

    private void onResult(@Nullable String fault) {
        Long since = failingSinceNanos;
        if (fault == null) {
            failingSinceNanos = null;
            problem = null;
        } else if (closed || !reference.isReachable()) { // The admin client reports an outage of all clients.
            failingSinceNanos = null;
        } else if (since == null) {
            failingSinceNanos = time.nanos();
        } else if (time.nanos() - since >= BrokerHeartbeat.PATIENCE.toNanos()) {
            if (problem == null) {
                KafkaLogEvent.BROADCAST_CLIENT_UNUSABLE
                        .on(log)
                        .log(
                                "A Kafka client does not reach the cluster of the others: {}. Correct its connection settings",
                                fault);
            }
            problem = fault;
        }
    }

    @Override
    public void close() {
        closed = true;
        admin.close(Duration.ZERO);
    }
}
