package io.distsync;

import io.distsync.concurrent.Backoff;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.SyncException;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A backend call that changes no entry and is safe to repeat: a read or a lease renewal. It bypasses the pipeline's queue. While
 * the store is unreachable, it retries until it expires or is cancelled.
 *
 * @param <A> the type of the backend's reply
 * @param <R> the type of the result
 */
final class ReadOperation<T, A, R> extends Operation<T, R> {

    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(2), Duration.ofMillis(256));

    private final Supplier<CompletionStage<A>> request;
    private final Function<A, R> decoder;
    private int attempts; // needs no lock, because attempts never overlap

    ReadOperation(UpdatePipeline<T> pipeline, Supplier<CompletionStage<A>> request, Function<A, R> decoder) {
        super(pipeline);
        this.request = request;
        this.decoder = decoder;
        pipeline.requireOpen();
    }

    @Override
    void submit() {
        if (isDone()) {
            return;
        }
        attempts++;
        CompletionStage<A> stage;
        try {
            stage = request.get();
        } catch (RuntimeException e) {
            fail(e);
            return;
        }
        stage.whenComplete((reply, failure) -> {
            if (failure == null) {
                onReply(reply);
            } else {
                onFailure(unwrap(failure));
            }
        });
    }

    private void onReply(A reply) {
        pipeline().outage().end();
        try {
            succeed(decoder.apply(reply));
        } catch (RuntimeException e) {
            fail(e);
        }
    }

    private void onFailure(Throwable failure) {
        if (failure instanceof BackendUnavailableException || failure instanceof OutcomeUnknownException) {
            pipeline().outage().recordFailure(failure);
            ServiceContext context = pipeline().context();
            context.timer().schedule(() -> context.dispatcher().execute(this::submit), BACKOFF.delay(attempts));
        } else if (failure instanceof SyncException || failure instanceof IllegalArgumentException) {
            fail(failure);
        } else {
            fail(new NotAppliedException("the backend failed with an undeclared exception", failure));
        }
    }

    @Override
    void scheduleWakeUp() {
        wakeCaller();
    }
}
