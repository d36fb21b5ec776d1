package io.distsync.queue;

import io.distsync.CommitOutcome;
import io.distsync.MapPage;
import io.distsync.backend.Lease;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.ServiceClosedException;
import io.distsync.lease.FencingToken;
import io.distsync.lease.LossReason;
import io.distsync.lease.Release;
import io.distsync.log.Text;
import io.distsync.queue.QueueCommitBatcher.Join;
import io.distsync.time.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One contender, from the wish to the end. In the store it is a leased entry under a sequential key. When its turn comes, and
 * how it gets to know, is up to the recipe: it says {@link #take} then.
 *
 * <p>(The queue is the lock recipe of ZooKeeper: Hunt, Konar, Junqueira, Reed, "ZooKeeper: Wait-free coordination for
 * Internet-scale systems", 2010, 2.4. Renewal and token are added to it.)
 */
public abstract class LockRequest {

    /*
     * Threads. Callers, threads of the service that bring answers and tell of changes, and the scheduler. The monitor of the
     * line, which all claims of this node on the same queue share, guards everything that is not final. Neither the store nor
     * a callback is called under it, and no future is completed. An answer may come late, when the claim has another place or
     * none: so each is about a place, and counts only while the claim has that one. No code of users runs on any of these
     * threads: the executor for callbacks completes what they wait for.
     */

    private static final Logger log = LoggerFactory.getLogger(LockRequest.class);

    /** What the keys of the places begin with. */
    public static final String QUEUE = "q/";

    /** A commit ends at about the same time as the claim that waits for it, and knows better whether it was sent. */
    private static final Duration GRACE = Duration.ofMillis(90);

    private static final Duration RETRY = Duration.ofMillis(100);

    private enum State {
        ASKING,
        WAITING,
        HELD,
        ENDED
    }

    private final LeaseQueues queues;
    private final LocalQueue line;
    private final Contender contender;
    private final HoldOptions terms;
    private final Deadlines patience;
    private final CompletableFuture<Boolean> granted = new CompletableFuture<>();

    /** The thread that waited for the grant; {@code null} if none did. */
    private volatile @Nullable Thread taker;

    /** When it is not held any more. */
    private final CompletableFuture<Void> over = new CompletableFuture<>();

    /** When nothing of it is left to be told to the store. */
    private final CompletableFuture<Void> gone = new CompletableFuture<>();

    private State state = State.ASKING;
    private volatile @Nullable QueueEntry place;

    /** Of who waits for the grant. */
    private volatile @Nullable Executor errands;

    /** What the store was asked for last, or is to be. */
    private @Nullable Join asked;

    private @Nullable Subscription watch;

    /** How often it was looked for the turn: a watch that was begun before the last time is of no use. */
    private int looks;

    /** How many questions the store was asked for this place, and the last one that it has answered. */
    private int questions;

    private int answered;

    /** Whether the store has said that others are before this place. */
    private boolean behindOthers;

    /** Why the last question failed, unless one was answered since. */
    private @Nullable Throwable trouble;

    private Scheduler.@Nullable Cancellable timer;
    private int holders;
    private @Nullable LossReason lost;
    private List<Consumer<LossReason>> callbacks = new ArrayList<>(0);

    /** @param wait for how long to wait for other holders */
    protected LockRequest(LocalQueue line, Contender contender, HoldOptions terms, Duration wait) {
        this.queues = line.queues();
        this.line = line;
        this.contender = contender;
        this.terms = terms;
        this.patience = queues.patience(wait);
    }

    // --- what the recipe says ---------------------------------------------------------------------------------------

    /** What it wants to know when it has joined: how many of the last entries. */
    protected abstract Selection.Range selectionOfJoin();

    /** It has joined, and this is what it wanted to know, or more. Then it takes, or waits. */
    protected abstract void joined(QueueEntry mine, MapPage<Contender> selected);

    /** Looks whether it is its turn; called from time to time while it waits. */
    protected abstract void look(QueueEntry mine);

    // --- what a grant asks ------------------------------------------------------------------------------------------

    /** For this package only: what depends on it runs on any thread. Completes with whether it is held. */
    CompletableFuture<Boolean> granted() {
        return granted;
    }

    CompletableFuture<Void> over() {
        return over;
    }

    CompletableFuture<Void> gone() {
        return gone;
    }

    String name() {
        return line.name();
    }

    FencingToken token() {
        return FencingToken.of(Objects.requireNonNull(place).version());
    }

    boolean isHeld() {
        return Objects.requireNonNull(place).lease().isValid();
    }

    Duration remaining() {
        return Objects.requireNonNull(place).lease().remaining();
    }

    boolean retain() {
        synchronized (line) {
            if (state != State.HELD || holders == 0) {
                return false;
            }
            holders++;
            return true;
        }
    }

    /** Ends the hold after this time from now, instead of the time in the terms; false if it is not held any more. */
    boolean limitHold(Duration most) {
        synchronized (line) {
            QueueEntry mine = place;
            if (state != State.HELD || mine == null) {
                return false;
            }
            schedule(most, () -> mine.lease().lose(LossReason.MAXIMUM_HOLD));
            return true;
        }
    }

    void onLost(Consumer<LossReason> callback) {
        LossReason why;
        synchronized (line) {
            why = lost;
            if (why == null) {
                callbacks.add(callback);
                return;
            }
        }
        queues.tell(callback, why);
    }

    Attendant attendant() {
        return queues.attendant();
    }

    void call(Runnable task) {
        queues.call(task);
    }

    // --- the way in -------------------------------------------------------------------------------------------------

    /**
     * Joins the queue.
     *
     * @param errands runs what is to be done when the store has answered; {@code null} if nobody waits who could
     */
    void begin(@Nullable Executor errands) {
        this.errands = errands;
        ask();
    }

    /** Instead of it. */
    void notBegun() {
        boolean unused = drop(State.ASKING);
        goneForGood();
    }

    private void ask() {
        schedule(Duration.ofNanos(patience.forStore(queues.now())).plus(GRACE), this::noAnswer);
        Join join = new Join(this, UUID.randomUUID().toString(), errands);
        synchronized (line) {
            asked = join;
        }
        line.commits().join(join);
    }

    Contender contender() {
        return contender;
    }

    Duration lease() {
        return terms.lease();
    }

    /** The store did not take it, or did not say so. */
    void notJoined(Throwable failure) {
        if (drop(State.ASKING)) {
            granted.completeExceptionally(failure);
        }
    }

    /** The store has nothing of it any more. */
    void goneForGood() {
        line.leave();
        gone.complete(null);
    }

    /** It has a place; {@code null} if it does not want one any more. */
    @Nullable
    QueueEntry placed(CommitOutcome.Written<Contender> written, String leaseId, long sent) {
        QueueEntry mine = new QueueEntry(written.key(), written.versioned().version());
        synchronized (line) {
            if (state == State.ASKING) {
                state = State.WAITING;
                place = mine;
                answered = questions;
                behindOthers = false;
                trouble = null;
                Lease lease = new Lease(line.map().topic().name(), mine.key(), leaseId);
                mine.setLease(queues.keeper().keep(line.map(), lease, terms.lease(), sent, why -> lost(mine, why)));
                line.add(mine);
                cancelTimer();
                return mine;
            }
        }
        line.commits().leave(mine, null, there -> goneForGood());
        return null;
    }

    /** It is its turn; says whether it takes it. */
    protected final boolean take(QueueEntry mine) {
        boolean valid = mine.lease().isValid(); // if not, the keeper tells, and it joins again
        boolean taken;
        Subscription watched;
        synchronized (line) {
            taken = valid && isWaitingAt(mine);
            watched = taken ? watch : null;
            if (taken) {
                state = State.HELD;
                watch = null;
                holders = 1;
                cancelTimer();
            }
        }
        close(watched);
        if (taken) {
            Duration most = terms.maximumHold();
            if (most != null) {
                schedule(most, () -> mine.lease().lose(LossReason.MAXIMUM_HOLD));
            }
            granted.complete(true);
        }
        return taken;
    }

    // --- waiting ----------------------------------------------------------------------------------------------------

    protected final LocalQueue line() {
        return line;
    }

    /** Under the monitor of the line. */
    protected final boolean isWaitingAt(QueueEntry mine) {
        return state == State.WAITING && place == mine;
    }

    /**
     * Others are before it. Waits for them, or leaves the queue if the time for that is over and the store owes no newer answer.
     *
     * @return whether it waits for them
     */
    protected final boolean stays() {
        boolean patient = patience.forOthers(queues.now()) > 0;
        boolean last;
        synchronized (line) {
            behindOthers = true;
            last = answered == questions;
        }
        if (patient || !last) {
            arm();
        } else {
            leave();
        }
        return patient;
    }

    /** To be asked before a watch is opened, under the monitor of the line. */
    protected final int looks() {
        return looks;
    }

    /** Keeps a watch until it looks the next time, unless it has done so since. */
    protected final void watchBy(QueueEntry mine, Subscription opened, int begun) {
        boolean wanted;
        synchronized (line) {
            wanted = isWaitingAt(mine) && watch == null && looks == begun;
            if (wanted) {
                watch = opened;
            }
        }
        if (!wanted) {
            opened.close();
        }
    }

    /** Ends the watch, if it waits at all. */
    protected final boolean beginLook(QueueEntry mine) {
        Subscription watched;
        synchronized (line) {
            if (!isWaitingAt(mine)) {
                return false;
            }
            looks++;
            watched = watch;
            watch = null;
        }
        close(watched);
        return true;
    }

    /** Renews the place, and tells what is in the queue if it is still there. If the store does not answer, it looks again. */
    protected final void lookAt(QueueEntry mine, Selection selection, Consumer<MapPage<Contender>> seen) {
        int question = question();
        try {
            var unused = queues.keeper()
                    .renew(mine.lease(), errands)
                    .thenCombine(
                            read(selection),
                            (valid, page) -> valid ? Optional.of(page) : Optional.<MapPage<Contender>>empty())
                    .whenComplete((page, failure) -> {
                        if (failure != null) {
                            lookAgain(mine, failure);
                        } else {
                            answered(question);
                            page.ifPresent(seen); // empty if the place was lost, of which the keeper tells
                        }
                    });
        } catch (RuntimeException e) {
            end(e);
        }
    }

    private CompletableFuture<MapPage<Contender>> read(Selection selection) {
        Executor here = errands;
        return here == null ? line.map().readAsync(selection) : line.map().readAsync(selection, here);
    }

    /** Takes the answer to something that the store has to say before it can be decided whose turn it is. */
    protected final <V> void hear(QueueEntry mine, CompletableFuture<V> asked, Consumer<V> heard) {
        int question = question();
        var unused = asked.whenComplete((answer, failure) -> {
            if (failure != null) {
                lookAgain(mine, failure);
            } else {
                answered(question);
                heard.accept(answer);
            }
        });
    }

    /** The store is asked something that may make it the turn of this claim; the number of the question. */
    private int question() {
        synchronized (line) {
            questions++;
            arm();
            return questions;
        }
    }

    private void answered(int question) {
        synchronized (line) {
            answered = Math.max(answered, question);
            trouble = null;
        }
    }

    /** Looks again soon: the store has not answered. */
    private void lookAgain(QueueEntry mine, Throwable failure) {
        log.debug("{}: the queue could not be read, trying again", this, failure);
        synchronized (line) {
            if (isWaitingAt(mine)) {
                trouble = failure;
            }
        }
        var unused = queues.later(RETRY, () -> look(mine));
    }

    // --- the way out ------------------------------------------------------------------------------------------------

    /** Its time is over. The result is what the store has said last. */
    private void leave() {
        QueueEntry mine = drop(State.WAITING) ? place : null;
        if (mine == null) {
            return;
        }
        var unused = withdraw(mine, true);
        Throwable why;
        synchronized (line) {
            why = trouble != null || behindOthers ? trouble : new TimeoutException("no answer yet");
        }
        if (why == null) {
            granted.complete(false);
        } else {
            granted.completeExceptionally(new NotAppliedException(
                    "the store did not say within " + Text.of(patience.limit()) + " whether " + this
                            + " is free; it is not held here",
                    why));
        }
    }

    /** The time for the store is over, and it has not said anything yet. */
    private void noAnswer() {
        if (drop(State.ASKING)) {
            String why = "the store did not answer within " + Text.of(patience.limit());
            granted.completeExceptionally(
                    takeBack() ? new NotAppliedException(why + "; " + this + " was not requested") : unknown(why));
        }
    }

    private OutcomeUnknownException unknown(String why) {
        return new OutcomeUnknownException(
                why + "; " + this + " is not held here, but others may find it taken until its lease is over");
    }

    /** Whether the store was not asked for a place, and will not be; for a claim that does not want one any more. */
    private boolean takeBack() {
        Join join;
        synchronized (line) {
            join = asked;
        }
        boolean unsent = join != null && line.commits().takeBack(join);
        if (unsent) {
            goneForGood();
        }
        return unsent;
    }

    /** Nobody wants it any more; harmless if it is held or over. */
    void giveUp() {
        State before = endWait();
        if (before == State.ASKING) {
            boolean unused = takeBack();
        }
    }

    /** Ends it if it does not hold yet; says whether it was asking or waiting then. */
    private @Nullable State endWait() {
        State before = drop(EnumSet.of(State.ASKING, State.WAITING));
        if (before == State.WAITING) {
            var unused = withdraw(Objects.requireNonNull(place), true);
        }
        return before;
    }

    /** Ends the wait because the recipe is closed. A grant that is in use stays valid. */
    void stopWaiting() {
        State before = endWait();
        if (before == State.WAITING || (before == State.ASKING && takeBack())) {
            granted.completeExceptionally(new ServiceClosedException("closed; " + this + " is not held"));
        } else if (before == State.ASKING) {
            granted.completeExceptionally(unknown("closed before the store answered"));
        }
    }

    boolean isInUse() {
        synchronized (line) {
            return state == State.HELD;
        }
    }

    void takenBy(Thread thread) {
        taker = thread;
    }

    /** Whether that thread has taken it and nobody has given it back. */
    boolean isHeldBy(Thread thread) {
        return taker == thread && isInUse();
    }

    /** Does not wait any more, because of this. */
    protected final void end(Throwable failure) {
        QueueEntry mine = drop(State.WAITING) ? place : null;
        if (mine != null) {
            var unused = withdraw(mine, true);
            granted.completeExceptionally(failure);
        }
    }

    /**
     * Gives it back, if this is the last holder.
     *
     * @param here see {@link #begin}
     */
    CompletableFuture<Release> release(@Nullable Executor here) {
        QueueEntry mine;
        boolean last;
        synchronized (line) {
            mine = place;
            if (state != State.HELD || mine == null) {
                return CompletableFuture.completedFuture(Release.ALREADY_LOST);
            }
            holders--;
            last = holders == 0;
        }
        if (!last) {
            return CompletableFuture.completedFuture(mine.lease().isValid() ? Release.RELEASED : Release.ALREADY_LOST);
        }
        if (!mine.lease().letGo() || !drop(State.HELD)) {
            return CompletableFuture.completedFuture(Release.ALREADY_LOST);
        }
        over.complete(null);
        if (handOver(mine)) {
            var unused = withdraw(mine, true);
            return CompletableFuture.completedFuture(Release.RELEASED);
        }
        return withdraw(mine, true, here);
    }

    /**
     * Lets whoever comes right after it take its turn, if that is of this node: the store has the places in that order
     * already, and what is after both of them goes on waiting. Says whether one did.
     */
    private boolean handOver(QueueEntry mine) {
        if (contender.shared()) {
            return false;
        }
        Collection<QueueEntry.Successor> successors;
        synchronized (line) {
            mine.open();
            successors = mine.takeSuccessors();
        }
        boolean taken = false;
        for (QueueEntry.Successor successor : successors) {
            taken |= successor.turn(true);
        }
        return taken;
    }

    /** What the keeper found out. */
    private void lost(QueueEntry mine, LossReason why) {
        State before;
        List<Consumer<LossReason>> told;
        Subscription watched;
        synchronized (line) {
            before = state;
            if (place != mine || (before != State.WAITING && before != State.HELD)) {
                return;
            }
            cancelTimer();
            watched = watch;
            watch = null;
            state = before == State.WAITING ? State.ASKING : State.ENDED;
            lost = before == State.WAITING ? null : why;
            told = callbacks;
            callbacks = new ArrayList<>(0);
        }
        close(watched);
        told.forEach(callback -> queues.tell(callback, why));
        if (before == State.WAITING) {
            log.debug("{}: the place in the queue was lost ({}), joining again", this, why);
            line.enter(); // for the new place: the old one leaves when the store has been told
            var unused = withdraw(mine, false);
            ask();
        } else {
            over.complete(null);
            var unused = withdraw(mine, true);
        }
    }

    /** Ends it if it is in that state. */
    private boolean drop(State only) {
        return drop(EnumSet.of(only)) != null;
    }

    /** Ends it if it is in one of those states, which is returned. */
    private @Nullable State drop(Set<State> only) {
        State before;
        Subscription watched;
        synchronized (line) {
            before = state;
            if (!only.contains(before)) {
                return null;
            }
            state = State.ENDED;
            cancelTimer();
            watched = watch;
            watch = null;
        }
        close(watched);
        return before;
    }

    private static void close(@Nullable Subscription watched) {
        if (watched != null) {
            watched.close();
        }
    }

    private CompletableFuture<Release> withdraw(QueueEntry mine, boolean forGood) {
        return withdraw(mine, forGood, null);
    }

    /** Leaves the queue in the store, and tells those of this node who wait for that. Once for each place. */
    private CompletableFuture<Release> withdraw(QueueEntry mine, boolean forGood, @Nullable Executor here) {
        boolean unused = mine.lease().letGo();
        CompletableFuture<Release> released = new CompletableFuture<>();
        line.commits().leave(mine, here, there -> {
            Collection<QueueEntry.Successor> successors;
            synchronized (line) {
                line.remove(mine);
                successors = mine.takeSuccessors();
            }
            released.complete(there == null || there ? Release.RELEASED : Release.ALREADY_LOST);
            successors.forEach(next -> next.turn(false));
            if (forGood) {
                goneForGood();
            } else {
                line.leave();
            }
        });
        return released;
    }

    // --- timers -----------------------------------------------------------------------------------------------------

    /**
     * Looks from time to time while it waits for others: a change may not have been told. Afterwards it only waits for the answer
     * to what it has asked, and then leaves.
     */
    private void arm() {
        synchronized (line) {
            if (state == State.WAITING && timer == null) {
                long now = queues.now();
                long left = patience.forOthers(now);
                schedule(
                        Duration.ofNanos(left > 0 ? Math.min(left, terms.lease().toNanos()) : patience.forStore(now)),
                        this::lookOrLeave);
            }
        }
    }

    private void lookOrLeave() {
        long now = queues.now();
        boolean patient = patience.forOthers(now) > 0;
        boolean asking;
        QueueEntry mine;
        synchronized (line) {
            timer = null;
            mine = place;
            asking = answered < questions && patience.forStore(now) > 0;
            if (patient || asking) {
                arm();
            }
        }
        if (patient && mine != null) {
            look(mine);
        } else if (!asking) {
            leave();
        }
    }

    private void schedule(Duration delay, Runnable task) {
        synchronized (line) {
            cancelTimer();
            if (state != State.ENDED) {
                timer = queues.later(delay, task);
            }
        }
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    @Override
    public String toString() {
        return queues.describe(line.name());
    }
}
