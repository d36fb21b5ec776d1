package io.distsync.event;

import io.distsync.backend.Subscription;
import io.distsync.internal.recipe.CallbackGate;
import io.distsync.internal.recipe.RecipeRuntime;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Consumer;

/** Adapts two callbacks to a subscriber with unlimited demand. */
final class CallbackSubscriber<T> implements Flow.Subscriber<T>, Subscription {

    /* Threads. The publisher calls onSubscribe before any thread can call close(), and its calls never overlap. */

    private final RecipeRuntime runtime;
    private final CallbackGate gate = new CallbackGate();
    private final Consumer<? super T> onEvent;
    private final Consumer<? super Throwable> onError;
    private volatile Runnable cancel = () -> {};

    CallbackSubscriber(RecipeRuntime runtime, Consumer<? super T> onEvent, Consumer<? super Throwable> onError) {
        this.runtime = runtime;
        this.onEvent = Objects.requireNonNull(onEvent, "onEvent");
        this.onError = Objects.requireNonNull(onError, "onError");
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
        cancel = subscription::cancel;
        subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(T event) {
        try {
            gate.run(() -> onEvent.accept(event));
        } catch (RuntimeException e) {
            onError(e);
        }
    }

    @Override
    public void onError(Throwable failure) {
        gate.run(() -> {
            close();
            onError.accept(failure);
        });
    }

    @Override
    public void onComplete() {}

    @Override
    public void close() {
        CompletableFuture<Void> returned = gate.close();
        cancel.run();
        runtime.awaitCallbacks(returned);
    }
}
