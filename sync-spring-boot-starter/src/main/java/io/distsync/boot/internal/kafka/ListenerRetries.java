package io.distsync.boot.internal.kafka;

import io.distsync.internal.log.LogEvent;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.listener.AbstractMessageListenerContainer;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.listener.ExceptionClassifier;
import org.springframework.kafka.listener.MessageListenerContainer;
import org.springframework.kafka.listener.RetryListener;
import org.springframework.kafka.listener.SeekUtils;
import org.springframework.util.backoff.BackOffExecution;
import org.springframework.util.backoff.ExponentialBackOff;

/**
 * Keeps a listener container from skipping the records of a {@code LatestStates}, as it would after ten immediate attempts.
 * Containers without an error handler receive one that differs from Spring Kafka's default only on the consumer threads that
 * have used the adapter. The thread decides, and not the exception, because a transaction can fail after the adapter returns.
 */
public final class ListenerRetries implements SmartLifecycle {

    private static final Logger log = LoggerFactory.getLogger(ListenerRetries.class);
    private static final ThreadLocal<Boolean> UNLIMITED = ThreadLocal.withInitial(() -> false);
    private static final long FIRST_PAUSE_MILLIS = 10;
    private static final long LONGEST_PAUSE_MILLIS = 10_000;
    private static final int MAX_CAUSES = 100;

    private final Iterable<KafkaListenerEndpointRegistry> registries;
    private volatile boolean running;

    ListenerRetries(Iterable<KafkaListenerEndpointRegistry> registries) {
        this.registries = registries;
    }

    /** Sets whether the container of the calling consumer thread repeats failed records without a limit. */
    public static void setUnlimited(boolean value) {
        UNLIMITED.set(value);
    }

    /**
     * Returns an exception for which a container repeats the record. An {@link Error} would stop the container, and Spring Kafka's
     * error handlers skip a record at once if any cause has one of several types, such as {@link ClassCastException}.
     */
    public static RuntimeException repeatable(Throwable failure) {
        if (failure instanceof RuntimeException unchecked && !hasFatalCause(failure)) {
            return unchecked;
        }
        RuntimeException repeatable =
                new IllegalStateException("the handler of a LatestStates has failed with " + failure);
        repeatable.addSuppressed(failure);
        return repeatable;
    }

    private static boolean hasFatalCause(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .anyMatch(cause -> ExceptionClassifier.defaultFatalExceptionsList().stream()
                        .anyMatch(type -> type.isInstance(cause)));
    }

    @Override
    public void start() {
        registries.forEach(registry -> registry.getListenerContainers().forEach(ListenerRetries::install));
        running = true;
    }

    private static void install(MessageListenerContainer candidate) {
        if (candidate instanceof AbstractMessageListenerContainer<?, ?> container
                && container.getCommonErrorHandler() == null
                && !isTransactional(container.getContainerProperties())) {
            DefaultErrorHandler handler = new DefaultErrorHandler(ListenerRetries::startBackOff);
            handler.setRetryListeners(new FailureLog());
            container.setCommonErrorHandler(handler);
        }
    }

    /** Such a container has no default handler, and a handler would change its rollbacks. */
    @SuppressWarnings({"deprecation", "removal"}) // Containers still honour the older property.
    private static boolean isTransactional(ContainerProperties properties) {
        return properties.getKafkaAwareTransactionManager() != null || properties.getTransactionManager() != null;
    }

    private static BackOffExecution startBackOff() {
        if (!UNLIMITED.get()) {
            return SeekUtils.DEFAULT_BACK_OFF.start();
        }
        ExponentialBackOff unlimited = new ExponentialBackOff(FIRST_PAUSE_MILLIS, 1.5);
        unlimited.setMaxInterval(LONGEST_PAUSE_MILLIS);
        return unlimited.start();
    }

    @Override
    public void stop() {
        running = false;
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /** The containers exist by now, and start in a later phase. */
    @Override
    public int getPhase() {
        return Integer.MIN_VALUE;
    }

    /** Spring Kafka logs the cause of a failure only when it gives up. */
    private static final class FailureLog implements RetryListener {

        @Override
        public void failedDelivery(ConsumerRecord<?, ?> record, @Nullable Exception failure, int attempt) {
            if (UNLIMITED.get() && LogEvent.shouldLogOccurrence(attempt)) {
                LogEvent.LISTENER_RECORD_REPEATED
                        .on(log)
                        .setCause(failure)
                        .log(
                                "Attempt {} at Kafka record {}-{}@{} failed; retrying",
                                attempt,
                                record.topic(),
                                record.partition(),
                                record.offset());
            }
        }

        @Override
        public void failedDelivery(ConsumerRecords<?, ?> records, Exception failure, int attempt) {
            if (!records.isEmpty()) {
                failedDelivery(records.iterator().next(), failure, attempt);
            }
        }
    }
}
