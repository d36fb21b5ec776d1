package io.distsync.soak;

/** Keeps resources open for a while and then closes them. */
interface Keeper {

    /** Closes a resource. */
    interface Closing {
        void close() throws Exception;
    }

    /** Schedules a resource to be closed. */
    void keep(Closing opened);
}
