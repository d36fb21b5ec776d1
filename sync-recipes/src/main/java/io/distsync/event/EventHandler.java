package io.distsync.event;

import io.distsync.election.SyncElections;
import io.distsync.lease.FencingToken;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Performs a side effect for each event of an event store, in order and at least once. Every node defines the same
 * handler, and an election chooses the owner that calls it. Unlike a {@link Projection}, it is never rebuilt. Thread-safe.
 *
 * <p>The owner stores its checkpoint after 100 events or 100 ms, whichever comes first, and when it stops. After a crash,
 * the next owner repeats only the events since that checkpoint. The retries of a failing event repeat no other event.
 *
 * <p>In its {@linkplain #status() status}, a handler has the single generation 1.
 */
public final class EventHandler implements EventConsumer {

    private final Projection delivery;

    /** The side effect of an event, which completes later. */
    @FunctionalInterface
    public interface AsyncAction<E> {

        /**
         * Starts the effect. The parameters are those of {@link Action#handle}.
         *
         * @return a stage that completes with the effect, such as {@code mono.toFuture()}. Its failure counts like an
         *     exception. The next event waits for it, unless the handler has a {@linkplain EventHandlerOptions#withConcurrency
         *     concurrency} above 1. A shutdown treats it like a call that ignores an interrupt. It is cancelled, and
         *     counts as failed, after the retry time or five minutes, whichever is shorter, but never before the stall time
         */
        CompletionStage<?> handle(RecordedEvent<E> event, FencingToken token) throws Exception;
    }

    /** The side effect of an event, which is complete when the call returns. */
    @FunctionalInterface
    public interface Action<E> {

        /**
         * Performs the effect, and returns when it is complete. The method may block. An exception leads to retries, and
         * then to the {@link FailurePolicy}.
         *
         * @param event its {@linkplain RecordedEvent#id() id} is the same in each call, and serves as an idempotency key
         * @param token the token of the owner's term. A call can overlap with the calls of the next owner only if its
         *     own term has ended, and that owner has a higher token
         */
        void handle(RecordedEvent<E> event, FencingToken token) throws Exception;
    }

    EventHandler(Projection delivery) {
        this.delivery = delivery;
    }

    @Override
    public String name() {
        return delivery.name();
    }

    @Override
    public EventHandler start(SyncElections elections) {
        delivery.start(elections);
        return this;
    }

    /**
     * Like {@link #start}, but this node becomes a candidate only when the stage completes normally, or when a caller waits in
     * {@link #whenProcessed}. The Spring Boot starter thus holds handlers back until the application's runners have returned.
     */
    public EventHandler startAfter(SyncElections elections, CompletionStage<?> ready) {
        delivery.startAfter(elections, Objects.requireNonNull(ready, "ready"));
        return this;
    }

    @Override
    public ProjectionStatus status() {
        return delivery.status();
    }

    /** {@inheritDoc} */
    @Override
    public Duration timeWithoutProgress() {
        return delivery.timeWithoutProgress();
    }

    @Override
    public CompletableFuture<Void> whenProcessed(Version position) {
        return delivery.whenProcessed(position);
    }

    @Override
    public void stop() {
        delivery.stop();
    }

    @Override
    public void resume() {
        delivery.resume();
    }

    /**
     * Performs a {@link #resume()}, even if the store has lost the event at the checkpoint. The handler then continues
     * with the events from one minute before the lost event, so it may repeat some. It does not return to events
     * before its start. <b>The effects of the lost events remain.</b>
     */
    public void resumeAcceptingLoss() {
        delivery.resumeAfterLostCheckpoint();
    }

    @Override
    public void skip() {
        delivery.skip();
    }

    @Override
    public void retryParked() {
        delivery.retryParked();
    }

    @Override
    public EventProcessing processing() {
        return delivery.processing();
    }

    @Override
    public void close() {
        delivery.close();
    }
}
