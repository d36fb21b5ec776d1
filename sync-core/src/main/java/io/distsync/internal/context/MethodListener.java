package io.distsync.internal.context;

import io.distsync.MapListener;

/**
 * A map listener that calls an annotated method. It receives snapshots as changes. Only calls of {@link #onChanges} count as
 * deliveries, and each of them is traced and fails on its own.
 */
public interface MethodListener<V> extends MapListener<V> {

    /** Returns the name in the status and the log. */
    String name();

    /** Returns the start of the keys that the method receives. */
    String prefix();

    /** Returns whether a call has a whole commit or snapshot instead of one change. */
    boolean takesCommits();
}
