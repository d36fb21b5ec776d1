package io.distsync.boot.internal.breaker;

import io.distsync.backend.SyncBackend;

/** Decorates the backend of the service, for example with a circuit breaker. */
public interface BackendGuard {

    /** Returns the backend unchanged. */
    BackendGuard NONE = backend -> backend;

    /** Returns the decorated backend. The creator of the given backend remains responsible for closing it. */
    SyncBackend guard(SyncBackend backend);
}
