package io.distsync.boot.internal.kafka;

import io.distsync.backend.kafka.KafkaSyncBackend;
import io.distsync.boot.autoconfigure.KafkaTopicRefusedException;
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
                throw new KafkaTopicRefusedException(reason);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // The interrupting thread decides whether startup continues.
        }
    }
}
