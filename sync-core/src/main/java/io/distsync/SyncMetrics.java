package io.distsync;

import java.time.Duration;

/**
 * Receives measurements of events. Values that can be polled are in {@link SyncService#status()}. The service calls
 * these methods on its working threads, so they must return quickly, must not block and must not throw.
 */
public interface SyncMetrics {

    /** Records nothing, which allows the service to skip reading the clock. */
    SyncMetrics NONE = new SyncMetrics() {
        @Override
        public boolean isEnabled() {
            return false;
        }
    };

    /** Returns whether the service should take measurements. */
    default boolean isEnabled() {
        return true;
    }

    /** Called when the service first uses a topic. */
    default void opened(String topic) {}

    /**
     * Called after a commit was applied.
     *
     * @param updates the number of successful calls in the commit, including calls that changed nothing
     * @param elapsed the time since its first write was first sent, including all retries
     */
    default void committed(String topic, int updates, Duration elapsed) {}

    /** Called when a commit conflicts with another writer, before the retry. */
    default void conflict(String topic) {}

    /** Called when calls fail as not applied. */
    default void notApplied(String topic, int updates) {}

    /** Called when calls fail with an unknown outcome. */
    default void unknown(String topic, int updates) {}

    /** Called after each listener call. {@code failed} is true if the listener threw an exception. */
    default void delivered(String topic, boolean failed) {}

    /** Called when a listener overflows its buffer or the topic's history is reset. */
    default void reset(String topic) {}

    /** Called when a payload cannot be decoded. */
    default void undecodable(String topic) {}
}
