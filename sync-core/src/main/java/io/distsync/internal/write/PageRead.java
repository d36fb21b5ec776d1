package io.distsync.internal.write;

import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.internal.context.RequestWindow;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A read of entries. It waits for the window of requests, in the {@link CallOrder} of its topic. */
final class PageRead<T, R> extends ReadOperation<T, Page, R> implements RequestWindow.WaitingCall, CallOrder.Read {

    private final Selection selection;
    private volatile boolean isWaiting;
    private volatile boolean isInOrder;

    PageRead(TopicClient<T> client, Selection selection, Function<Page, R> decoder) {
        this(client, selection, () -> client.read(selection), decoder);
    }

    /** Creates a read with a request of its own. It must be blocking, because asynchronous reads can share a plain request. */
    PageRead(
            TopicClient<T> client,
            Selection selection,
            Supplier<CompletionStage<Page>> request,
            Function<Page, R> decoder) {
        super(client, request, decoder);
        this.selection = selection;
    }

    /** Reads entries whose payloads the caller ignores, and waits for them. */
    static Page keys(TopicClient<?> client, Selection selection) {
        return new PageRead<>(client, selection, () -> client.readKeys(selection), Function.identity()).run();
    }

    @Override
    CompletableFuture<R> start(@Nullable Executor executor) {
        return admitWaiting(executor, 0) ? super.start(executor) : future();
    }

    @Override
    void enter() {
        Throttle throttle = client().throttle();
        if (throttle == null || isDone()) {
            send();
            return;
        }
        isWaiting = true;
        if (!throttle.order.tryHold(this)) {
            enterLane();
        }
        if (isWaiting) {
            if (!isBlocking()) { // A blocked caller makes no later write.
                throttle.order.add(this);
            }
            isInOrder = true;
            if (!isWaiting) {
                throttle.order.remove(this); // Another thread has ended the wait in the meantime.
            }
        }
    }

    @Override
    public void enterLane() {
        if (isDone() || throttle().enterRead(this)) {
            send();
            endWait();
        }
    }

    @Override
    public void onRoom(RequestWindow.Slot reserved) {
        reserved.release();
        if (!shedIfLate(SheddingRule.Moment.READ)) {
            send();
        }
        endWait();
    }

    /** Follows the request, because a later write may go from here on. */
    private void endWait() {
        isWaiting = false;
        if (isInOrder) {
            throttle().order.remove(this);
        }
    }

    @Override
    public Selection selection() {
        return selection;
    }

    @Override
    public CompletionStage<Page> request() {
        try {
            return client().read(selection);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** If the window has just started the read, the first of the two replies counts. */
    @Override
    public void share(CompletionStage<Page> reply) {
        if (throttle().reads.leave(this)) {
            isWaiting = false;
            expect(reply);
        } else {
            reply.thenAccept(this::onReply);
        }
    }

    @Override
    boolean isDelayedByOverload() {
        Throttle throttle = client().throttle();
        return throttle != null
                && (throttle.isCongested(throttle.reads) || (isWaiting && throttle.isCongested(throttle.writes)));
    }

    @Override
    void onDone() {
        if (isWaiting) {
            throttle().reads.leave(this);
            endWait();
        }
        super.onDone();
    }

    private Throttle throttle() {
        return Objects.requireNonNull(client().throttle());
    }
}
