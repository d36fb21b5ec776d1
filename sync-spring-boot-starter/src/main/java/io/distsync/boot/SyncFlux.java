package io.distsync.boot;

import io.distsync.DistributedSync;
import io.distsync.Versioned;
import io.distsync.event.EventFilter;
import io.distsync.event.EventStore;
import io.distsync.event.RecordedEvent;
import io.distsync.version.Version;
import reactor.adapter.JdkFlowAdapter;
import reactor.core.publisher.Flux;

/** Exposes events and state changes as Reactor streams. The application must depend on {@code reactor-core}. */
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
}
