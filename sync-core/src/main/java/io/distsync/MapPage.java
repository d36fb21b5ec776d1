package io.distsync;

import io.distsync.version.Version;
import java.util.List;

/**
 * Entries of a map, read at a single point in time.
 *
 * @param head the version of the topic's latest change at that time
 * @param more whether the range has further entries after this page
 */
public record MapPage<V>(Version head, List<MapEntry<V>> entries, boolean more) {

    public MapPage {
        entries = List.copyOf(entries);
    }
}
