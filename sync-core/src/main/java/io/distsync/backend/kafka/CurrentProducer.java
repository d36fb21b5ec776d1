package io.distsync.backend.kafka;

import io.distsync.internal.concurrent.Backoff;
import io.distsync.time.Scheduler;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the producer, and replaces it after a failure that may be fatal. Such a producer rejects every later record.
 * The fatal errors differ between client versions, so every failure counts unless it is known to be harmless.
 */
final class CurrentProducer {

    /*
     * Threads. Any thread reports results. The scheduler creates and closes producers outside the monitor, because
     * both may block. The monitor guards the flags and the writes of "producer".
     */

    private static final Logger log = LoggerFactory.getLogger(CurrentProducer.class);
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(10));

    private final Supplier<Producer<byte[], byte[]>> factory;
    private final Scheduler scheduler;
    private final Runnable onReplaced;
    private final AtomicInteger attempts = new AtomicInteger();
    private volatile Producer<byte[], byte[]> producer;
    private boolean replacing;
    private boolean closed;

    CurrentProducer(
            Producer<byte[], byte[]> first,
            Supplier<Producer<byte[], byte[]>> factory,
            Scheduler scheduler,
            Runnable onReplaced) {
        this.producer = first;
        this.factory = factory;
        this.scheduler = scheduler;
        this.onReplaced = onReplaced;
    }

    Producer<byte[], byte[]> get() {
        return producer;
    }

    /** Returns the longest pause that a broker has recently demanded because of a quota. */
    long throttleMillis() {
        return producer.metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals("produce-throttle-time-max"))
                .mapToLong(metric -> ((Number) metric.metricValue()).longValue()) // 0 for NaN
                .max()
                .orElse(0);
    }

    void succeeded() {
        attempts.set(0);
    }

    @SuppressWarnings("ReferenceEquality") // A late failure of a replaced producer says nothing about its successor.
    synchronized void failed(Producer<byte[], byte[]> sender, Throwable failure) {
        if (sender == producer && !replacing && mayBeFatal(failure)) {
            log.debug("Replacing the Kafka producer", failure);
            replaceLater();
        }
    }

    private static boolean mayBeFatal(Throwable failure) {
        return !(failure instanceof RetriableException
                || failure instanceof RecordTooLargeException
                || failure instanceof TopicAuthorizationException);
    }

    private synchronized void replaceLater() {
        if (!closed) {
            replacing = true;
            scheduler.schedule(this::replace, BACKOFF.delay(attempts.getAndIncrement()));
        }
    }

    private void replace() {
        Producer<byte[], byte[]> next;
        try {
            next = factory.get();
        } catch (RuntimeException e) {
            ClientConfig.logCreationFailure(log, e);
            replaceLater();
            return;
        }
        swap(next).close(Duration.ZERO); // Its unconfirmed commits stay in the outbox.
        onReplaced.run();
    }

    /** Returns the producer that is no longer needed. */
    private synchronized Producer<byte[], byte[]> swap(Producer<byte[], byte[]> next) {
        if (closed) {
            return next;
        }
        Producer<byte[], byte[]> previous = producer;
        producer = next;
        replacing = false;
        return previous;
    }

    /** Waits up to the timeout for records in flight. */
    void close(Duration timeout) {
        synchronized (this) {
            closed = true;
        }
        producer.close(timeout);
    }
}
