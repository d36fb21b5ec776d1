package io.distsync.internal.write;

import io.distsync.SyncTracing;
import io.distsync.backend.Change;
import io.distsync.backend.Check;
import io.distsync.backend.CommitResult.Conflict;
import io.distsync.backend.Selection;
import io.distsync.internal.call.Operation;
import io.distsync.internal.call.Throttle;
import io.distsync.internal.call.TopicClient;
import io.distsync.internal.context.SpanOutcomes;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A call that writes. A subclass says which keys it has, and makes a {@link Plan} from the guesses of those that it reads.
 *
 * @param <R> the type of the result
 */
abstract class Write<R> extends Operation<R> {

    enum Stage {
        /** It is in no slot yet, or has been evicted. */
        OUTSIDE,
        /** It waits for earlier writes, an entry, a turn or memory. */
        WAITING,
        /** A thread has been asked to make its plan. */
        OFFERED,
        RUNNING,
        /** It has a plan, and so have all writes before it. */
        READY,
        SENT,
        GONE
    }

    /** A first conflict usually shows only that a guess was outdated. */
    private static final int CONFLICTS_BEFORE_TURN = 2;

    /** The distinct keys that the write reads, checks or changes. Those that it reads come first. */
    final List<String> keys;

    /** The number of keys whose guesses the plan needs. */
    final int inputCount;

    /** The name for {@link SyncTracing#call}. */
    final String spanName;

    // A subclass describes the write with these fields. The checks are those that the caller has chosen.
    List<Check> checks = List.of();
    Selection selection = Selection.none();
    long valueBytes;
    boolean hasFunction;
    boolean travelsAlone;
    boolean requestsLock;

    /** Whether the caller has chosen the versions, and receives a conflict as the result. */
    boolean isConditional;

    /** Whether the plan depends on the lease of its entry, which a view does not show. */
    boolean dependsOnLease;

    /** The reason why the arguments cannot be stored. */
    @Nullable
    RuntimeException refusal;

    /** The guess that saves a read if nothing is known about the key. */
    @Nullable
    Guess assumption;

    // The caller sets these fields before it submits the write.
    final List<Consumer<Change>> iterations;
    Runnable beforeSend = Steps.NOTHING;
    Runnable onGivenUp = Steps.NOTHING;
    SyncTracing.Span span = SyncTracing.Span.NONE;
    Map<String, String> headers = Map.of();
    boolean isTraced = true;
    boolean takesTurns = true;
    boolean mayStarve;

    /** The grant of the caller, or 0. Its function must start from entries that are as new (L22). */
    long grant;

    /** The thread that makes the plan if it is at hand: a blocked caller, or one that is still submitting the write. */
    @Nullable
    Thread caller;

    /** The thread that makes the plan now. */
    @Nullable
    Thread runner;

    /** Whether the blocked caller must take an offer, or join its slots again. */
    volatile boolean needsCaller;

    /** Why the store has refused the latest commit of the write. It may accept others meanwhile. */
    @Nullable
    volatile Throwable refusedBy;

    // Only steps use these fields.
    Stage stage = Stage.OUTSIDE;
    List<WriteSlot.Link<Write<?>>> links = List.of();

    /** The guesses from which the next plan starts. */
    List<Guess> inputs = List.of();

    @Nullable
    Plan<R> plan;

    /** The commit in which the write is {@link Stage#SENT}. */
    @Nullable
    Object flight;

    /** Completes when the write is {@link Stage#GONE}, if a removal of the topic waits for that. */
    @Nullable
    CompletableFuture<Boolean> gone;

    /** The heap that the plan takes, or is expected to take. */
    long heldBytes;

    /** The size of a result that had to be discarded for lack of memory. */
    long discardedBytes;

    int conflicts; // failed checks of its own guesses
    int tooOldReplies;
    int maxCompanions = Integer.MAX_VALUE; // the other writes in its commit, after a rejection
    int evictions;
    int offerTicks;
    long firstSentNanos;
    long keepUntilNanos;
    boolean isSubmitted;
    boolean isQueued;
    boolean isAwaited;
    boolean isPaused;
    boolean lacksMemory;
    boolean isRetry;
    boolean hasUsedStore;
    boolean isFirstConflictFree;

    Write(TopicClient<?> client, String spanName, List<String> keys, int inputCount) {
        super(client);
        this.spanName = spanName;
        this.keys = keys;
        this.inputCount = inputCount;
        this.iterations = client.localWrites().iterationsOfCallingThread();
    }

    /** Makes the plan, outside the monitor. Only a write without inputs, which calls no function or codec, makes it in a step. */
    abstract Plan<R> planFrom(List<Guess> guesses);

    /** Makes the plan. An exception becomes its outcome, unless a check of the caller fails. It raises no fence. */
    final Plan<R> makePlan(List<Guess> guesses) {
        Plan<R> made;
        try {
            made = planFrom(guesses);
        } catch (Throwable e) {
            made = Plan.failing(
                    checks.stream()
                            .filter(check -> !(check instanceof Check.Fence))
                            .toList(),
                    e);
        }
        return made.startingFrom(keys, guesses, client().context().holders().lastGrant());
    }

    /** Returns the result, or throws the failure, after some of the {@link #checks} have failed. */
    R onFailedChecks(Conflict own) {
        throw new IllegalStateException("the write has no checks");
    }

    // --- the state in the slots -------------------------------------------------------------------------------------

    final Plan<R> plan() {
        return Objects.requireNonNull(plan);
    }

    final boolean isPlanned() {
        return stage == Stage.READY || stage == Stage.SENT;
    }

    /** Returns whether no write precedes this one in any of its slots. */
    final boolean isFirst() {
        for (int i = 0; i < links.size(); i++) {
            if (links.get(i).previous != null) {
                return false;
            }
        }
        return true;
    }

    final WriteSlot<Write<?>> slot(int key) {
        return links.get(key).slot;
    }

    /** Other nodes that replace the whole log within a round trip probably write the same keys. */
    final boolean needsTurn() {
        return conflicts >= CONFLICTS_BEFORE_TURN || tooOldReplies >= CONFLICTS_BEFORE_TURN;
    }

    // --- the end of the call ----------------------------------------------------------------------------------------

    @Override
    protected final void onGivenUp() {
        onGivenUp.run();
    }

    @Override
    protected final void onEnd(@Nullable R result, @Nullable Throwable failure) {
        if (span != SyncTracing.Span.NONE) {
            span.end(SpanOutcomes.ofCall(result, failure), failure);
        }
        super.onEnd(result, failure);
    }

    @Override
    protected final @Nullable Throwable lastFailure() {
        Throwable own = refusedBy;
        return own == null ? super.lastFailure() : own;
    }

    @Override
    protected final boolean isDelayedByContention() {
        return needsTurn() || client().isContended();
    }

    /** Reads the slots without the monitor, because it only chooses a message. */
    @Override
    protected final boolean isDelayedByFunction() {
        boolean isBehindFunction = lacksMemory || stage == Stage.OFFERED;
        for (WriteSlot.Link<Write<?>> link : links) {
            WriteSlot.Link<Write<?>> first = link.slot.first;
            isBehindFunction |= first != null && first != link && first.write.runner != null;
        }
        return isBehindFunction && lastFailure() == null;
    }

    @Override
    protected final boolean isDelayedByOverload() {
        Throttle throttle = client().throttle();
        return throttle != null && throttle.delaysWrites(stage == Stage.READY);
    }
}
