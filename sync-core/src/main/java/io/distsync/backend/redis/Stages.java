package io.distsync.backend.redis;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Combines concurrent requests. */
final class Stages {

    private Stages() {}

    /** Sends one request for each item at once, and returns the replies in the order of the items. */
    static <T, R> CompletionStage<List<R>> all(Collection<T> items, Function<T, CompletionStage<R>> request) {
        List<CompletableFuture<R>> sent = items.stream()
                .map(request)
                .map(CompletionStage::toCompletableFuture)
                .toList();
        return CompletableFuture.allOf(sent.toArray(CompletableFuture[]::new))
                .thenApply(done -> sent.stream().map(CompletableFuture::join).toList());
    }
}
