package io.distsync.event;

import static io.distsync.testsupport.wait.Waits.BOUND;

import io.distsync.SyncTracing;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.IntStream;

/** A tracer that makes appends share a commit. It holds the commit of a refused append until they are queued. */
public final class CommitGate implements SyncTracing {

    private final AtomicReference<Runnable> beforeCommit = new AtomicReference<>(() -> {});

    /** Appends to all streams in one batch, and returns the results in the same order. */
    public <E> List<AppendResult> append(EventStore<E> store, List<String> streams, Function<String, List<E>> events) {
        List<List<E>> prepared = streams.stream().map(events).toList();
        CompletableFuture<List<CompletableFuture<AppendResult>>> queued = new CompletableFuture<>();
        beforeCommit.set(() -> queued.complete(IntStream.range(0, streams.size())
                .mapToObj(i -> store.appendAsync(streams.get(i), Expected.any(), prepared.get(i)))
                .toList()));
        var unused = store.appendAsync("gate", Expected.exists(), prepared.get(0));
        return queued.orTimeout(BOUND.toSeconds(), TimeUnit.SECONDS).join().stream()
                .map(CompletableFuture::join)
                .toList();
    }

    @Override
    public Span commit(String topic, Span first, int calls) {
        beforeCommit.getAndSet(() -> {}).run();
        return Span.NONE;
    }
}
