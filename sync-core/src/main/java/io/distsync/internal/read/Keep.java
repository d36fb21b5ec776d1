package io.distsync.internal.read;

/** What a consumer or a view needs of the entries at its position. */
enum Keep {
    NOTHING,
    /** The keys and versions, which turn the contents after a reset into changes. */
    VERSIONS,
    VALUES
}
