package io.distsync.boot.internal.kafka;

import java.util.List;
import java.util.Objects;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.springframework.kafka.listener.AbstractMessageListenerContainer;
import org.springframework.kafka.listener.BatchInterceptor;
import org.springframework.kafka.listener.CompositeBatchInterceptor;
import org.springframework.kafka.listener.CompositeRecordInterceptor;
import org.springframework.kafka.listener.ErrorHandlingUtils;
import org.springframework.kafka.listener.RecordInterceptor;

/** Tells each {@code LatestStates} about the failed records of its listener, before any error handler can skip them. */
final class ListenerFailures<K, V> implements RecordInterceptor<K, V>, BatchInterceptor<K, V> {

    /** Keeps the interceptors of the application. */
    static <K, V> void observe(AbstractMessageListenerContainer<K, V> container) {
        ListenerFailures<K, V> own = new ListenerFailures<>();
        RecordInterceptor<K, V> records = container.getRecordInterceptor();
        container.setRecordInterceptor(records == null ? own : new CompositeRecordInterceptor<>(own, records));
        BatchInterceptor<K, V> batches = container.getBatchInterceptor();
        container.setBatchInterceptor(batches == null ? own : new CompositeBatchInterceptor<>(own, batches));
    }

    /**
     * Returns whether the container must repeat the records. A second report of a failure has no further effect.
     *
     * @param repeatsAll whether that also applies to records that no adapter needs
     */
    static boolean report(Iterable<? extends ConsumerRecord<?, ?>> records, Exception failure, boolean repeatsAll) {
        Exception cause = Objects.requireNonNullElse(ErrorHandlingUtils.findRootCause(failure), failure);
        boolean needed = repeatsAll;
        boolean malformed = false;
        for (AdapterStatus adapter : AdapterStatus.all()) {
            for (ConsumerRecord<?, ?> record : records) {
                try {
                    needed |= adapter.listenerFailed(record, cause);
                } catch (IllegalArgumentException e) {
                    malformed = true; // The record would block its partition forever.
                }
            }
        }
        return needed && !malformed;
    }

    @Override
    public ConsumerRecord<K, V> intercept(ConsumerRecord<K, V> record, Consumer<K, V> consumer) {
        return record;
    }

    @Override
    public ConsumerRecords<K, V> intercept(ConsumerRecords<K, V> records, Consumer<K, V> consumer) {
        return records;
    }

    @Override
    public void failure(ConsumerRecord<K, V> record, Exception failure, Consumer<K, V> consumer) {
        report(List.of(record), failure, false);
    }

    @Override
    public void failure(ConsumerRecords<K, V> records, Exception failure, Consumer<K, V> consumer) {
        report(records, failure, false);
    }
}
