package io.distsync.event;

import io.distsync.backend.Subscription;
import java.util.Objects;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Adapts two callbacks to a subscriber with unlimited demand. */
final class CallbackSubscriber<T> implements Flow.Subscriber<T>, Subscription {

    /* Threads. The callbacks run under the monitor, so close() waits for a running callback. */

    private final Consumer<? super T> onEvent;
    private final Consumer<? super Throwable> onError;
    private Flow.@Nullable Subscription subscription;
    private volatile boolean closed;

    CallbackSubscriber(Consumer<? super T> onEvent, Consumer<? super Throwable> onError) {
        this.onEvent = Objects.requireNonNull(onEvent, "onEvent");
        this.onError = Objects.requireNonNull(onError, "onError");
    }

    @Override
    public synchronized void onSubscribe(Flow.Subscription started) {
        subscription = started;
        if (closed) {
            started.cancel();
        } else {
            started.request(Long.MAX_VALUE);
        }
    }

    @Override
    public synchronized void onNext(T event) {
        try {
            if (!closed) {
                onEvent.accept(event);
            }
        } catch (RuntimeException e) {
            onError(e);
        }
    }

    @Override
    public synchronized void onError(Throwable failure) {
        if (!closed) {
            close();
            onError.accept(failure);
        }
    }

    @Override
    public void onComplete() {}

    @Override
    public void close() {
        closed = true;
        synchronized (this) {
            if (subscription != null) {
                subscription.cancel();
            }
        }
    }
}
