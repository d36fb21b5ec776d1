package io.distsync.job;

import io.distsync.internal.recipe.ForeignWork;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;

/** The work of a job. Work that returns a future needs {@link #async}, because a lambda of this type discards its result. */
@FunctionalInterface
public interface JobTask {

    /**
     * Does the work for one due time, and returns when that work is complete. The thread is interrupted when the run stops
     * being {@linkplain JobRun#isValid valid}.
     *
     * @throws Exception to fail the attempt
     */
    void run(JobRun run) throws Exception;

    /**
     * Returns a task that waits for the stage of an action. A failed stage fails the attempt. An interrupt neither cancels the stage
     * nor ends the wait, so long work should check {@link JobRun#isValid}, and the stage must always complete.
     */
    static JobTask async(AsyncAction action) {
        Objects.requireNonNull(action, "action");
        return run -> {
            CompletableFuture<?> work = Objects.requireNonNull(action.start(run), "the stage of the action")
                    .toCompletableFuture();
            try {
                ForeignWork.awaitEnd(work);
            } catch (ExecutionException e) {
                throw e.getCause() instanceof Exception cause ? cause : e;
            }
        };
    }

    /** Work that continues after its method has returned. */
    @FunctionalInterface
    interface AsyncAction {

        /**
         * Starts the work for one due time, and returns its end. For a {@code Mono}, return {@code toFuture()}.
         *
         * @throws Exception to fail the attempt
         */
        CompletionStage<?> start(JobRun run) throws Exception;
    }
}
