package io.distsync.backend.support;

import io.distsync.backend.Change;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.TopicOptions;
import io.distsync.version.Version;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The complete state of a {@link TopicStore} at one moment. Later calls of the store do not change an image, so another
 * thread can write it to disk. Callers must not modify its collections.
 *
 * @param horizon the horizon with which the store was created
 * @param base the position before the oldest retained change
 * @param log the retained commits, oldest first
 * @param entries the entries, sorted by key
 * @param fences the highest token of each fence
 */
public record TopicImage(
        String topic,
        Version horizon,
        TopicOptions options,
        long nowMillis,
        long lastUsedMillis,
        Version base,
        List<LoggedCommit> log,
        List<Item> entries,
        Map<String, Version> fences) {

    /**
     * Returns whether a restore has loaded only some parts of the topic. In any other image, the log contains the write of each
     * entry that is newer than {@code base}.
     */
    public boolean isLoading() {
        return fences.containsKey(TopicLoader.PARTS_FENCE);
    }

    /**
     * A commit in the log.
     *
     * @param outcomes the change of each mutation, or {@code null} for a mutation without effect
     * @param digest the fingerprint that identifies a retry of the commit
     * @param millis the store's time of the commit
     */
    public record LoggedCommit(List<@Nullable Change> outcomes, long digest, long millis) {}

    /**
     * An entry with its lease.
     *
     * @param written the change that wrote the entry
     * @param deadlineMillis the end of the lease, or {@link Long#MAX_VALUE} without a lease
     */
    public record Item(Change written, LeaseRule.@Nullable Set lease, long deadlineMillis) {}
}
