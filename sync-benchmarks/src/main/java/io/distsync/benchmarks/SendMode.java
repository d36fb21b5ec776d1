package io.distsync.benchmarks;

/** Determines whether a send to Kafka blocks. */
enum SendMode {
    /** Waits for the broker's acknowledgement. */
    AWAITED {
        @Override
        void send(StateTopic topic, String json) {
            topic.sendAndWait(json);
        }
    },
    /** Returns as soon as the producer has buffered the record. */
    UNAWAITED {
        @Override
        void send(StateTopic topic, String json) {
            var unused = topic.send(json);
        }
    };

    abstract void send(StateTopic topic, String json);
}
