package io.distsync.backend;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One page of topic names.
 *
 * @param next the cursor of the next page, or {@code null} if this page is the last one
 */
public record TopicListing(List<String> topics, @Nullable String next) {

    public TopicListing {
        topics = List.copyOf(topics);
    }
}
