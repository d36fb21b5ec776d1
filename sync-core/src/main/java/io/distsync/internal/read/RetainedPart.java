package io.distsync.internal.read;

/** The part of each entry that a consumer or a view keeps. */
enum RetainedPart {
    NOTHING,
    /** The keys and versions, which turn the contents after a reset into changes. */
    VERSIONS,
    VALUES
}
