package io.distsync.backend.kafka;

import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends heartbeats to the brokers, and knows whether any of them responds. */
final class BrokerHeartbeat {

    /*
     * Threads. Heartbeats alternate between the scheduler and the admin client's thread. The monitor guards changes of
     * reachability. Other threads read volatile fields.
     */

    /** Operators configure this logger name for the connection events. */
    private static final Logger log = LoggerFactory.getLogger(KafkaTopics.class);

    private final Admin admin;
    private final Duration interval;
    private final Scheduler scheduler;
    private final TimeSource time;
    private final CompletableFuture<Void> firstFailure = new CompletableFuture<>();
    private volatile @Nullable Instant unreachableSince;
    private volatile boolean closed;

    BrokerHeartbeat(
            Admin admin, Duration interval, Scheduler scheduler, TimeSource time, @Nullable Instant unreachableSince) {
        this.admin = admin;
        this.interval = interval;
        this.scheduler = scheduler;
        this.time = time;
        this.unreachableSince = unreachableSince;
    }

    /** Returns the start of the current outage, or {@code null} if a broker responds. */
    @Nullable
    Instant unreachableSince() {
        return unreachableSince;
    }

    boolean isReachable() {
        return unreachableSince == null;
    }

    CompletionStage<Void> firstFailure() {
        return firstFailure;
    }

    /** Sends a heartbeat, and schedules the next one after its result. */
    void beat() {
        if (closed) {
            return;
        }
        int timeout = (int) Math.max(interval.toMillis() * 2, 100);
        CompletionStage<?> response = admin.describeCluster(new DescribeClusterOptions().timeoutMs(timeout))
                .nodes()
                .toCompletionStage();
        response.whenComplete((nodes, failure) -> {
            onHeartbeat(failure);
            scheduler.schedule(this::beat, interval);
        });
    }

    /** Stops all requests. Call this before closing the admin client. */
    void close() {
        closed = true;
    }

    private synchronized void onHeartbeat(@Nullable Throwable failure) {
        if (closed) {
            return;
        }
        if (failure == null) {
            if (unreachableSince != null) {
                unreachableSince = null;
                KafkaLogEvent.BROADCAST_CONNECTED.on(log).log("Connected to Kafka");
            }
            return;
        }
        firstFailure.complete(null);
        if (unreachableSince == null) {
            unreachableSince = time.instant();
            KafkaLogEvent.BROADCAST_UNREACHABLE
                    .on(log)
                    .log(
                            "Kafka is unreachable ({}); commits continue, and subscriptions read changes from Redis",
                            failure.toString());
        }
    }
}
