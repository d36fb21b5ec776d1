package io.distsync.internal.context;

import io.distsync.version.Version;
import java.util.function.Predicate;

/** Receives the removals of this node from a map, before they are sent and again when they are confirmed. */
public interface RemovalListener {

    /** Receives the removal of a key. The predicate tests whether a read with that head may be older than it. */
    void onRemoval(String key, Predicate<Version> precedes);

    /** Receives the removal of all keys with the prefix. */
    void onRemovalOfAll(String prefix);
}
