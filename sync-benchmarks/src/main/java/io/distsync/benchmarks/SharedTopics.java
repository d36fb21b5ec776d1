package io.distsync.benchmarks;

import java.util.concurrent.CompletionStage;

/** A client of many topics, numbered from 0, that each hold an {@link AppState}. */
interface SharedTopics extends AutoCloseable {

    /** Receives the states of all topics. Calls for the same topic never overlap. */
    @FunctionalInterface
    interface Listener {

        /**
         * Receives a state.
         *
         * @param counter the state's counter, or -1 after a gap
         */
        void onState(int topic, long counter);
    }

    String PREFIX = "topic-";

    static String name(int topic) {
        return PREFIX + topic;
    }

    /** Increments the counter of a topic. Only one client may write. */
    CompletionStage<?> increment(int topic);

    /** Delivers the current state of the topic and each later state. Completes when the subscription is active. */
    CompletionStage<?> follow(int topic, Listener listener);

    /** Reads the stored counter and verifies the client's local copy, if there is one. */
    CompletionStage<Long> counter(int topic);

    @Override
    void close();
}
