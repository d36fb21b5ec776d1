package io.distsync.release;

import java.util.List;
import java.util.Map;

/** The commands for the configuration documents of an application. */
interface ConfigCommands {

    /** A version of a document. */
    record Revision(long version, Map<String, String> values, String author, String reason, String time) {}

    /** Sets values, and returns false if the document has another version. */
    boolean configure(String application, String profile, long expectedVersion, Map<String, String> values);

    boolean rollBack(String application, String profile, long expectedVersion, long target);

    /** Returns the versions of a document, newest first. */
    List<Revision> revisions(String application, String profile);

    /** Returns the values of a live copy of a document. The first call starts to watch the document. */
    Map<String, String> liveValues(String application, String profile);
}
