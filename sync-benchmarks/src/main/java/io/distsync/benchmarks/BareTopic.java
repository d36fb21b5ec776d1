package io.distsync.benchmarks;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/** The lower bound for a broadcast: sends states to a Kafka topic without a store or a compare-and-set. */
final class BareTopic implements SharedState {

    private final StateTopic topic;
    private final SendMode sendMode;
    private final AtomicLong counter = new AtomicLong();
    private volatile String note = "";

    BareTopic(String broker, SendMode sendMode) {
        this.topic = new StateTopic(broker);
        this.sendMode = sendMode;
    }

    @Override
    public void increment() {
        sendMode.send(topic, JSON.writeValueAsString(new AppState(counter.incrementAndGet(), note)));
    }

    @Override
    public void incrementWithNote(String newNote) {
        note = newNote;
        increment();
    }

    @Override
    public void awaitPublished(long updates) {
        topic.broadcasts().await(updates);
    }

    @Override
    public void check(long updates) {
        topic.broadcasts().check(updates);
    }

    @Override
    public void listen(LongConsumer listener) {
        topic.listen(listener);
    }

    @Override
    public void close() {
        topic.close();
    }
}
