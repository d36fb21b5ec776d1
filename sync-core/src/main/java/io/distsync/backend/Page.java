package io.distsync.backend;

import io.distsync.version.Version;
import java.util.List;

/**
 * Entries that were read in one atomic step.
 *
 * @param head the head of the topic at the time of the read
 * @param more whether the range has more entries after this page
 */
public record Page(Version head, List<Entry> entries, boolean more) {

    /** The page without entries and with an absent head. A commit without a selection and a read of an absent topic return it. */
    public static final Page NOTHING = new Page(Version.ABSENT, List.of(), false);

    public Page {
        entries = List.copyOf(entries);
    }
}
