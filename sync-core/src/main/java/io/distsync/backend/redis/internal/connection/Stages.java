package io.distsync.backend.redis.internal.connection;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Combines and awaits concurrent requests. */
public final class Stages {

    private static final Logger log = LoggerFactory.getLogger(Stages.class);

    private Stages() {}

    /** Sends one request for each item at once, and returns the replies in the order of the items. */
    public static <T, R> CompletionStage<List<R>> all(Collection<T> items, Function<T, CompletionStage<R>> request) {
        List<CompletableFuture<R>> sent = items.stream()
                .map(request)
                .map(CompletionStage::toCompletableFuture)
                .toList();
        return CompletableFuture.allOf(sent.toArray(CompletableFuture[]::new))
                .thenApply(done -> sent.stream().map(CompletableFuture::join).toList());
    }

    /** Waits up to a second for the connections to close. The driver closes the rest at shutdown, but logs warnings. */
    public static void awaitBriefly(CompletableFuture<Void> closing) {
        try {
            closing.get(1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            log.debug("Connections did not close in time", e);
        }
    }
}
