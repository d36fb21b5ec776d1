package io.distsync.internal.context;

import io.distsync.backend.Entry;
import io.distsync.version.Version;
import java.util.Iterator;

/** Iterates over the stored entries of a topic, and knows the later writes of the iterating thread. */
public interface EntryCursor extends Iterator<Entry> {

    /** Returns the version that the latest entry has, unless another thread or node has written it. */
    Version expectedVersion(Entry entry);

    /** Returns the number of writes that the iterating thread has started. */
    long ownWrites();
}
