package io.distsync.release;

import java.util.List;

/** The commands that inspect the process of a node. */
interface ProcessCommands {

    long pid();

    /** Returns every class path location that contains a class. */
    List<String> libraries(String type);

    /** Returns the warnings about unreadable data that the library has logged since the last call. */
    List<String> unreadable();
}
