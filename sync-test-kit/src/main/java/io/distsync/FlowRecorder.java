package io.distsync;

import static io.distsync.Nodes.join;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/** A {@link Flow.Subscriber} that records every signal. */
final class FlowRecorder<T> implements Flow.Subscriber<Versioned<T>> {

    final List<Versioned<T>> items = new CopyOnWriteArrayList<>();
    final AtomicReference<Throwable> failure = new AtomicReference<>();
    final AtomicBoolean completed = new AtomicBoolean();
    private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
    private final long initial;

    FlowRecorder(long initial) {
        this.initial = initial;
    }

    void request(long more) {
        join(subscription).request(more);
    }

    void cancel() {
        join(subscription).cancel();
    }

    @Override
    public void onSubscribe(Flow.Subscription granted) {
        subscription.complete(granted);
        granted.request(initial);
    }

    @Override
    public void onNext(Versioned<T> item) {
        items.add(item);
    }

    @Override
    public void onError(Throwable thrown) {
        failure.set(thrown);
    }

    @Override
    public void onComplete() {
        completed.set(true);
    }
}
