package io.distsync.internal.context;

import io.distsync.Versioned;
import io.distsync.internal.backend.LeaseChoice;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** The writes that a handle passes to its topic. */
public interface EntryWrites<T> {

    /** Replaces the value with the result of the function. */
    Versioned<T> update(String key, UnaryOperator<T> function, LeaseChoice lease);

    /** Starts an {@link #update}. */
    CompletableFuture<Versioned<T>> updateAsync(String key, UnaryOperator<T> function, LeaseChoice lease);

    /** Performs an {@link #update} that keeps the lease, and returns the input of the function's last run. */
    Versioned<T> getAndUpdate(String key, UnaryOperator<T> function);

    /** Starts a {@link #getAndUpdate}. */
    CompletableFuture<Versioned<T>> getAndUpdateAsync(String key, UnaryOperator<T> function);

    /** Overwrites the value unconditionally. */
    Versioned<T> put(String key, T value, LeaseChoice lease);

    /** Starts a {@link #put}. */
    CompletableFuture<Versioned<T>> putAsync(String key, T value, LeaseChoice lease);
}
