package io.distsync.internal.recipe.queue;

import io.distsync.MapEntry;
import io.distsync.MapPage;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.backend.Turns.QueuedEntry;
import io.distsync.error.NotAppliedException;
import io.distsync.error.SyncException;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.queue.QueueRule.Position;
import io.distsync.internal.recipe.queue.QueueRule.Step;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs the steps of {@link QueueRule} for one queue entry, until the request acquires or leaves. A subclass chooses the
 * rule, the entries to read and the changes to watch. A request that loses its entry continues with a new waiter.
 */
public abstract class Waiter {

    /*
     * Threads. The mailbox of the request guards all state. Other threads enter through post(), which drops replies and
     * notifications that arrive after the waiter has stopped.
     */

    private static final Logger log = LoggerFactory.getLogger(Waiter.class);
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    private final LockRequest request;
    private @Nullable Subscription watch;
    private boolean timerPending;
    private boolean stopped;
    private int lastReadSent;
    private int lastReadReplied;
    private int readsInFlight;
    private boolean isWoken;

    /** Whether any reply has shown that other entries block this waiter. */
    private boolean knownBlocked;

    /** The head of the page that has led to the latest step. */
    private Version head = Version.ABSENT;

    private boolean waitsInStore;

    /** Becomes false when a wait in the store fails or the queue stands still. A subscription costs nothing while it waits. */
    private boolean mayWaitInStore = true;

    /** The last read failure. A successful read clears it. */
    private @Nullable Throwable readFailure;

    protected Waiter(LockRequest request) {
        this.request = request;
    }

    /** Returns the entries at the end of the queue that the join commit must read. */
    protected abstract Selection.Range selectionOfJoin();

    /** Returns the entries to read for a {@link Step.Read}. */
    protected abstract Selection selectionBefore(String key);

    /** Applies the rule to the reply of the join. The page is larger than selected if several requests shared the commit. */
    protected abstract void onJoined(MapPage<Contender> tail);

    /** Applies the rule to the reply of a {@link Step.Read}. */
    protected abstract void onRead(String before, MapPage<Contender> page);

    /** Opens a subscription that calls {@link #wake()} when the waiter may be able to acquire. */
    protected abstract Subscription watch(List<MapEntry<Contender>> blockers);

    /** Returns the {@linkplain QueuedEntry#blockers blockers} for a wait in the store, unless no removal can help. */
    protected abstract Optional<Selection.Range> blockingRange(List<MapEntry<Contender>> blockers);

    /** Returns whether every later entry must wait for this one. */
    protected abstract boolean isExclusive();

    /** Returns whether a watch stays useful whatever the next read returns. If not, each read closes the watch. */
    protected abstract boolean watchesWholeQueue();

    /** Reads the queue again. Calls during a read share the next one. Any thread may call this method. */
    public final void wake() {
        post(() -> {
            isWoken = readsInFlight > 0;
            if (!isWoken) {
                read(request.entry().leased().key());
            }
        });
    }

    private void perform(Step step) {
        if (step instanceof Step.Acquire) {
            request.acquire();
        } else if (step instanceof Step.Wait wait) {
            waitFor(wait.blockers());
        } else if (step instanceof Step.Read read) {
            read(read.before());
        } else if (step instanceof Step.AwaitReply) {
            startTimer();
        } else {
            leave();
        }
    }

    /** Performs a step that the rule derived from a reply, and records whether the reply showed a blocker. */
    protected final void proceed(MapPage<Contender> reply, Step step) {
        head = reply.head();
        knownBlocked |= !(step instanceof Step.Acquire || step instanceof Step.Read);
        perform(step);
    }

    protected final Position position() {
        long now = queue().now();
        var entry = request.entry().leased();
        boolean mayWait = request.deadlines().waitNanosLeft(now) > 0;
        boolean expectsReply =
                lastReadReplied < lastReadSent && request.deadlines().replyNanosLeft(now) > 0;
        return new Position(entry.key(), entry.version(), request.contender(), mayWait, expectsReply);
    }

    protected final LocalQueue queue() {
        return request.queue();
    }

    /** Acquires because the blocker was handed off, and runs the callback on success. Any thread may call this method. */
    protected final void acceptHandOff(Runnable accepted) {
        post(() -> {
            request.acquire();
            if (request.hold() != null) {
                accepted.run();
            }
        });
    }

    /** Runs the task in the mailbox of the request, unless the waiter has stopped by then. */
    private void post(Runnable task) {
        request.post(() -> {
            if (!stopped) {
                task.run();
            }
        });
    }

    /** Passes the reply of a read to the handler. If the read fails, the waiter reads the queue again after a delay. */
    protected final <V> void whenReplied(CompletableFuture<V> read, Consumer<V> handler) {
        int number = ++lastReadSent;
        readsInFlight++;
        startTimer();
        var unused = read.whenComplete((reply, failure) -> post(() -> {
            readsInFlight--;
            readFailure = failure;
            if (failure == null) {
                lastReadReplied = Math.max(lastReadReplied, number);
                handler.accept(reply);
                if (isWoken) {
                    wake();
                }
            } else {
                log.debug("Failed to read the queue of {}; retrying", request, failure);
                request.schedule(RETRY_DELAY, this::wake);
            }
        }));
    }

    final void stop() {
        stopped = true;
        closeWatch();
    }

    private void waitFor(List<MapEntry<Contender>> blockers) {
        startTimer();
        if (watch == null && !waitsInStore) {
            waitsInStore = mayWaitInStore && isRemote(blockers) && tryWaitInStore(blockers);
            watch = waitsInStore ? null : watch(blockers);
        }
    }

    private boolean isRemote(List<MapEntry<Contender>> blockers) {
        return !blockers.isEmpty() && queue().find(blockers.get(0)) == null;
    }

    private boolean tryWaitInStore(List<MapEntry<Contender>> blockers) {
        Version known = head;
        var wait = blockingRange(blockers)
                .flatMap(range -> queue().map().turns().flatMap(store -> store.awaitRemovals(queuedBehind(range))));
        Executor executor =
                Objects.requireNonNullElse(request.caller(), queue().runtime().callbacks());
        wait.ifPresent(reply -> reply.thenAcceptAsync(page -> post(() -> onWaited(known, page)), executor));
        return wait.isPresent();
    }

    /** Selects what the join has read, starting with the waiter's own entry. */
    private QueuedEntry queuedBehind(Selection.Range blockers) {
        String key = position().key();
        Selection.Range join = selectionOfJoin();
        Selection.Range selection = new Selection.Range(join.prefix(), key + '\0', join.limit(), join.order());
        return new QueuedEntry(queue().map().topic().name(), key, head, blockers, isExclusive(), selection);
    }

    /** The page needs no renewal, because it has the waiter's own entry. */
    private void onWaited(Version known, Optional<Page> reply) {
        Position self = position();
        var page = reply.map(queue().map()::decode).filter(read -> QueueRule.hasOwnEntry(self, read));
        waitsInStore = false;
        mayWaitInStore = page.isPresent() && !page.get().head().equals(known);
        page.ifPresentOrElse(read -> onRead(self.key(), read), this::wake);
    }

    /** Reads and renews in parallel. The page counts only if the renewal proves that the waiter's entry still exists. */
    private void read(String before) {
        if (!watchesWholeQueue()) {
            closeWatch();
        }
        Executor caller = request.caller();
        var renewal = request.entry().leased().renewNow(caller);
        var read = queue().map().readOn(caller, selectionBefore(before));
        whenReplied(
                renewal.thenCombine(
                        read, (valid, page) -> valid ? Optional.of(page) : Optional.<MapPage<Contender>>empty()),
                reply -> reply.ifPresent(page -> onRead(before, page)));
    }

    private void leave() {
        if (knownBlocked && readFailure == null) {
            request.endAsBusy();
            return;
        }
        String message = "the store did not report within "
                + Text.of(request.deadlines().replyTimeout()) + " whether " + request + " is free; it was not acquired";
        Throwable cause = readFailure != null ? readFailure : new TimeoutException("no reply from the store yet");
        request.fail(
                readFailure == null || SyncException.isRetryable(cause)
                        ? NotAppliedException.transientFailure(message, cause)
                        : new NotAppliedException(message, cause));
    }

    /** Starts the timer for the deadlines and for fallback polling, which reads the queue once per lease. */
    private void startTimer() {
        if (timerPending) {
            return;
        }
        timerPending = true;
        request.schedule(request.deadlines().nextTimer(queue().now(), request.lease()), () -> {
            timerPending = false;
            perform(QueueRule.onTimer(position()));
        });
    }

    private void closeWatch() {
        Subscription open = watch;
        watch = null;
        if (open != null) {
            open.close();
        }
    }
}
