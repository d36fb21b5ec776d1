package io.distsync.config;

import io.distsync.backend.Subscription;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The newest valid configuration as an object. An invalid change never replaces a valid object. Implementations are
 * thread-safe.
 */
public interface LiveConfig<T> extends Supplier<T>, AutoCloseable {

    /** Returns the current object. Only the first call waits for the stored documents, within the timeout of the service. */
    @Override
    T get();

    /**
     * Returns a future that completes when the stored documents are bound or rejected, so that no read waits. It has no timeout, and
     * fails with {@link io.distsync.error.ServiceClosedException} if this object closes first.
     */
    default CompletableFuture<LiveConfig<T>> whenLoaded() {
        return CompletableFuture.completedFuture(this);
    }

    /** Returns the versions in use and, if this node rejects newer versions, the reasons. */
    ConfigStatus status();

    /**
     * Calls the listener asynchronously with the current object, and then with each different object in order. A slow or
     * failing listener affects nothing else. A listener that lags by more than 256 objects skips the oldest ones.
     */
    Subscription onChange(Consumer<? super T> listener);

    /**
     * Stops following the store and removes all listeners. Waits at most the {@linkplain
     * io.distsync.SyncService#shutdownGrace() shutdown grace} for running listeners, except for the listener that calls
     * this method. {@link #get()} keeps the last object.
     */
    @Override
    void close();
}
