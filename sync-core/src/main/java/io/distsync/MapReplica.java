package io.distsync;

import io.distsync.backend.Subscription;
import io.distsync.version.Version;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A live local copy of a map that serves reads without I/O. It is thread-safe. The readers of a node share its values, whose collections are unmodifiable.
 *
 * <p>The first read waits until the view has loaded, at most for the service's timeout. It does not wait on an event loop, or
 * once the store has been unreachable for three seconds. Until the view has loaded, such a read throws a transient {@link
 * io.distsync.error.NotAppliedException}.
 *
 * <p>An undecodable entry keeps its last good value. Without one, each call that would return the value throws {@link
 * io.distsync.error.UndecodableStateException}, and the calls that need only keys count the entry.
 *
 * <p>The first read under a lock asks the store, so it includes the writes of earlier holders.
 */
public interface MapReplica<V> extends AutoCloseable {

    /**
     * Returns the last known entry. It is at least as new as every write that this service has acknowledged.
     */
    Optional<Versioned<V>> get(String key);

    /**
     * Returns a copy of all known entries. Entries that this service has written may be ahead of the other entries. Use
     * {@link #onChange} to observe the entries exactly as each commit left them.
     */
    Map<String, Versioned<V>> entries();

    /** Returns the number of {@link #entries()} without copying them. */
    default int size() {
        return entries().size();
    }

    /** Returns a copy of the keys of {@link #entries()} in ascending order, without copying a value. */
    default Set<String> keys() {
        return entries().keySet();
    }

    /**
     * Returns the values as a read-only map that follows this replica. Each iteration shows one moment, in ascending order of the keys.
     */
    Map<String, V> asMap();

    /** Returns the version of the last change that the feed has delivered. */
    Version version();

    /** Returns whether the replica is current. */
    FeedStatus status();

    /**
     * Calls the listener with a snapshot of the entries, and then with every change. This method waits for the replica as the first
     * read does, so the listener receives each change after its return.
     */
    Subscription onChange(MapListener<V> listener);

    /** Closes this handle with its listeners. Closing the last handle, or the maps of the unclosed ones, releases the local copy. */
    @Override
    void close();
}
