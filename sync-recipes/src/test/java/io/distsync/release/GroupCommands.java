package io.distsync.release;

import java.util.List;

/** The commands for commits that reach the store in one call. */
interface GroupCommands {

    /** One commit, which checks the version of its entry if it is {@code checked}. */
    record Increment(String topic, String key, boolean checked) {}

    /** Sends one commit for each increment, without waiting for the earlier ones. Fails unless all are applied. */
    void incrementTogether(List<Increment> increments);

    /** Returns the number of groups that {@link #incrementTogether} has sent to Redis. */
    long redisGroups();
}
