package io.distsync.benchmarks;

import java.util.function.LongConsumer;

/**
 * The hand-written baseline for Kafka mode: a compare-and-set script in Redis, followed by a send to Kafka. Concurrent
 * updates may reach Kafka out of order.
 */
final class HandBroadcast implements SharedState {

    private final HandWritten value;
    private final StateTopic topic;
    private final Sending sending;

    HandBroadcast(Servers servers, HandWritten.Beginning beginning, Sending sending) {
        this.value = HandWritten.withoutStream(beginning, servers.redis());
        this.topic = new StateTopic(servers.broker());
        this.sending = sending;
    }

    @Override
    public void increment() {
        sending.send(topic, value.incremented());
    }

    @Override
    public void annotate(String note) {
        sending.send(topic, value.updated(state -> state.incremented(note)));
    }

    @Override
    public void settle(long updates) {
        topic.broadcasts().await(updates);
    }

    @Override
    public void check(long updates) {
        Checks.same("counter", value.counter(), updates);
        topic.broadcasts().check(updates);
    }

    @Override
    public void listen(LongConsumer listener) {
        topic.listen(listener);
    }

    @Override
    public void close() {
        topic.close();
        value.close();
    }
}
