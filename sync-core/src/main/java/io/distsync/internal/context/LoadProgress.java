package io.distsync.internal.context;

/** The way of a view or a listener to the contents of its first load. Any thread may call these methods, and they do not block. */
public interface LoadProgress {

    /** Returns whether the contents have arrived, or the view or listener is closed. */
    boolean isDone();

    /** Returns a number that grows with each loaded entry and each finished call of the listener. */
    long steps();
}
