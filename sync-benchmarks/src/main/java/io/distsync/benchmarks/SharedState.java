package io.distsync.benchmarks;

import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import tools.jackson.databind.json.JsonMapper;

/** A client of a shared {@link AppState}. The state is initially absent, which counts as zero. */
interface SharedState extends AutoCloseable {

    JsonMapper JSON = JsonMapper.builder().build();

    /** Waits for a client that connects in the background. On a busy machine, that can outlast an update's timeout. */
    default void awaitConnected() {}

    /** Increments the counter. Every other client can read the new state when this method returns. */
    void increment();

    /**
     * Waits until the given total of updates by all clients is published. The default suits clients that publish before
     * {@link #increment} returns.
     */
    default void awaitPublished(long updates) {}

    /** Fails the run unless the store reflects exactly the given total of updates by all clients. */
    void check(long updates);

    /** Registers a listener for the counter of each new state, from any writer. */
    default void listen(LongConsumer listener) {
        throw new UnsupportedOperationException(getClass().getSimpleName() + " does not support listeners");
    }

    /** Registers several listeners. By default, a single listener calls them in sequence. */
    default void listen(List<LongConsumer> listeners) {
        listen(counter -> listeners.forEach(each -> each.accept(counter)));
    }

    /** Increments the counter and sets a note, which later states keep. */
    default void incrementWithNote(String note) {
        throw new UnsupportedOperationException(getClass().getSimpleName() + " does not support notes");
    }

    /** Returns the counter of this client's local copy. */
    default long localCounter() {
        throw new UnsupportedOperationException(getClass().getSimpleName() + " does not support local reads");
    }

    /** Reads the counter from the store. */
    default long fetchCounter() {
        throw new UnsupportedOperationException(getClass().getSimpleName() + " does not support reads from the store");
    }

    @Override
    void close();

    // --- JSON encoding -----------------------------------------------------------------------------------------------

    /** Returns the encoded state with its counter incremented. */
    static String next(String json) {
        return next(json, AppState::incremented);
    }

    /** Applies a change to an encoded state. */
    static String next(String json, UnaryOperator<AppState> change) {
        return JSON.writeValueAsString(change.apply(decode(json)));
    }

    /** Returns the counter of an encoded state. An empty string stands for the initial state. */
    static long counter(String json) {
        return decode(json).counter();
    }

    private static AppState decode(String json) {
        return json.isEmpty() ? new AppState() : JSON.readValue(json, AppState.class);
    }
}
