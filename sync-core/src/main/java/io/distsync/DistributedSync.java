package io.distsync;

import io.distsync.backend.Subscription;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * A handle on a topic's state, or on one entry of a map. It reads from a live local view, and writes to the store. {@link #status()} reports whether the view is current. All
 * handles of a topic in one service share one view. They also share its value, whose collections are unmodifiable.
 * Handles are thread-safe.
 */
public interface DistributedSync<T> extends AutoCloseable {

    /** Returns the topic of this handle. */
    Topic<T> topic();

    /**
     * Returns the last known state without I/O. The state is at least as new as every update that this service has
     * acknowledged. If no state is stored, returns the topic's initial value, or {@code null} if the topic has none. A
     * closed handle still returns the last known state.
     *
     * <p>The first read waits until the view has loaded, at most for the service's timeout. It does not wait on an event loop, or
     * once the store has been unreachable for three seconds. Until the view has loaded, such a read throws a transient
     * {@link io.distsync.error.NotAppliedException}.
     *
     * <p>The first read under a lock asks the store, so it includes the writes of earlier holders.
     */
    T get();

    /** Returns the last known state with its version, and waits as {@link #get} does. */
    Versioned<T> versioned();

    /**
     * Replaces the state or the entry with the result of a function, as {@link SyncService#optimisticUpdate(Topic, UnaryOperator)} does.
     * The function receives the stored value, even if this view lags.
     *
     * @throws io.distsync.error.ServiceClosedException if this handle is closed
     */
    Versioned<T> update(UnaryOperator<T> update);

    /** The asynchronous form of {@link #update}. */
    CompletableFuture<Versioned<T>> updateAsync(UnaryOperator<T> update);

    /**
     * {@linkplain #update Updates} the state or the entry, and returns what it was before, as {@link SyncMap#getAndUpdate} does.
     *
     * @throws io.distsync.error.ServiceClosedException if this handle is closed
     */
    Versioned<T> getAndUpdate(UnaryOperator<T> update);

    /** The asynchronous form of {@link #getAndUpdate}. */
    CompletableFuture<Versioned<T>> getAndUpdateAsync(UnaryOperator<T> update);

    /**
     * Overwrites the state or the entry unconditionally, and removes its lease.
     *
     * @throws io.distsync.error.ServiceClosedException if this handle is closed
     */
    Versioned<T> put(T value);

    /** The asynchronous form of {@link #put}. */
    CompletableFuture<Versioned<T>> putAsync(T value);

    /** Returns whether the view is current. */
    FeedStatus status();

    /**
     * Waits until the state has changed since this method last returned true on this handle. The first call compares
     * with the state at the time when the handle was opened. The first load of the view counts as a change only
     * if no read has waited for it.
     *
     * @return false if the timeout elapsed or the handle was closed
     */
    boolean changed(Duration timeout) throws InterruptedException;

    /**
     * Waits until the view has loaded and its state meets the condition. Any number of threads can wait. The condition runs on the calling
     * thread with the newest state, so it can miss a state that is replaced at once.
     *
     * @param condition receives the result of {@link #get}. If that is {@code null}, a {@code NullPointerException} counts as false
     * @return false if the timeout elapsed or the handle was closed
     */
    boolean waitUntil(Predicate<? super T> condition, Duration timeout) throws InterruptedException;

    /**
     * Calls the listener with the current state, if any, and then with {@link Delivery#EVERY} change. A reset can
     * repeat a state; see {@link SyncListenerCallbacks}.
     */
    default Subscription onChange(Consumer<? super Versioned<T>> listener) {
        return onChange(Delivery.EVERY, listener::accept);
    }

    /**
     * Calls the listener with the current state, if any, and then with the changes that the delivery mode selects. With {@link
     * Delivery#EVERY}, this method waits for the view as {@link #get} does, so the listener receives each change after its return.
     */
    Subscription onChange(Delivery delivery, SyncListenerCallbacks<T> callbacks);

    /**
     * Returns a publisher of the current state, if any, and of every later change. The stream completes when the handle
     * is closed. It fails with {@link io.distsync.error.SkippedChangesException} if neither the buffer nor the log
     * has the subscriber's next change. It fails with {@link io.distsync.error.UndecodableStateException} if a change cannot be
     * decoded. Subscribing never waits for the view to load.
     */
    Flow.Publisher<Versioned<T>> publisher();

    /** Closes this handle with its listeners and publishers. Closing the last handle releases the view. */
    @Override
    void close();
}
