package io.distsync.backend;

import io.distsync.version.Version;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * All topics of a store as they were at one moment. Later commits do not show, and time stands still. An open snapshot delays no commit,
 * but keeps the store from freeing replaced values.
 *
 * <p>One thread uses a snapshot, and its methods block for a bounded time. After a {@link io.distsync.error.NotAppliedException}, the
 * caller can only close it.
 */
public interface StoreSnapshot extends AutoCloseable {

    /** Lists topics as {@link StoreAdmin#listTopics} does, but each one exactly once. */
    TopicListing listTopics(TopicFilter filter, @Nullable String cursor, int limit);

    /** Describes a topic as {@link StoreAdmin#describe} does. */
    Optional<TopicDetails> describe(String topic);

    /**
     * Reads the next entries in the order of their keys. The page ends after {@link io.distsync.version.Limits#MAX_PAGE} entries, or
     * after the one that brings its payloads to {@code maxBytes}. It includes the overdue entries whose expiry the log does not have
     * yet. They have no remaining time.
     *
     * @param after the last key of the previous page, or {@code null} for the first page
     */
    TimedPage entries(String topic, @Nullable String after, int maxBytes);

    /** Lists fences as {@link StoreAdmin#listFences} does. */
    FenceListing listFences(String topic, @Nullable String cursor, int limit);

    /** Reads the log as {@link SyncBackend#history} does. */
    History history(String topic, Version after, int limit);

    /** Releases the snapshot. This method does not throw. */
    @Override
    void close();
}
