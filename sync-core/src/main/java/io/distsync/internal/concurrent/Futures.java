package io.distsync.internal.concurrent;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Takes the results and failures out of futures. */
public final class Futures {

    private Futures() {}

    /** Returns the result, or throws the failure without a wrapper. The producer must enforce a deadline. */
    public static <T> T join(CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** Returns the cause of a {@link CompletionException}, and any other failure unchanged. */
    public static Throwable unwrap(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? cause : failure;
    }
}
