package io.distsync.benchmarks;

import java.util.function.LongConsumer;

/**
 * The hand-written baseline for Kafka mode: a compare-and-set script in Redis, followed by a send to Kafka. Concurrent
 * updates may reach Kafka out of order.
 */
final class HandWrittenBroadcast implements SharedState {

    private final HandWritten value;
    private final StateTopic topic;
    private final SendMode sendMode;

    HandWrittenBroadcast(Servers servers, HandWritten.ExpectedState expectedState, SendMode sendMode) {
        this.value = HandWritten.withoutStream(expectedState, servers.redis());
        this.topic = new StateTopic(servers.broker());
        this.sendMode = sendMode;
    }

    @Override
    public void increment() {
        sendMode.send(topic, value.incremented());
    }

    @Override
    public void incrementWithNote(String note) {
        sendMode.send(topic, value.updated(state -> state.incremented(note)));
    }

    @Override
    public void awaitPublished(long updates) {
        topic.broadcasts().await(updates);
    }

    @Override
    public void check(long updates) {
        Checks.requireEqual("counter", value.counter(), updates);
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
