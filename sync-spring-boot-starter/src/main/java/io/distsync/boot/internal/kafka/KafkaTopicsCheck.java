package io.distsync.boot.internal.kafka;

import io.distsync.backend.kafka.KafkaSyncBackend;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.time.TimeSource;
import java.time.Duration;
import org.springframework.beans.factory.SmartInitializingSingleton;

/**
 * Fails startup if a Kafka topic would lose changes. The backend queries the brokers while the other beans are created.
 * If no broker responds within the timeout, the application starts, and the health indicator reports any problem later.
 */
final class KafkaTopicsCheck implements SmartInitializingSingleton {

    private final KafkaSyncBackend backend;
    private final Duration timeout;
    private final TimeSource time;
    private final long startNanos;

    /** @param timeout the time to wait for the brokers, measured from this call; zero disables the check */
    KafkaTopicsCheck(KafkaSyncBackend backend, Duration timeout, TimeSource time) {
        this.backend = backend;
        this.timeout = timeout;
        this.time = time;
        this.startNanos = time.nanos();
    }

    @Override
    public void afterSingletonsInstantiated() {
        if (timeout.isZero()) {
            return; // Ignore even an available result, so that startup does not depend on timing.
        }
        Duration remaining = timeout.minusNanos(time.nanos() - startNanos);
        try {
            String reason = backend.awaitTopics(remaining.isNegative() ? Duration.ZERO : remaining);
            if (reason != null) {
                throw refused(reason);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // The interrupting thread decides whether startup continues.
        }
    }

    private static SyncConfigurationException refused(String reason) {
        return new SyncConfigurationException(
                "sync.mode is 'kafka', but a Kafka topic failed validation. " + reason
                        + (reason.endsWith(".") ? "" : "."),
                "If a topic does not exist, have it created. A node does that itself with the permission Create and "
                        + "sync.kafka.create-topics=true, which is the default. "
                        + "Change an unsuitable setting of a Kafka topic (kafka-configs.sh --alter --entity-type topics "
                        + "--entity-name <topic> --add-config <setting>=<value>); applications can keep running. Do "
                        + "not delete the topic, because a running client may recreate it with the broker defaults. "
                        + "If a permission is missing, grant it. Alternatively, change sync.prefix, which is part of every"
                        + " Kafka topic name.");
    }
}
