package io.distsync.boot.internal.kafka;

import io.distsync.boot.internal.AbstractLifecycle;
import io.distsync.internal.log.LogEvent;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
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
 * Containers without an error handler receive one that differs from Spring Kafka's default only for the records that an
 * adapter needs, and on the consumer threads that have used one. The exception does not decide,
 * because a transaction can fail before and after the adapter.
 */
public final class ListenerRetries extends AbstractLifecycle {

    /** The containers exist by this phase, and start in a later one. */
    private static final int PHASE = Integer.MIN_VALUE;

    private static final Logger log = LoggerFactory.getLogger(ListenerRetries.class);

    /** Whether an adapter needs the record that has just failed on this thread. A back-off does not receive the record. */
    private static final ThreadLocal<Boolean> UNLIMITED = ThreadLocal.withInitial(() -> false);

    private static final long FIRST_PAUSE_MILLIS = 10;
    private static final long LONGEST_PAUSE_MILLIS = 10_000;
    private static final int MAX_CAUSES = 100;

    private final Iterable<KafkaListenerEndpointRegistry> registries;
    private final Set<MessageListenerContainer> installed = Collections.newSetFromMap(new WeakHashMap<>());

    ListenerRetries(Iterable<KafkaListenerEndpointRegistry> registries) {
        super(PHASE);
        this.registries = registries;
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
        registries.forEach(registry -> registry.getListenerContainers().forEach(this::install));
        setRunning(true);
    }

    private void install(MessageListenerContainer candidate) {
        if (!(candidate instanceof AbstractMessageListenerContainer<?, ?> container) || !installed.add(container)) {
            return;
        }
        ListenerFailures.observe(container);
        FutureFailures.observe(container);
        if (container.getCommonErrorHandler() == null && !isTransactional(container.getContainerProperties())) {
            DefaultErrorHandler handler = new DefaultErrorHandler(ListenerRetries::startBackOff);
            handler.setRetryListeners(new FailedAttempts());
            container.setCommonErrorHandler(handler);
        }
    }

    /** Such a container has no default handler, and a handler would change its rollbacks. */
    @SuppressWarnings({"deprecation", "removal"}) // Containers still honour the older property.
    private static boolean isTransactional(ContainerProperties properties) {
        return properties.getKafkaAwareTransactionManager() != null || properties.getTransactionManager() != null;
    }

    private static BackOffExecution startBackOff() {
        UNLIMITED.remove(); // A batch takes its first pause before it reports the attempt.
        ExponentialBackOff pauses = new ExponentialBackOff(FIRST_PAUSE_MILLIS, 1.5);
        pauses.setMaxInterval(LONGEST_PAUSE_MILLIS);
        BackOffExecution unlimited = pauses.start();
        BackOffExecution usual = SeekUtils.DEFAULT_BACK_OFF.start();
        return () -> (UNLIMITED.get() ? unlimited : usual).nextBackOff();
    }

    /** Decides anew after each attempt, and logs the cause, which Spring Kafka does only when it gives up. */
    private static final class FailedAttempts implements RetryListener {

        @Override
        public void failedDelivery(ConsumerRecord<?, ?> record, @Nullable Exception failure, int attempt) {
            failed(List.of(record), failure, attempt);
        }

        @Override
        public void failedDelivery(ConsumerRecords<?, ?> records, Exception failure, int attempt) {
            failed(records, failure, attempt);
        }

        private static void failed(
                Iterable<? extends ConsumerRecord<?, ?>> records, @Nullable Exception failure, int attempt) {
            UNLIMITED.set(
                    failure != null && ListenerFailures.report(records, failure, AdapterStatus.isCalledByThisThread()));
            if (UNLIMITED.get() && LogEvent.shouldLogOccurrence(attempt)) {
                ConsumerRecord<?, ?> record = records.iterator().next();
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
    }
}
