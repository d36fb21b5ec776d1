package io.distsync.boot;

import io.distsync.DistributedSync;
import io.distsync.MapChange;
import io.distsync.SyncMap;
import io.distsync.Versioned;
import io.distsync.event.EventFilter;
import io.distsync.event.EventStore;
import io.distsync.event.RecordedEvent;
import io.distsync.version.Version;
import java.util.List;
import reactor.adapter.JdkFlowAdapter;
import reactor.core.publisher.Flux;

/**
 * Exposes events and the changes of states and maps as Reactor streams. The application must depend on {@code reactor-core}.
 *
 * <p>If a controller returns one of these streams, an open response delays a graceful shutdown by {@code
 * spring.lifecycle.timeout-per-shutdown-phase}. Return a {@link io.distsync.boot.web.SyncStream} for a state or a map instead, which
 * ends when the shutdown begins.
 */
public final class SyncFlux {

    private SyncFlux() {}

    /** Returns the stored and future events after a position. See {@link EventStore#publisher(Version)}. */
    public static <E> Flux<RecordedEvent<E>> events(EventStore<E> store, Version after) {
        return JdkFlowAdapter.flowPublisherToFlux(store.publisher(after));
    }

    /** Returns the stored and future events after a position that the filter does not ignore. */
    public static <E> Flux<RecordedEvent<E>> events(EventStore<E> store, Version after, EventFilter filter) {
        return JdkFlowAdapter.flowPublisherToFlux(store.publisher(after, filter));
    }

    /** Returns the stored and future events of one stream after the given number. */
    public static <E> Flux<RecordedEvent<E>> events(EventStore<E> store, String stream, long after) {
        return JdkFlowAdapter.flowPublisherToFlux(store.publisher(stream, after));
    }

    /** Returns the stored and future events of one stream after the given number that the filter does not ignore. */
    public static <E> Flux<RecordedEvent<E>> events(
            EventStore<E> store, String stream, long after, EventFilter filter) {
        return JdkFlowAdapter.flowPublisherToFlux(store.publisher(stream, after, filter));
    }

    /** Returns the current state and every later change. See {@link DistributedSync#publisher()}. */
    public static <T> Flux<Versioned<T>> states(DistributedSync<T> handle) {
        return JdkFlowAdapter.flowPublisherToFlux(handle.publisher());
    }

    /**
     * Returns the current entries of a map, and then the changes of each commit. The first list has a write for each entry, in key
     * order, and is empty for an empty map. It arrives when the map has loaded. All subscribers share the node's {@linkplain
     * SyncMap#replica replica}.
     *
     * <p>The stream completes when the map is closed. It fails with {@link io.distsync.error.SkippedChangesException} if the
     * subscriber needs a commit that neither the node's buffer nor the log has, with {@link io.distsync.error.UndecodableStateException} if a
     * value cannot be decoded, and with {@link io.distsync.error.RejectedException} if the map is too large for the heap. A new
     * subscription starts with the current entries again.
     */
    public static <V> Flux<List<MapChange<V>>> changes(SyncMap<V> map) {
        return Flux.create(sink -> new MapEmitter<>(map, sink).start());
    }
}
