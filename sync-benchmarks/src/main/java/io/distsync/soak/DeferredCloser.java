package io.distsync.soak;

/** Keeps resources open for a while and then closes them. */
interface DeferredCloser {

    /** Closes a resource. */
    interface Opened {
        void close() throws Exception;
    }

    /** Schedules a resource to be closed. */
    void closeLater(Opened opened);
}
