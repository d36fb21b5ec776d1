package io.distsync.release;

import java.util.List;

/** The commands that inspect or stop the process of a node. */
interface ProcessCommands {

    long pid();

    /** Closes the service and its backend, as an orderly shutdown does. */
    void closeBackend();

    /** Returns every class path location that contains a class. */
    List<String> libraries(String type);

    /** Returns the warnings about unreadable data that the library has logged since the last call. */
    List<String> unreadable();
}
