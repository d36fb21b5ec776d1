package io.distsync.release;

import io.distsync.backend.TopicOptions;
import io.distsync.release.Contents.LoggedChange;
import io.distsync.version.Version;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The commands for topics. */
interface TopicCommands {

    /** Writes the sample topic of a release and returns the contents that the node reads back. */
    Contents write(String release, Sample sample);

    /** Reads the sample that a release has written. */
    Contents read(String release, Sample sample);

    /** Adds an entry to the sample that a release has written. */
    void append(String release, Sample sample, String key);

    /** Subscribes to the log of a topic, starting after the given version. */
    void follow(String topic, Version after);

    /** Returns the changes delivered since {@link #follow}. Fails if the subscription was reset. */
    List<LoggedChange> deliveredChanges(String topic);

    /** Returns the names of the threads that delivered changes since {@link #follow}. */
    Set<String> deliveryThreads(String topic);

    // --- a state and a map that many nodes write --------------------------------------------------------------------

    /** Increments a state the given number of times. */
    void increment(String state, int times);

    /** Increments a state in Kafka mode without sending the record. */
    void incrementUnsent(String state);

    /** Registers a listener that records the values of a state. */
    void listen(String state);

    /** Returns the values recorded since {@link #listen}. */
    List<Long> receivedValues(String state);

    /** Makes the given number of commits. Each adds an entry with a sequential key and increments {@code total}. */
    void appendEntries(String map, int times);

    /** Returns the entries in the node's replica of a map. */
    Map<String, Long> replica(String map);

    /**
     * Sends or retries one commit that increments the entry {@code total} the given number of times.
     *
     * @param request identifies the commit on this node; a repeated number makes the commit a retry
     * @param known the newest version that the node knows
     * @return the last version of the commit, or the head of the topic if the commit was rejected
     */
    Version commit(String map, long request, Version known, int additions, TopicOptions options);

    /** Makes large commits of 250 changes each. */
    void putLargeCommits(String map, int commits);

    /** Puts an entry that expires at once, and returns the version of the put. */
    Version putExpiring(String map, String key);

    Version head(String topic);

    /** Returns the changes that the log of a topic still has. */
    List<LoggedChange> log(String topic);

    /** Returns the stored JSON of every entry of a topic. */
    Map<String, String> stored(String topic);

    /** Releases before 0.3.0 lack this command. */
    void removeTopic(String map);
}
