package io.distsync.boot.internal.kafka;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordDeserializationException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.core.log.LogAccessor;
import org.springframework.kafka.config.AbstractKafkaListenerContainerFactory;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.core.ConsumerPostProcessor;
import org.springframework.kafka.support.KafkaUtils;
import org.springframework.kafka.support.serializer.DeserializationException;
import org.springframework.kafka.support.serializer.SerializationUtils;

/**
 * Lets the records for a {@code LatestStates} pass deserializers that the application has chosen for its own records. If a deserializer
 * fails, the listener receives the key as text and the value as bytes. The adapter reads neither.
 *
 * <p>This class wraps the consumer, because a factory can hold deserializers that no property overrides. The wrapper also sets the {@link LastPoll}.
 */
final class RawRecordFallback implements SmartInitializingSingleton {

    private static final LogAccessor log = new LogAccessor(RawRecordFallback.class);
    private static final ConsumerPostProcessor<Object, Object> WRAPPER = RawRecordFallback::wrap;

    private final Iterable<ConsumerFactory<?, ?>> consumerFactories;
    private final Iterable<AbstractKafkaListenerContainerFactory<?, ?, ?>> containerFactories;

    RawRecordFallback(
            Iterable<ConsumerFactory<?, ?>> consumerFactories,
            Iterable<AbstractKafkaListenerContainerFactory<?, ?, ?>> containerFactories) {
        this.consumerFactories = consumerFactories;
        this.containerFactories = containerFactories;
    }

    @Override
    public void afterSingletonsInstantiated() {
        consumerFactories.forEach(RawRecordFallback::install);
        containerFactories.forEach(factory -> install(factory.getConsumerFactory())); // It need not be a bean.
    }

    @SuppressWarnings("unchecked") // The fallback deliberately ignores the declared types.
    private static void install(@Nullable ConsumerFactory<?, ?> factory) {
        if (factory != null && !factory.getPostProcessors().contains(WRAPPER)) {
            ((ConsumerFactory<Object, Object>) factory).addPostProcessor(WRAPPER);
        }
    }

    @SuppressWarnings("unchecked")
    private static Consumer<Object, Object> wrap(Consumer<Object, Object> consumer) {
        if (AdapterStatus.all().isEmpty()) {
            return consumer;
        }
        ProxyFactory proxy = new ProxyFactory(Consumer.class, (MethodInterceptor) call -> {
            if (!call.getMethod().getName().equals("poll")) {
                return call.proceed();
            }
            LastPoll.set(null);
            ConsumerRecords<Object, Object> records = poll(consumer, call);
            LastPoll.set(records);
            return records;
        });
        proxy.setTarget(consumer);
        return (Consumer<Object, Object>) proxy.getProxy();
    }

    @SuppressWarnings("unchecked")
    private static ConsumerRecords<Object, Object> poll(Consumer<Object, Object> consumer, MethodInvocation call)
            throws Throwable {
        try {
            return restoreAll((ConsumerRecords<Object, Object>) Objects.requireNonNull(call.proceed()));
        } catch (RecordDeserializationException e) {
            if (!isForAdapter(e.topicPartition().topic(), e.headers())) {
                throw e;
            }
            OffsetAndMetadata next = new OffsetAndMetadata(e.offset() + 1);
            consumer.seek(e.topicPartition(), next);
            return new ConsumerRecords<>(
                    Map.of(e.topicPartition(), List.of(recordOf(e))), Map.of(e.topicPartition(), next));
        }
    }

    /** The shared Kafka topic also has the records of other topics, which the adapter ignores. */
    private static boolean isForAdapter(String kafkaTopic, @Nullable Headers headers) {
        String topic = topicOf(headers);
        return topic != null
                && AdapterStatus.all().stream()
                        .anyMatch(adapter -> adapter.topic().equals(topic) || kafkaTopic.contains("stream_shared"));
    }

    private static @Nullable String topicOf(@Nullable Headers headers) {
        Header topic = headers == null ? null : headers.lastHeader("sync-topic");
        return topic == null || topic.value() == null ? null : new String(topic.value(), StandardCharsets.UTF_8);
    }

    private static ConsumerRecord<Object, Object> recordOf(RecordDeserializationException failure) {
        ByteBuffer value = failure.valueBuffer();
        return new ConsumerRecord<>(
                failure.topicPartition().topic(),
                failure.topicPartition().partition(),
                failure.offset(),
                failure.timestamp(),
                failure.timestampType(),
                ConsumerRecord.NULL_SIZE,
                ConsumerRecord.NULL_SIZE,
                topicOf(failure.headers()),
                value == null ? null : bytesOf(value),
                failure.headers(),
                Optional.empty());
    }

    /** The deserializer may have moved the position of the buffer. */
    private static byte[] bytesOf(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.limit()];
        buffer.get(0, bytes);
        return bytes;
    }

    /** Replaces the records that an {@code ErrorHandlingDeserializer} has marked, which the container would skip. */
    private static ConsumerRecords<Object, Object> restoreAll(ConsumerRecords<Object, Object> polled) {
        Map<TopicPartition, List<ConsumerRecord<Object, Object>>> restored = new LinkedHashMap<>();
        for (TopicPartition partition : polled.partitions()) {
            List<ConsumerRecord<Object, Object>> records = new ArrayList<>(polled.records(partition));
            records.replaceAll(record ->
                    isMarked(record) && isForAdapter(record.topic(), record.headers()) ? restore(record) : record);
            restored.put(partition, records);
        }
        return restored.isEmpty() ? polled : new ConsumerRecords<>(restored, polled.nextOffsets());
    }

    private static boolean isMarked(ConsumerRecord<?, ?> record) {
        return record.headers().lastHeader(KafkaUtils.VALUE_DESERIALIZER_EXCEPTION_HEADER) != null
                || record.headers().lastHeader(KafkaUtils.KEY_DESERIALIZER_EXCEPTION_HEADER) != null;
    }

    private static ConsumerRecord<Object, Object> restore(ConsumerRecord<Object, Object> record) {
        DeserializationException failure =
                SerializationUtils.getExceptionFromHeader(record, KafkaUtils.VALUE_DESERIALIZER_EXCEPTION_HEADER, log);
        return new ConsumerRecord<>(
                record.topic(),
                record.partition(),
                record.offset(),
                record.timestamp(),
                record.timestampType(),
                record.serializedKeySize(),
                record.serializedValueSize(),
                topicOf(record.headers()),
                failure == null ? record.value() : failure.getData(),
                record.headers()
                        .remove(KafkaUtils.VALUE_DESERIALIZER_EXCEPTION_HEADER)
                        .remove(KafkaUtils.KEY_DESERIALIZER_EXCEPTION_HEADER),
                record.leaderEpoch());
    }
}
