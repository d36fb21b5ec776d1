package io.distsync.backend;

import static io.distsync.testsupport.wait.Waits.BOUND;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Waits for the replies of a backend. */
public final class Answers {

    private Answers() {}

    /** Returns the result of the stage, or rethrows its failure. */
    public static <R> R answer(CompletionStage<R> stage) {
        try {
            return stage.toCompletableFuture().get(BOUND.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException failure) {
                throw failure;
            }
            throw new AssertionError("failed with a checked exception or an error", e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        } catch (TimeoutException e) {
            throw new AssertionError("no reply within " + BOUND, e);
        }
    }
}
