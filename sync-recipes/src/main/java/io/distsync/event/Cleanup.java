package io.distsync.event;

import io.distsync.internal.concurrent.Backoff;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Deletes the replaced generations of a read model on another thread, so a slow or failing deletion delays no event. */
final class Cleanup {

    /* Threads. The projector calls all methods. At most one deletion runs, and it returns its failure in a future. */

    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(1));

    private final WriterTerm<?> writerTerm;
    private @Nullable CompletableFuture<Void> deletion;
    private Future<?> backOff = CompletableFuture.completedFuture(null);
    private long generation;
    private boolean due;
    private int failures;
    private @Nullable String problem;

    Cleanup(WriterTerm<?> writerTerm) {
        this.writerTerm = writerTerm;
    }

    /** Requests the deletion of all generations before the active one, and ends a back-off. */
    void request(long active) {
        generation = active;
        due = active > 1;
        backOff.cancel(false);
    }

    /** Takes the result of a finished deletion, and starts the next one if it is due. Does not block. */
    void step() {
        if (deletion != null && deletion.isDone()) {
            onResult(deletion.handle((ignored, failure) -> failure).join());
            deletion = null;
        }
        if (deletion == null && due && backOff.isDone()) {
            CompletableFuture<Void> result = new CompletableFuture<>();
            long active = generation;
            EventLog<?> events = writerTerm.definition().events();
            events.threads().execute(() -> events.work().run(() -> delete(active, result)));
            deletion = result;
            due = false;
        }
    }

    private void delete(long active, CompletableFuture<Void> result) {
        try {
            writerTerm.definition().model().deleteBefore(writerTerm.token(), active, writerTerm::requireValid);
            result.complete(null);
        } catch (Throwable e) {
            result.completeExceptionally(e);
        }
        writerTerm.control().wake();
    }

    private void onResult(@Nullable Throwable failure) {
        if (failure == null) {
            failures = 0;
            problem = null;
            return;
        }
        problem = "the deletion of the generations before " + generation + " failed with "
                + failure.getClass().getName() + "; events are still applied";
        if (failures == 0) {
            writerTerm.logRetry(problem, failure);
        }
        backOff = writerTerm.control().wakeAfter(BACKOFF.delay(failures++));
        due = true;
    }

    /** Describes the last failure, until a deletion succeeds. */
    @Nullable
    String problem() {
        return problem;
    }

    /** Waits for a running deletion. */
    void await() {
        if (deletion != null) {
            deletion.exceptionally(failure -> null).join();
        }
    }
}
