package io.distsync.internal.call;

import io.distsync.CasResult;
import io.distsync.CommitOutcome;
import io.distsync.SyncTracing;
import io.distsync.TopicOwner;
import io.distsync.backend.BackendInfo;
import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Lease;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.StoreAdmin;
import io.distsync.backend.TimedPage;
import io.distsync.backend.Turns;
import io.distsync.error.DeadlineExceededException;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.ServiceClosedException;
import io.distsync.internal.concurrent.LockedTopics;
import io.distsync.internal.concurrent.TransactionWatch;
import io.distsync.internal.context.Dispatcher;
import io.distsync.internal.context.RequestWindow;
import io.distsync.internal.context.ServiceContext;
import io.distsync.internal.context.SpanOutcomes;
import io.distsync.internal.context.TopicFormat;
import io.distsync.internal.context.TopicPriority;
import io.distsync.internal.message.Text;
import io.distsync.version.Limits;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The backend as the operations of one topic use it. The client sends single requests and never retries. It knows whether the
 * service is closing and why requests are failing, so an operation can report the cause of its failure.
 *
 * @param <T> the type of the topic's values
 */
public final class TopicClient<T> {

    /* Threads. Any thread may call any method. A reply writes `lastFailure` only after a failure. */

    private final TopicFormat<T> format;
    private final ServiceContext context;
    private final boolean traced;
    private final @Nullable Throttle throttle;
    private final boolean isOfApplication;

    /** Whether the topic coordinates nodes, as those of locks and elections do. */
    final boolean coordinates;

    @SuppressWarnings("UnusedVariable") // keeps the owner of the topic reachable while a call is pending
    private final Object keptReachable;

    private final LocalWrites localWrites = new LocalWrites();

    /** Aborts the reads that only the timer would continue. */
    private final Set<Runnable> backingOff = ConcurrentHashMap.newKeySet();

    private volatile boolean closing;
    private volatile boolean aborted;
    private volatile boolean contended;
    private volatile @Nullable Throwable lastFailure;

    // The monitor guards these fields.
    private @Nullable DeadlineExceededException sharedFailure;
    private int sharers;

    public TopicClient(TopicFormat<T> format, ServiceContext context, Object keptReachable) {
        this.format = format;
        this.context = context;
        this.traced = context.tracing().isEnabled();
        this.keptReachable = keptReachable;
        this.isOfApplication = TopicOwner.of(format.topic().name()).isEmpty();
        TopicPriority priority = TopicPriority.of(format.topic().name());
        this.coordinates = priority != TopicPriority.ORDINARY;
        RequestWindow window = context.window();
        this.throttle = window == null ? null : new Throttle(priority, window, context);
    }

    public TopicFormat<T> format() {
        return format;
    }

    public ServiceContext context() {
        return context;
    }

    /** Returns the topic's name for messages and meters. */
    public String givenName() {
        return format.givenName();
    }

    /** Returns whether no recipe owns the topic. */
    public boolean isOfApplication() {
        return isOfApplication;
    }

    public boolean isTraced() {
        return traced;
    }

    /** Returns whether a request needs I/O. Only the local backend keeps values without serializing them. */
    public boolean isRemote() {
        return format.limits().serializes();
    }

    // --- requests ---------------------------------------------------------------------------------------------------

    /** Returns {@code null} if the requests have no {@linkplain ServiceContext#window() window}. */
    public @Nullable Throttle throttle() {
        return throttle;
    }

    /** Returns the number of calls that may share the next commit or read. A longer backlog is shed earlier. */
    public int maxCalls() {
        return throttle == null ? Limits.MAX_MUTATIONS : throttle.size.maxCalls();
    }

    /** Returns the size of the values at which the next commit takes no further call. */
    public long maxCommitBytes() {
        return throttle == null ? Long.MAX_VALUE : throttle.size.maxBytes();
    }

    public CompletionStage<Page> read(Selection selection) {
        return read(() -> context.backend().read(format.topic().name(), selection));
    }

    public CompletionStage<Page> readKeys(Selection selection) {
        return read(() -> context.backend().readKeys(format.topic().name(), selection));
    }

    /** Reads a page that may end early after the size of a piece, if the backend can bound it. */
    CompletionStage<Page> peek(Selection selection) {
        StoreAdmin admin = isRemote() ? context.backend().admin().orElse(null) : null;
        return admin == null
                ? read(selection)
                : read(() -> admin.peek(format.topic().name(), selection, CommitSize.PIECE_BYTES));
    }

    private CompletionStage<Page> read(Supplier<CompletionStage<Page>> request) {
        return throttle == null ? request.get() : throttle.read(request, Function.identity());
    }

    /** Reads one entry with the remaining time of its lease. */
    CompletionStage<TimedPage> peekTimed(StoreAdmin admin, Selection selection) {
        Supplier<CompletionStage<TimedPage>> request =
                () -> admin.peekTimed(format.topic().name(), selection, 1);
        return throttle == null ? request.get() : throttle.read(request, TimedPage::page);
    }

    /**
     * Sends the commit once. Any failure is reported through the future. With tracing, it completes after the span of the commit has ended.
     *
     * @param parent the span of the first call
     */
    public CompletableFuture<CommitResult> commit(Commit commit, int calls, SyncTracing.Span parent) {
        if (!traced) {
            return send(commit, calls);
        }
        SyncTracing.Span span;
        try {
            span = context.tracing().commit(givenName(), parent, calls);
        } catch (RuntimeException ofObserver) {
            Dispatcher.logFailure(ofObserver);
            return send(commit, calls);
        }
        CompletableFuture<CommitResult> reply = send(commit, calls);
        return reply.whenComplete((result, failure) -> span.end(SpanOutcomes.ofCommit(result), failure))
                .exceptionallyCompose(failure -> reply); // A failure of the span does not replace the reply.
    }

    private CompletableFuture<CommitResult> send(Commit commit, int calls) {
        try {
            return (throttle == null
                            ? context.backend().commit(commit)
                            : throttle.commit(commit, calls, context.backend()))
                    .toCompletableFuture();
        } catch (Throwable e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    CompletionStage<List<Lease>> renew(List<Lease> fixed) {
        Supplier<CompletionStage<List<Lease>>> request = () -> context.backend().keepAlive(fixed);
        return throttle == null ? request.get() : throttle.read(request, gone -> Page.NOTHING);
    }

    CompletionStage<List<Lease>> keepAlive(List<Lease> leases) {
        RequestWindow window = context.window();
        if (window != null) {
            window.leases().onRenewal();
        }
        return context.backend().keepAlive(leases);
    }

    public @Nullable Turns turns() {
        return context.backend().turns().orElse(null);
    }

    /** Rejects a write that would wait for a transaction of the calling thread. */
    public void requireNotHeld(List<Check> checks) {
        LockedTopics held = context.lockedTopics();
        if (held.isUsed()) {
            String topic = format.topic().name();
            held.requireFree(LockedTopics.Lock.head(topic));
            for (Check check : checks) {
                if (check instanceof Check.Fence fence) {
                    held.requireFree(LockedTopics.Lock.fence(topic, fence.name()));
                }
            }
        }
    }

    /**
     * Records an application's write for the transaction of the calling thread, whose rollback does not undo it.
     *
     * @param result the result of the write, or {@code null} if it is pending
     */
    public void watchForRollback(@Nullable Object result) {
        if (TransactionWatch.get().isInTransaction()
                && !(context.backend() instanceof TransactionWatch.Joined)
                && !(result instanceof CasResult.Conflict || result instanceof CommitOutcome.Conflict)
                && isOfApplication()) {
            TransactionWatch.get().onWrite("topic '" + givenName() + "'");
        }
    }

    // --- outages and contention -------------------------------------------------------------------------------------

    /** Records that the store has replied. */
    public void recordReply() {
        if (lastFailure != null) {
            lastFailure = null;
        }
    }

    /** Records the failure of a request that will be retried. */
    public void recordFailure(Throwable failure) {
        lastFailure = failure;
        if (throttle != null) {
            throttle.onFailure();
        }
    }

    /** Runs the next attempt of a read after the delay. The read fails if the service closes first. */
    void retryAfter(Duration delay, Runnable abort, Runnable attempt) {
        backingOff.add(abort);
        Runnable retry = () -> {
            backingOff.remove(abort);
            attempt.run();
        };
        context.timer().schedule(() -> context.dispatcher().execute(retry), delay);
        if (aborted) {
            abort.run(); // The closing thread may have missed the read.
        }
    }

    /** Returns the latest failure, or {@code null} if the store has replied since. */
    public @Nullable Throwable lastFailure() {
        return lastFailure;
    }

    /** Returns the time to wait for the reply to a commit that may be waiting for a lock, or that a reachable store will probably refuse again. */
    Duration overtime(@Nullable Throwable failure) {
        boolean isRefused = failure instanceof NotAppliedException
                && context.backend().info().unreachableSince() == null;
        String lockWait = context.backend().info().details().getOrDefault(BackendInfo.LOCK_WAIT_MILLIS, "0");
        return (isRefused ? context.settings().timeout().dividedBy(10) : Duration.ZERO)
                .plusMillis(Long.parseLong(lockWait));
    }

    /** Records whether contention delays a write, and therefore those behind it. */
    public void setContended(boolean isContended) {
        if (contended != isContended) {
            contended = isContended;
        }
    }

    public boolean isContended() {
        return contended;
    }

    /** Returns a timeout message that names the topic, the store and the cause: an outage with its start, contention or overload. */
    String describeTimeout(
            boolean mayBeApplied, boolean delayedByContention, boolean isShed, @Nullable Throwable failure) {
        BackendInfo store = context.backend().info();
        StringBuilder text = new StringBuilder("topic '" + givenName() + "' in " + store.name()
                + (mayBeApplied ? ": no outcome within " : ": not applied within ")
                + Text.of(context.settings().timeout()));
        Instant since = store.unreachableSince();
        if (since != null) {
            Duration length = Duration.between(since, context.time().instant()).truncatedTo(ChronoUnit.SECONDS);
            text.append("; the store has been unreachable since ").append(since);
            if (!length.isNegative()) {
                text.append(" (").append(Text.of(length)).append(')');
            }
        }
        String problem = failure == null ? store.details().get("problem") : String.valueOf(failure.getMessage());
        if (problem != null) {
            text.append(
                            !mayBeApplied && failure instanceof OutcomeUnknownException
                                    ? "; an earlier call failed: "
                                    : ": ")
                    .append(Text.printable(problem));
        } else if (since == null && delayedByContention) {
            text.append(" because of contention: the call had to wait for other nodes or transactions that write"
                    + " the same entry. Look for long transactions, slow update functions, paused processes and slow"
                    + " connections, or spread the state over more keys");
        }
        if (isShed) {
            text.append("; the node sheds load, because calls arrive faster than the store completes them (overload)");
        }
        return text.toString();
    }

    /** Returns the failure of an unsent call. A backlog fails at once, so as many asynchronous calls as in a commit share a stack trace. */
    @SuppressWarnings("ReferenceEquality") // Exceptions have no other equality.
    synchronized DeadlineExceededException notSent(String message, @Nullable Throwable cause, boolean isBlocking) {
        DeadlineExceededException failure = sharedFailure;
        if (isBlocking
                || failure == null
                || ++sharers == Limits.MAX_MUTATIONS
                || failure.getCause() != cause
                || !message.equals(failure.getMessage())) {
            failure = cause == null
                    ? new DeadlineExceededException(message)
                    : new DeadlineExceededException(message, cause);
            sharedFailure = isBlocking ? null : failure;
            sharers = 0;
        }
        return failure;
    }

    // --- closing ----------------------------------------------------------------------------------------------------

    /** Begins each call. */
    public void requireOpen() {
        if (closing) {
            throw new ServiceClosedException("the service is closed; topic '" + givenName() + "' was not touched");
        }
        localWrites.beforeCall();
    }

    public void rejectNewOperations() {
        closing = true;
    }

    /** Rejects new operations, and forbids pending ones to send further requests. */
    public void abort() {
        closing = true;
        aborted = true;
        backingOff.forEach(Runnable::run);
    }

    public boolean isAborted() {
        return aborted;
    }

    public LocalWrites localWrites() {
        return localWrites;
    }
}
