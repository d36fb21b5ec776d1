package io.distsync;

/** Determines which changes a listener receives. */
public enum Delivery {

    /**
     * Delivers every change in order through a bounded buffer. If the buffer overflows, the listener receives one
     * reset.
     */
    EVERY,

    /**
     * Delivers only the newest state. The listener skips states that are replaced while it is busy, and is never reset.
     */
    LATEST
}
