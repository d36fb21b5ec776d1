package io.distsync.internal.call;

import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Entry;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.SyncBackend;
import io.distsync.internal.context.Budget;
import io.distsync.internal.context.RequestWindow;
import io.distsync.internal.context.RequestWindow.Lane;
import io.distsync.internal.context.RequestWindow.Slot;
import io.distsync.internal.context.RequestWindow.WaitingCall;
import io.distsync.internal.context.ServiceContext;
import io.distsync.internal.context.TopicPriority;
import io.distsync.time.TimeSource;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Decides which calls of one topic wait for the {@link RequestWindow}, which are shed, and how large a commit may be (ADR 0067). Thread-safe. */
public final class Throttle {

    /** While the store is strained, a commit to a lock also takes the room for a few requests of its holder. */
    private static final int HOLDER_BYTES = 3 << 10;

    private static final long QUEUED_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    final Lane reads;
    private final Lane writes;
    final CommitSize size = new CommitSize();
    private final RequestWindow window;
    private final TimeSource time;
    private final long timeoutNanos;
    private final TopicPriority priority;

    private volatile long failedAt;
    private volatile @Nullable WaitingCall acquisition;

    Throttle(TopicPriority priority, RequestWindow window, ServiceContext context) {
        this.window = window;
        this.reads = window.newLane();
        this.writes = window.newLane();
        this.time = context.time();
        this.timeoutNanos = context.settings().timeout().toNanos();
        this.priority = priority;
        this.failedAt = time.nanos() - timeoutNanos;
    }

    // --- waiting ----------------------------------------------------------------------------------------------------

    /** See {@link Lane#enter}. Applications also read the topics of recipes, so only one read at a time goes ahead. */
    boolean enterRead(WaitingCall read) {
        return (priority != TopicPriority.ORDINARY && reads.hasNothingInFlight()) || reads.enter(read);
    }

    /** Returns whether the mutations request a lock or a permit. */
    public boolean isAcquisition(List<Mutation> mutations) {
        return priority == TopicPriority.QUEUE
                && !mutations.isEmpty()
                && mutations.stream().allMatch(Mutation.PutSequential.class::isInstance);
    }

    /**
     * Returns whether a request of a write skips the window.
     *
     * @param isUnderWay whether the write has already used the store, which a wait would waste
     */
    public boolean goesAhead(boolean isAcquisition, boolean isUnderWay) {
        return (priority != TopicPriority.ORDINARY && !isAcquisition) || (isUnderWay && !window.isFull());
    }

    /** Returns whether a further request of the topic would only queue in the store, where it can no longer be shed. */
    public boolean isBusy() {
        return isOverloaded() || window.hasBacklog() || window.roundTripNanos() > QUEUED_NANOS;
    }

    /** See {@link Lane#enter}. */
    public boolean enterWrite(WaitingCall request, boolean isAcquisition) {
        acquisition = isAcquisition ? request : null;
        return (isAcquisition ? window.acquisitions() : writes).enter(request);
    }

    /** Starts a waiting acquisition out of turn. */
    public void expedite() {
        WaitingCall request = acquisition;
        if (request != null && window.acquisitions().leave(request)) {
            request.onRoom(writes.occupy());
        }
    }

    <R> CompletionStage<R> read(Supplier<CompletionStage<R>> request, Function<R, Page> page) {
        return send(reads.occupy(), request, reply -> {
            long bytes = 0;
            for (Entry entry : page.apply(reply).entries()) {
                bytes += entry.key().length() + Budget.sizeOf(entry.payload());
            }
            return bytes;
        });
    }

    CompletionStage<CommitResult> commit(Commit commit, int calls, SyncBackend backend) {
        long bytes = commit.payloadBytes() + (long) commit.mutations().size() * CommitSize.CALL_BYTES;
        long sentAt = time.nanos();
        window.leases().onWrite(commit.mutations());
        return send(
                writes.occupy(bytes + (priority == TopicPriority.QUEUE && isStrained() ? HOLDER_BYTES : 0)),
                () -> backend.commit(commit),
                reply -> {
                    long nanos = time.nanos() - sentAt;
                    size.onReply(calls, commit.payloadBytes(), nanos, isOverloaded());
                    if (nanos > QUEUED_NANOS && window.hasBacklog()) {
                        size.onCongestion();
                    }
                    if (reply instanceof CommitResult.Conflict conflict
                            && 2 * conflict.failed().size() < commit.checks().size()
                            && (isOverloaded() || size.isSlow())
                            && window.isSaturated()) {
                        size.onWastedCommit(calls);
                    }
                    return bytes;
                });
    }

    /** Sends a request, and keeps its slot until it ends. */
    private static <R> CompletionStage<R> send(
            Slot slot, Supplier<CompletionStage<R>> request, ToLongFunction<R> valueBytes) {
        CompletionStage<R> stage;
        try {
            stage = request.get();
        } catch (RuntimeException | Error e) {
            slot.release();
            throw e;
        }
        return stage.whenComplete((reply, failure) -> {
            if (reply == null) {
                slot.onFailure();
            } else {
                slot.onReply(valueBytes.applyAsLong(reply));
            }
        });
    }

    // --- shedding ---------------------------------------------------------------------------------------------------

    void onFailure() {
        failedAt = time.nanos();
    }

    /** The backlog of an outage or a stall is no overload. */
    private boolean isRecovering() {
        return time.nanos() - failedAt < timeoutNanos || reads.hasStalled() || writes.hasStalled();
    }

    /**
     * Returns whether a call has too little time left. In an overload, it needs two recent round trips for each of its requests, because
     * younger calls can use the store just as well. Otherwise, one and a half suffice. It may always use half of its timeout. The end of a
     * burst may use five sixths, so that a burst that needs 80 % succeeds (S42).
     */
    boolean isLate(long deadlineNanos, int requests, boolean mayEndBurst) {
        long remaining = deadlineNanos - time.nanos();
        if (remaining >= timeoutNanos / 2) {
            return false;
        }
        boolean isOverloaded = isOverloaded();
        long roundTrip = Math.max(window.roundTripNanos(), size.roundTripNanos(isOverloaded));
        long needed = isOverloaded ? 2L * requests * roundTrip : roundTrip * 3 / 2;
        return remaining < needed && (isOverloaded || !mayEndBurst || remaining < timeoutNanos / 6) && !isRecovering();
    }

    /** Returns whether a write that expires unsent has waited for the calls of others. A ready one waits only for earlier commits. */
    public boolean delaysWrites(boolean isReady) {
        return isCongested(writes, isReady);
    }

    boolean isCongested(Lane lane, boolean isReady) {
        boolean isAnswering = !isRecovering() && window.hasReplyWithin(timeoutNanos * 3 / 4);
        return isAnswering && (lane.isCongested() || isOverloaded() || (isReady && isStrained()));
    }

    private boolean isStrained() {
        return isOverloaded() || (isBusy() && window.isSaturated());
    }

    void recordShed(String topic) {
        window.shedding().record(topic, time);
    }

    private boolean isOverloaded() {
        return window.shedding().since(time) != null;
    }
}
