package io.distsync.internal.write;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies as many operations of a batch to a {@link Draft} as fit into one commit, in order, and always the first. The work pauses before a
 * function that needs another thread. One thread at a time uses this class.
 */
final class Drafting<T> {

    /**
     * A timed draft takes no further operations after this time. Its commit then arrives within the turn, and slow functions do not use up
     * the timeout of the callers before them.
     */
    private static final Duration MAX_TIME = Duration.ofMillis(100);

    private final TopicClient<T> client;
    private final EntryCache cache;
    private final boolean hasPlace;
    private final long maxBytes;
    private boolean isChain;
    private boolean hasFunction;
    private int maxOperations;
    private Draft<T> draft;
    private boolean isTimed;
    private long deadlineNanos;

    /** @param hasPlace whether the topic has a turn or waits for one */
    Drafting(TopicClient<T> client, EntryCache cache, int batchSize, boolean hasPlace) {
        Throttle throttle = batchSize == 1 ? null : client.throttle();
        this.client = client;
        this.cache = cache;
        this.hasPlace = hasPlace;
        this.maxBytes = throttle == null ? Long.MAX_VALUE : throttle.size.maxBytes();
        this.maxOperations = throttle == null ? batchSize : Math.min(batchSize, throttle.size.maxCalls());
        this.draft = new Draft<>(client.format(), cache, batchSize);
        if (hasPlace) {
            startTime();
        }
    }

    /** Returns the work of a {@link FunctionChain}, whose draft only passes each result to the next function. */
    static <T> Drafting<T> ofChain(TopicClient<T> client, EntryCache entries, int size) {
        Drafting<T> drafting = new Drafting<>(client, entries, size, false);
        drafting.isChain = true;
        return drafting;
    }

    Draft<T> draft() {
        return draft;
    }

    /**
     * Continues the draft. The batch may have lost operations that the draft has not reached.
     *
     * @return the operation before which the work has paused, or {@code null} if the draft is complete
     */
    @Nullable
    FunctionOperation<T, ?> proceed(List<WriteOperation<T, ?>> batch, @Nullable Operation<T, ?> host) {
        if (host == null && needsIsolation(batch)) {
            return client.context().dispatcher().callIsolated(() -> fillOnCurrentThread(batch, null));
        }
        return fillOnCurrentThread(batch, host);
    }

    private boolean needsIsolation(List<WriteOperation<T, ?>> batch) {
        return !client.format().topic().functionsOnAnyThread()
                && batch.stream().anyMatch(write -> write instanceof FunctionOperation && !write.isBlocking());
    }

    private @Nullable FunctionOperation<T, ?> fillOnCurrentThread(
            List<WriteOperation<T, ?>> batch, @Nullable Operation<T, ?> host) {
        return hasPlace ? TurnKeeper.whileOccupying(() -> fill(batch, host)) : fill(batch, host);
    }

    private @Nullable FunctionOperation<T, ?> fill(List<WriteOperation<T, ?>> batch, @Nullable Operation<T, ?> host) {
        for (int i = draft.operationCount(); i < batch.size() && hasRoom(); i = draft.operationCount()) {
            BatchableOperation<T, ?> next = (BatchableOperation<T, ?>) batch.get(i);
            if (next instanceof FunctionOperation<T, ?> function) {
                if (i > 0 && !isChain && !function.runsInDraft() && !function.hasRunIn(draft)) {
                    break; // A write before it has left the chain.
                }
                if (function.needsOtherThread(draft, host)) {
                    startTime();
                    return function;
                }
            }
            next.addTo(draft);
            hasFunction |= next instanceof FunctionOperation;
            if (i > 0 && !isChain && draft.isTooLarge()) {
                maxOperations = i;
                draft = new Draft<>(client.format(), cache, i); // A draft cannot undo an operation.
            }
        }
        if (isTimed) {
            long overtime = client.context().time().nanos() - deadlineNanos;
            client.recordDraft(
                    overtime >= 0 && draft.operationCount() < batch.size() ? MAX_TIME.toNanos() + overtime : 0);
        }
        return null;
    }

    /** A chain that has run no function would only be formed again. */
    private boolean hasRoom() {
        int count = draft.operationCount();
        return count == 0
                || (isChain && !hasFunction)
                || (count < maxOperations
                        && !draft.isFull(maxBytes)
                        && (!isTimed || client.context().time().nanos() - deadlineNanos < 0));
    }

    private void startTime() {
        if (!isTimed) {
            isTimed = true;
            deadlineNanos = client.context().time().nanos() + MAX_TIME.toNanos();
        }
    }
}
