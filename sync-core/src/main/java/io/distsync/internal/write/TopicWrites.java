package io.distsync.internal.write;

import io.distsync.backend.Change;
import io.distsync.internal.call.BlockingCalls;
import io.distsync.internal.call.TopicClient;
import io.distsync.internal.concurrent.Carriers;
import io.distsync.internal.concurrent.TransactionWatch;
import io.distsync.internal.context.CachedEntry;
import io.distsync.internal.context.Dispatcher;
import io.distsync.internal.context.GrantScope;
import io.distsync.internal.context.LocalView;
import io.distsync.internal.context.PropagatedHeaders;
import io.distsync.internal.context.ServiceContext;
import io.distsync.internal.write.Write.Stage;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Commits one node's writes to one topic, in the order of S33. Every write has the same life:
 *
 * <ol>
 *   <li><b>Join.</b> The write queues in a {@link WriteSlot} for each of its keys, in all at once ({@link Slots}).
 *   <li><b>Guess.</b> It starts from the result of the write before it, from a cached entry that the {@link News} keep current, or from a view. Without such a {@link Guess},
 *       it waits for a read ({@link EntryReads}). If nodes contend for its key, it waits for a turn ({@link SlotTurns}). The {@link Planner}
 *       decides.
 *   <li><b>Run.</b> Its caller, or a task of the dispatcher ({@link Callers}), runs its function and encodes the result. That is its {@link
 *       Plan}.
 *   <li><b>Send.</b> The {@link Sender} joins ready plans into a {@link Flight}: one commit, which checks each guess. Unrelated writes are its {@link CommitParts}, and each has its own outcome. A key is in one commit at
 *       a time. The {@link SendGate} decides when a commit starts.
 *   <li><b>Land.</b> An applied write leaves its slots ({@link Landing}). A failed check brings the current entry. That write and those behind
 *       it keep their places, and run again only if their guesses differ.
 *   <li><b>Return.</b> The caller, or the dispatcher, shows the reply in the views ({@link ViewLink}), and decodes the result. Even a no-op or
 *       an exception waits until the store has confirmed its guesses (S26).
 * </ol>
 */
final class TopicWrites implements Steps {

    /* Threads. The monitor of this object guards all state of the writes. The thread that ends a step sends the next request. */

    /** After this many requests that are answered at once, a thread leaves the writes of others to the dispatcher. */
    private static final int MAX_ROUNDS = 16;

    /*
     * In local mode, a queue of parked threads would never dissolve, because waking one takes longer than many updates. A caller therefore
     * pauses a few times before it waits for the monitor or joins a busy slot. One caller does so at a time, and the others sleep.
     */
    private static final int MAX_PAUSES = 8;
    private static final long PAUSE_NANOS = 20_000;

    private final TopicClient<?> client;
    final Requests requests;
    private final Slots slots;
    private final Callers callers;
    private final SlotTurns turns;
    private final EntryReads reads;
    private final News news;
    private final Planner planner;
    private final Sender sender;
    final ViewLink views = new ViewLink();

    private @Nullable List<Runnable> effects;

    /** The number of threads that run steps, or wait to. */
    private final AtomicInteger stepping = new AtomicInteger();

    private final AtomicInteger pausing = new AtomicInteger();
    private final Semaphore pauser = new Semaphore(1);

    /** The durations of the last two functions that had waited. */
    private volatile long lastRunNanos;

    private volatile long repeatedRunNanos;

    TopicWrites(TopicClient<?> client) {
        this.client = client;
        this.requests = new Requests(client.context().backend());
        this.slots = new Slots(client, this);
        this.callers = new Callers(client, this, slots, this::planClaimed);
        this.turns = new SlotTurns(client, this, slots, requests);
        this.reads = new EntryReads(client, this, slots, callers, requests);
        this.news = new News(client, slots, requests);
        this.planner = new Planner(slots, turns, reads, callers, news);
        Landing landing = new Landing(client, this, slots, turns, callers, views, news);
        this.sender = new Sender(client, this, requests, landing);
    }

    // --- the caller -------------------------------------------------------------------------------------------------

    /** Submits the write and waits for its outcome. */
    <R> R run(Write<R> write) {
        submit(write);
        return finish(write);
    }

    /** Begins a blocking call, which the same thread must {@link #finish}. A write without inputs proceeds meanwhile. */
    void submit(Write<?> write) {
        BlockingCalls.checkWrite(client, write.spanName);
        write.markBlocking();
        write.caller = Thread.currentThread();
        write.mayStarve = Carriers.mayStarveCurrentThread();
        GrantScope holder = write.hasFunction ? client.context().holders().current() : null;
        write.grant = holder == null ? 0 : holder.grant();
        if (admit(write) && !join(write, !client.isRemote())) {
            pauseAndJoin(write);
        }
    }

    <R> R finish(Write<R> write) {
        serve(write);
        R result = write.await();
        client.watchForRollback(result);
        return result;
    }

    private void pauseAndJoin(Write<?> write) {
        pausing.incrementAndGet();
        boolean mayPause = false;
        try {
            mayPause = pauser.tryAcquire(client.context().settings().timeout().toNanos() / 10, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        try {
            int pauses = 0;
            do {
                LockSupport.parkNanos(this, PAUSE_NANOS);
            } while (!join(write, mayPause && ++pauses < MAX_PAUSES));
        } finally {
            pauser.release(mayPause ? 1 : 0);
            pausing.decrementAndGet();
        }
    }

    /** Does the work of a blocked caller until its write has an outcome. */
    private void serve(Write<?> write) {
        while (!write.isDone()) {
            if (write.runner == Thread.currentThread()) {
                planClaimed(write);
            } else if (!write.needsCaller) {
                Callers.park(write);
            } else if (!write.giveUpIfDue() && !tryClaim(write)) {
                Callers.onRejoin(write);
                step(() -> enter(write));
            }
        }
        Callers.onReturn(write);
    }

    /** Returns {@code false} if the write has been evicted. A claim is no step, so the sender still waits a moment for this plan. */
    private synchronized boolean tryClaim(Write<?> write) {
        write.needsCaller = false;
        if (write.stage == Stage.OFFERED) {
            callers.claim(write);
        }
        return write.stage != Stage.OUTSIDE;
    }

    /** Submits the write. The executor, or else the dispatcher, completes the future. */
    <R> CompletableFuture<R> start(Write<R> write, @Nullable Executor executor) {
        write.continueOn(executor);
        if (admit(write)) {
            write.caller = callers.mayRunAtOnce(write) ? Thread.currentThread() : null;
            join(write, false);
            if (write.runner == Thread.currentThread()) {
                write.caller = null;
                planClaimed(write);
            }
            write.caller = null;
            if (executor == null) { // Only recipes pass an executor.
                client.watchForRollback(null);
            }
        }
        return write.future();
    }

    /** Returns {@code false} if the write has failed before any I/O. */
    private boolean admit(Write<?> write) {
        // A function that waited for a turn could hold the turn of another topic meanwhile.
        write.takesTurns &= !FunctionCaller.requireOutsideOwnFunction(client);
        client.requireOpen();
        client.requireNotHeld(write.checks);
        if (client.isTraced() && write.isTraced) {
            write.span = client.context().tracing().call(client.givenName(), write.spanName);
            write.headers = PropagatedHeaders.of(write.span.headers());
        }
        if (write.refusal != null) {
            write.fail(write.refusal);
        }
        if (write.refusal != null || !write.admit(write.keys, write.valueBytes)) {
            return false;
        }
        write.onGivenUp = () -> step(() -> abandon(write));
        return true;
    }

    // --- joining and running ----------------------------------------------------------------------------------------

    /** Returns {@code false} if the write has not joined, to avoid a wait. */
    private boolean join(Write<?> write, boolean avoidsWaiting) {
        if (avoidsWaiting && stepping.get() > 0) {
            return false;
        }
        Map<String, LocalView.Shown> shown = newerInViews(write);
        step(() -> {
            WriteSlot<Write<?>> slot =
                    avoidsWaiting && !write.keys.isEmpty() ? slots.table.find(write.keys.get(0)) : null;
            if (slot == null || slot.first == null) {
                slots.onSubmitted(write);
                shown.forEach((key, newer) -> {
                    slots.learnIfNewer(
                            slots.table.obtain(key),
                            newer.entry().version(),
                            newer.entry().payload());
                    requests.onPosition(newer.position());
                });
                enter(write);
            }
        });
        return write.isSubmitted;
    }

    private void enter(Write<?> write) {
        if (client.isAborted()) {
            later(write::abort);
        } else if (write.stage == Stage.OUTSIDE) {
            slots.join(write, Thread.currentThread());
            planner.onJoined(write);
        }
    }

    /** Returns the entries that an open view has in a newer version, which saves a read or a conflict (S47). */
    private Map<String, LocalView.Shown> newerInViews(Write<?> write) {
        Map<String, LocalView.Shown> newer = Map.of();
        for (int i = 0; views.view != null && i < write.inputCount; i++) {
            String key = write.keys.get(i);
            Version known =
                    key.isEmpty() || (client.isRemote() && !write.dependsOnLease) ? versionToBeat(key, write) : null;
            LocalView.Shown shown = known == null ? null : views.entry(key, known);
            if (shown != null) {
                newer = newer.isEmpty() ? new HashMap<>() : newer;
                newer.put(key, shown);
            }
        }
        return newer;
    }

    /** Returns {@code null} if a view cannot know better. An absent entry has no version to compare, but the single state rarely vanishes. */
    private synchronized @Nullable Version versionToBeat(String key, Write<?> write) {
        WriteSlot<Write<?>> slot = slots.table.find(key);
        Guess stored = slot == null ? null : slot.stored;
        boolean staysAbsent = stored != null && !stored.isPresent() && (!key.isEmpty() || write.grant > 0);
        if (staysAbsent || (slot != null && slot.first != null)) {
            return null;
        }
        return stored == null ? Version.ABSENT : stored.version();
    }

    /** Makes the plan of a write that the current thread has claimed. If its guesses have changed meanwhile, it is offered again. */
    private <R> void planClaimed(Write<R> write) {
        List<Guess> inputs = write.inputs;
        boolean hasWaited = write.hasLessThan(Long.MAX_VALUE);
        if (hasWaited && isLate(write)) {
            write.shed();
        }
        if (write.isDone() || inputs.isEmpty()) {
            return;
        }
        long start = hasWaited ? client.context().time().nanos() : 0;
        Plan<R> plan = write.makePlan(inputs);
        if (hasWaited) {
            long nanos = client.context().time().nanos() - start;
            repeatedRunNanos = Math.min(nanos, lastRunNanos);
            lastRunNanos = nanos;
        }
        if (write.hasLessThan(1)) {
            write.expire();
        }
        step(() -> planner.onPlanned(write, plan));
    }

    /** In a backlog of slow functions, each one would otherwise start just in time to expire. */
    private boolean isLate(Write<?> write) {
        long sixth = client.context().settings().timeout().toNanos() / 6;
        return write.isLate(2, true) || write.hasLessThan(Math.min(4 * repeatedRunNanos, sixth));
    }

    /** A write in flight keeps its slots until the sender has finished with it. */
    private void abandon(Write<?> write) {
        if (write.stage != Stage.SENT && write.stage != Stage.GONE) {
            slots.withdraw(write, Stage.GONE);
        }
    }

    // --- steps ------------------------------------------------------------------------------------------------------

    @Override
    public void step(Runnable event) {
        stepping.incrementAndGet();
        try {
            runSteps(event);
        } finally {
            stepping.decrementAndGet();
        }
    }

    private void runSteps(Runnable first) {
        Runnable event = first;
        for (int round = 0; event != null; round++) {
            Request request;
            List<Runnable> due;
            synchronized (this) {
                event.run();
                request = advanceAndSend(
                        round < MAX_ROUNDS || client.context().backend() instanceof TransactionWatch.Joined);
                due = effects;
                effects = null;
            }
            for (int i = 0; due != null && i < due.size(); i++) {
                Dispatcher.guard(due.get(i));
            }
            event = request == null ? null : send(request);
        }
    }

    private @Nullable Request advanceAndSend(boolean maySend) {
        Request request = null;
        do {
            planner.advanceAll();
            if (!maySend) {
                later(() -> client.context().dispatcher().execute(() -> step(NOTHING)));
                return null;
            }
            request = reads.next();
            request = request == null ? sender.next(reads.gate.isCrowded()) : request;
            request = request == null ? news.next() : request;
        } while (request == null && slots.hasAgenda());
        if (request == null) {
            sender.gate.onStepEnd();
            reads.gate.onStepEnd();
        }
        return request;
    }

    /** Returns the next event. A reply that comes at once thus neither recurses nor leaves the thread, as a transaction requires. */
    private Runnable send(Request request) {
        CompletableFuture<Runnable> reply = request.send();
        if (reply.isDone()) {
            return reply.join();
        }
        var unused = reply.thenAccept(event -> Dispatcher.guard(() -> step(event)));
        return NOTHING; // There may be room for another request.
    }

    @Override
    public void later(Runnable effect) {
        effects = effects == null ? new ArrayList<>() : effects;
        effects.add(effect);
    }

    /** In local mode, a step may deliver changes to the views, whose codecs must not delay the timer. */
    @Override
    public void after(Duration delay, Runnable event) {
        ServiceContext context = client.context();
        Runnable task = () -> step(event);
        later(() -> context.timer()
                .schedule(client.isRemote() ? task : () -> context.dispatcher().execute(task), delay));
    }

    // --- views, status and closing ----------------------------------------------------------------------------------

    /** Returns the single state as the writes last saw it, or {@code null} if it is unknown. */
    synchronized @Nullable CachedEntry cachedState() {
        WriteSlot<Write<?>> slot = slots.table.find("");
        return slot == null || slot.stored == null
                ? null
                : new CachedEntry(slot.stored.version(), slot.stored.payload());
    }

    /** Accepts a change of the single state that a transaction of this node has committed. */
    void onJoinedState(Change change) {
        step(() -> slots.learnIfNewer(slots.table.obtain(""), change.version(), change.payload()));
    }

    /** Returns a future that completes when the writes so far have ended. */
    synchronized CompletableFuture<Boolean> whenDrained() {
        return CompletableFuture.allOf(slots.joined().stream()
                        .map(write -> write.gone = Objects.requireNonNullElseGet(write.gone, CompletableFuture::new))
                        .toArray(CompletableFuture[]::new))
                .thenApply(all -> true);
    }

    void forgetEntries() {
        step(slots::forgetEntries);
    }

    /** Returns the number of writes that wait, run or are in flight. */
    synchronized int pendingCount() {
        return pausing.get() + slots.pendingCount();
    }

    /** Fails the pending writes: unsent writes as not applied, sent writes as outcome unknown. */
    void close() {
        client.abort();
        step(() -> {
            Set<Write<?>> pending = slots.joined();
            pending.forEach(this::abandon);
            pending.forEach(write -> later(write::abort));
            turns.leaveAll();
        });
    }
}
