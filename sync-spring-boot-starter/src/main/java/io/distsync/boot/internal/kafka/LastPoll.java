package io.distsync.boot.internal.kafka;

import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.jspecify.annotations.Nullable;

/** The records that the consumer of the current thread has polled last. A record listener receives them only one at a time. */
public final class LastPoll {

    private static final ThreadLocal<@Nullable ConsumerRecords<?, ?>> RECORDS = new ThreadLocal<>();

    private LastPoll() {}

    /** Returns {@code null} on a thread without a consumer of the application's factories. */
    public static @Nullable ConsumerRecords<?, ?> records() {
        return RECORDS.get();
    }

    static void set(@Nullable ConsumerRecords<?, ?> records) {
        RECORDS.set(records);
    }
}
