package io.distsync.backend;

import java.time.Duration;
import java.util.Map;

/**
 * Gives {@link SyncBackendConformance} access to a store and injects faults into it. Test cases may share a store,
 * because each case uses its own topics.
 *
 * <p>The suite never calls a method whose {@link Capability} is listed in {@link #lacking()}.
 */
public interface BackendFixture extends AutoCloseable {

    /**
     * Opens a client of the store. The suite closes the client. Every further call opens another client ({@link
     * Capability#SECOND_CLIENT}).
     */
    SyncBackend open();

    /** Returns the unsupported capabilities, each with a reason. The suite skips the cases that need them. */
    Map<Capability, String> lacking();

    /** Returns the interval between sweeps. An expiry must be logged within the time to live plus two intervals. */
    default Duration sweep() {
        return Duration.ofMillis(500);
    }

    /**
     * Returns the number of later changes after which a change has certainly left the log and the request memory. A
     * store may keep more changes than the retention requires.
     *
     * @param retained the retention of the topic, as a number of changes
     */
    default long forgottenAfter(long retained) {
        return 2 * retained;
    }

    /**
     * Returns the extra time for which the store keeps an idle topic, if it confirms idleness in a second check before
     * it drops the topic.
     */
    default Duration secondLook() {
        return Duration.ZERO;
    }

    /** Advances the clock of the store ({@link Capability#TIME}). */
    default void advance(Duration time) {
        throw unsupported(Capability.TIME);
    }

    /** Moves the wall clocks of the store and its clients forward or back ({@link Capability#WALL_CLOCK}). */
    default void jumpWallClock(Duration time) {
        throw unsupported(Capability.WALL_CLOCK);
    }

    /** Disconnects the client and prevents it from reconnecting ({@link Capability#CONNECTION}). */
    default void cut(SyncBackend client) {
        throw unsupported(Capability.CONNECTION);
    }

    /** Keeps the connection of the client open but stops all traffic on it ({@link Capability#SILENCE}). */
    default void silence(SyncBackend client) {
        throw unsupported(Capability.SILENCE);
    }

    /** Restores the connection after {@link #cut} or {@link #silence}. */
    default void heal(SyncBackend client) {
        throw unsupported(Capability.CONNECTION);
    }

    /** Drops the reply to the client's next commit after the store has applied it ({@link Capability#LOST_REPLY}). */
    default void loseNextReply(SyncBackend client) {
        throw unsupported(Capability.LOST_REPLY);
    }

    /** Makes the store reply to the client's next commit with a transient error ({@link Capability#REFUSAL}). */
    default void refuseNext(SyncBackend client) {
        throw unsupported(Capability.REFUSAL);
    }

    /** Restarts the store without data loss ({@link Capability#RESTART}). */
    default void restart() {
        throw unsupported(Capability.RESTART);
    }

    /** Saves the state of the store and returns a task that restores that state ({@link Capability#REWIND}). */
    default Runnable remember() {
        throw unsupported(Capability.REWIND);
    }

    /** Deletes the entries of a topic and keeps its log ({@link Capability#LOSE_STATE}). */
    default void loseState(String topic) {
        throw unsupported(Capability.LOSE_STATE);
    }

    /** Deletes the log of a topic and keeps its entries ({@link Capability#LOSE_LOG}). */
    default void loseLog(String topic) {
        throw unsupported(Capability.LOSE_LOG);
    }

    /**
     * Returns whether a separate broadcast system may still deliver changes that the log no longer holds. A subscriber
     * that receives all changes in this way needs no reset.
     */
    default boolean broadcastOutlastsTheLog() {
        return false;
    }

    /** Deletes all data of a topic ({@link Capability#LOSE_TOPIC}). */
    default void loseTopic(String topic) {
        throw unsupported(Capability.LOSE_TOPIC);
    }

    /** Flushes the caches of the store ({@link Capability#FLUSH_CACHES}). */
    default void flushCaches() {
        throw unsupported(Capability.FLUSH_CACHES);
    }

    /** Writes data of another application at the location of the topic ({@link Capability#FOREIGN_DATA}). */
    default void plantForeignData(String topic) {
        throw unsupported(Capability.FOREIGN_DATA);
    }

    /** Writes data with an unknown layout version at the location of the topic ({@link Capability#UNKNOWN_LAYOUT}). */
    default void plantUnknownLayout(String topic) {
        throw unsupported(Capability.UNKNOWN_LAYOUT);
    }

    /** Verifies that the closed clients leaked no resources, and releases the store. */
    @Override
    void close();

    private static UnsupportedOperationException unsupported(Capability capability) {
        return new UnsupportedOperationException(
                capability + " is neither implemented by this fixture nor listed as lacking");
    }
}
