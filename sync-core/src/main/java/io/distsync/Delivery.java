package io.distsync;

/** Determines which changes a listener receives. */
public enum Delivery {

    /**
     * Delivers every change in order through a bounded buffer. If the buffer overflows, the listener continues from the log. It
     * receives one reset if the log lacks its next change, or if the service has an explicit listener buffer.
     */
    EVERY,

    /**
     * Delivers only the newest state. The listener skips states that are replaced while it is busy, and is never reset.
     */
    LATEST
}
