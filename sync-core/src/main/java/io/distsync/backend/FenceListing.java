package io.distsync.backend;

import io.distsync.version.Version;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One page of the fences of a topic.
 *
 * @param tokens the highest token of each fence, by name
 * @param next the cursor of the next page, or {@code null} if this page is the last one
 */
public record FenceListing(
        Map<String, Version> tokens, @Nullable String next) {

    public FenceListing {
        tokens = Map.copyOf(tokens);
    }
}
