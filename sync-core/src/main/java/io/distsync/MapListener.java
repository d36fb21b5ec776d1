package io.distsync;

import io.distsync.backend.FeedState;
import io.distsync.version.Version;
import java.util.List;

/**
 * Receives the changes of a map. Calls to one listener never overlap, follow the order of the topic, and run on the
 * dispatcher threads of the service.
 */
public interface MapListener<V> {

    /**
     * Receives all entries in scope. Any other key in scope is absent. After a reset, a snapshot may repeat entries
     * that the listener has already received.
     *
     * <p>The entries include every change up to {@code head}, and the following changes start there. An entry can be
     * newer than the head, because a large snapshot is read in pages. Skip a change that is not newer than its entry.
     *
     * <p>A listener that does not override this method, such as a lambda, receives each snapshot through {@link #onChanges}: a
     * write for each entry that is new to the listener, and an {@linkplain MapChange#removalInferred inferred} delete for each
     * entry that has vanished.
     */
    default void onSnapshot(List<MapEntry<V>> entries, Version head) throws Exception {}

    /**
     * Receives the changes of one commit. On a topic that logs keys only, they carry no values; see {@link MapChange}.
     */
    void onChanges(List<MapChange<V>> changes) throws Exception;

    /**
     * Signals that the listener has missed the changes between two positions, because the log was trimmed, lost or
     * rewound before the listener had received them, or because it overflowed an explicit listener buffer. A snapshot follows, except in the log scope.
     */
    default void onReset(Version from, Version to) throws Exception {}

    /** Receives the new feed state, which indicates whether the delivered data is current. */
    default void onState(FeedState state) throws Exception {}

    /** Receives a decoding failure or an exception from another method of this listener. Delivery continues. */
    default void onError(Throwable error) {}
}
