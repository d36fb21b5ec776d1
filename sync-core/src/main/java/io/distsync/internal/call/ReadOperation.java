package io.distsync.internal.call;

import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.SyncException;
import io.distsync.internal.concurrent.Backoff;
import io.distsync.internal.concurrent.Futures;
import io.distsync.internal.context.RequestWindow;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A backend call that changes no entry and is safe to repeat: a read, a lease renewal or a purge. While the store is unreachable, it retries
 * until it expires, is cancelled or the service closes.
 *
 * @param <A> the type of the backend's reply
 * @param <R> the type of the result
 */
public final class ReadOperation<A, R> extends Operation<R> implements RequestWindow.WaitingCall {

    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(2), Duration.ofMillis(256));

    private final Supplier<CompletionStage<A>> request;
    private final Function<A, R> decoder;

    /** The entries to read. Only such a call counts against the budget, and waits for the window of requests. */
    private @Nullable Selection selection;

    /** Whether the call has an unknown outcome if it ends without a reply. */
    boolean hasEffect;

    private volatile boolean isWaiting;
    private int attempts; // needs no lock, because attempts never overlap

    public ReadOperation(TopicClient<?> client, Supplier<CompletionStage<A>> request, Function<A, R> decoder) {
        super(client);
        this.request = request;
        this.decoder = decoder;
        client.requireOpen();
    }

    /** @param request reads the selection through the client */
    static <A, R> ReadOperation<A, R> of(
            TopicClient<?> client, Selection selection, Supplier<CompletionStage<A>> request, Function<A, R> decoder) {
        ReadOperation<A, R> read = new ReadOperation<>(client, request, decoder);
        read.selection = selection;
        return read;
    }

    static <R> ReadOperation<Page, R> of(TopicClient<?> client, Selection selection, Function<Page, R> decoder) {
        return of(client, selection, () -> client.read(selection), decoder);
    }

    /** Sends the request and waits for the outcome. */
    public R run() {
        BlockingCalls.checkRead(client());
        markBlocking();
        enter();
        return await();
    }

    /** Sends the request. The executor, or else the dispatcher, completes the future. */
    public CompletableFuture<R> start(@Nullable Executor executor) {
        continueOn(executor);
        List<String> keys = selection instanceof Selection.Keys named ? named.keys() : List.of();
        if (selection == null
                || admit(selection instanceof Selection.Range range ? List.of(range.prefix()) : keys, 0)) {
            enter();
        }
        return future();
    }

    private @Nullable Throttle throttle() {
        return selection == null ? null : client().throttle();
    }

    /** Begins an attempt. */
    private void enter() {
        Throttle throttle = throttle();
        isWaiting = true;
        if (throttle == null || isDone() || throttle.enterRead(this)) {
            isWaiting = false;
            send();
        }
    }

    @Override
    public void onRoom(RequestWindow.Slot reserved) {
        isWaiting = false;
        reserved.release();
        if (isLate(2, true)) {
            shed();
        }
        send();
    }

    @Override
    protected boolean isDelayedByOverload() {
        Throttle throttle = throttle();
        return throttle != null && throttle.isCongested(throttle.reads, false);
    }

    @Override
    protected void onGivenUp() {
        Throttle throttle = throttle();
        if (throttle != null && isWaiting) {
            throttle.reads.leave(this);
        }
    }

    private void send() {
        if (isDone()) {
            return;
        }
        boolean isOnlyAttempt = hasEffect && markSent();
        attempts++;
        try {
            request.get().whenComplete((reply, failure) -> {
                if (failure == null) {
                    onReply(reply);
                } else {
                    onFailure(Futures.unwrap(failure), isOnlyAttempt);
                }
            });
        } catch (RuntimeException e) {
            fail(e);
        }
    }

    private void onReply(A reply) {
        client().recordReply();
        try {
            succeed(decoder.apply(reply));
        } catch (RuntimeException e) {
            fail(e);
        }
    }

    /** @param isOnlyAttempt whether the call has an effect, which no earlier attempt can have had */
    private void onFailure(Throwable failure, boolean isOnlyAttempt) {
        if (isOnlyAttempt && failure instanceof BackendUnavailableException && !markUnsent()) {
            expire();
        }
        if (failure instanceof BackendUnavailableException || failure instanceof OutcomeUnknownException) {
            client().recordFailure(failure);
            client().retryAfter(BACKOFF.delay(attempts), this::abort, this::enter);
        } else if (failure instanceof SyncException || failure instanceof IllegalArgumentException) {
            fail(failure);
        } else {
            fail(new NotAppliedException("the backend failed with an undeclared exception", failure));
        }
    }
}
