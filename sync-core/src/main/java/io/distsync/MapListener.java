package io.distsync;

import io.distsync.backend.FeedState;
import io.distsync.internal.value.DefaultMethods;
import io.distsync.version.Version;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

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
     * A listener that overrides this method has its own load of the map, so that its entries have their lease ids.
     *
     * <p>A listener that does not override this method, such as a lambda, receives each snapshot through {@link #onChanges}: a
     * write for each entry that is new to the listener, and an {@linkplain MapChange#removalInferred inferred} delete for each
     * entry that has vanished.
     */
    default void onSnapshot(List<MapEntry<V>> entries, Version head) throws Exception {
        DefaultMethods.reached(this, "onSnapshot");
    }

    /**
     * Receives the changes of one or more whole commits, in order. On a topic that logs keys only, they carry no values; see {@link MapChange}.
     */
    void onChanges(List<MapChange<V>> changes) throws Exception;

    /**
     * Signals that the listener has missed the changes between two positions, because the log was trimmed, lost or
     * rewound before the listener had received them, or because it overflowed an explicit listener buffer. A snapshot follows, except in the log scope.
     */
    default void onReset(Version from, Version to) throws Exception {
        DefaultMethods.reached(this, "onReset");
    }

    /** Receives the new feed state, which indicates whether the delivered data is current. */
    default void onState(FeedState state) throws Exception {}

    /** Receives a decoding failure or an exception from another method of this listener. Delivery continues. */
    default void onError(Throwable error) {}

    /**
     * Turns a lambda into a listener that receives each change with the value that it replaces.
     *
     * <pre>{@code
     * users.follow(Scope.entries(), Version.ABSENT, MapListener.withPrevious((change, previous) -> …));
     * }</pre>
     */
    static <V> MapListener<V> withPrevious(WithPrevious<V> listener) {
        return Objects.requireNonNull(listener, "listener");
    }

    /**
     * A listener that receives one change at a time, with the value that the change replaces. The node keeps the last value of each entry
     * for such a listener.
     *
     * <p>The values come from the listener's first entries and later changes. The registration therefore throws an {@link
     * IllegalArgumentException} if the listener resumes from a position, follows the log scope or a topic that logs keys only, or
     * overrides {@link #onSnapshot}.
     */
    @FunctionalInterface
    interface WithPrevious<V> extends MapListener<V> {

        /**
         * Receives a change. An exception does not skip the other changes of the commit.
         *
         * @param previous the value at the version {@link MapChange#previous()}, which is the last one that the listener has
         *     received. It is {@code null} if that version is absent, as for each of the first entries. With any other version, {@code null}
         *     means that the value is unknown: it could not be decoded, or the change replaced it before a load had read it.
         */
        void onChange(MapChange<V> change, @Nullable V previous) throws Exception;

        /** Fails, because only the service knows the previous values. Register this listener itself, not a wrapper around it. */
        @Override
        default void onChanges(List<MapChange<V>> changes) throws Exception {
            throw new UnsupportedOperationException(
                    "a listener with previous values must be registered itself, not called by another listener");
        }
    }
}
