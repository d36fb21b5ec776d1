package io.distsync.backend.support;

import io.distsync.version.Version;

/**
 * The two numbers from which a store chooses its epochs. They ensure that the versions of a topic keep increasing, even
 * if the store drops the topic or loses history. A durable store saves them together with its topics.
 *
 * <p>An epoch is the store's wall-clock time in milliseconds, raised above all earlier epochs that the store knows. The
 * time also raises it above the epochs of a history that the store has lost.
 *
 * @param opened the epoch that the store last opened for all topics, or 0. No later change has a lower epoch
 * @param dropped the highest epoch of any dropped topic, or 0
 */
public record Epochs(long opened, long dropped) {

    /** The state of a new store. */
    public static final Epochs NONE = new Epochs(0, 0);

    /** Returns the epoch of a topic that the store creates now. */
    public long forNewTopic(long wallMillis) {
        return Math.max(wallMillis, Math.max(opened, dropped + 1));
    }

    /**
     * Returns the horizon of a topic that the store creates in the given epoch. A commit that knows only an older version
     * is too old. The store does not remember the names of dropped topics, so every new topic has a horizon after the
     * first drop. Before that, the horizon is {@link Version#ABSENT}.
     */
    public Version horizon(long epoch) {
        return dropped == 0 ? Version.ABSENT : new Version(epoch, 0, 0);
    }

    /** Returns the state after the store has dropped an idle topic with this head. */
    public Epochs afterDrop(Version head) {
        return new Epochs(opened, Math.max(dropped, head.epoch()));
    }

    /**
     * Returns the state with a newly {@linkplain #opened() opened} epoch. A store opens an epoch whenever it may have lost
     * commits, for example after a failover or a restore. Revisions and links continue in the new epoch.
     *
     * @param highestStored the highest epoch of any stored topic, or 0
     */
    public Epochs open(long highestStored, long wallMillis) {
        long highest = Math.max(highestStored, Math.max(opened, dropped));
        return new Epochs(Math.max(wallMillis, highest + 1), dropped);
    }
}
