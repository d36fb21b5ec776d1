package io.distsync.queue;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.error.NotAppliedException;
import io.distsync.error.ServiceClosedException;
import io.distsync.lease.Callbacks;
import io.distsync.lease.HoldMetrics;
import io.distsync.lease.HoldStatus;
import io.distsync.lease.CloseAwaiter;
import io.distsync.lease.LeaseKeeper;
import io.distsync.lease.LossReason;
import io.distsync.lease.Release;
import io.distsync.log.Text;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import io.distsync.version.TopicName;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The queues of one recipe on this node, each a topic of its own, with the claims that are in them. */
public final class LeaseQueues implements AutoCloseable {

    /*
     * Threads. A scheduler's thread keeps the time; callbacks of users run on threads made for them; everything else happens
     * on callers' and the service's threads. How many claims each line has is counted within the map's compute.
     */

    private static final Duration LONGEST_WAIT = Duration.ofDays(365);

    private final Settings settings;
    private final TimeSource time;
    private final Scheduler scheduler;
    private final LeaseKeeper keeper;
    private final Callbacks callbacks;
    private final RequestObserver observer;
    private final ConcurrentHashMap<String, Counted> lines = new ConcurrentHashMap<>();
    private final Set<LockRequest> claims = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /**
     * What the queues stand on.
     *
     * @param service stays the caller's to close, after the queues
     * @param kind for people, and for threads: {@code lock}, {@code semaphore}
     * @param prefix put before a name to get that of the topic
     * @param idle after which a queue nobody uses is forgotten; {@code null} for never
     * @param scheduler stays the caller's to close; {@code null} for one of their own
     */
    public record Settings(
            SyncService service,
            String kind,
            String prefix,
            @Nullable Duration idle,
            TimeSource time,
            @Nullable Scheduler scheduler) {

        /**
         * Of the queue with that name.
         *
         * @throws IllegalArgumentException if the name is empty
         */
        public Topic<Contender> topic(String name) {
            Topic<Contender> topic = Topic.of(TopicName.of(prefix, name), Contender.class);
            return idle == null ? topic : topic.withIdleExpiry(idle);
        }
    }

    private record Counted(LocalQueue line, int claims) {

        Counted and(int more) {
            return new Counted(line, claims + more);
        }
    }

    public LeaseQueues(Settings settings, HoldMetrics metrics) {
        this.settings = settings;
        time = settings.time();
        scheduler = Scheduler.givenOrThreaded(settings.scheduler(), "distsync-" + settings.kind() + "s");
        keeper = new LeaseKeeper(time, scheduler);
        callbacks = new Callbacks("distsync-" + settings.kind() + "s-callback");
        observer = new RequestObserver(time, metrics);
    }

    /**
     * Makes a claim, which begins when it is waited for.
     *
     * @param claim makes it, for the line of that name
     * @throws IllegalArgumentException if the name is empty, or the wait is negative or longer than a year
     * @throws ServiceClosedException if the queues are closed
     */
    public LockRequest claim(String name, Duration wait, Function<LocalQueue, ? extends LockRequest> claim) {
        if (wait.isNegative() || wait.compareTo(LONGEST_WAIT) > 0) {
            throw new IllegalArgumentException(
                    "wait must be from 0 to " + Text.of(LONGEST_WAIT) + ", but is " + Text.of(wait));
        }
        LockRequest made = claim.apply(enter(name));
        claims.add(made);
        observer.observe(made);
        var unused = made.gone().thenRun(() -> claims.remove(made));
        if (closed) { // or close() sees the claim
            made.notBegun();
            throw refusal(name);
        }
        return made;
    }

    /** Begins a claim, and waits until it is granted or over. */
    public <G> Optional<G> await(LockRequest claim, Function<HoldHandle, G> grant) {
        Attendant here = attendant();
        try {
            claim.begin(here);
            here.await(claim.granted());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            claim.giveUp();
            var unused = claim.granted().thenAccept(granted -> abandon(claim, granted));
            throw new NotAppliedException("interrupted while waiting for " + claim, e);
        } finally {
            here.leave();
        }
        try {
            if (!claim.granted().join()) {
                return Optional.empty();
            }
            claim.takenBy(Thread.currentThread());
            return Optional.of(grant.apply(new HoldHandle(claim)));
        } catch (CompletionException e) {
            throw raise(claim, Objects.requireNonNull(e.getCause()));
        }
    }

    /** Begins a claim; completes on a thread made for it when it is granted or over. Gives it up if it is completed otherwise. */
    public <G> CompletableFuture<Optional<G>> whenGranted(LockRequest claim, Function<HoldHandle, G> grant) {
        claim.begin(null);
        CompletableFuture<Optional<G>> asked = new CompletableFuture<>();
        var unused = claim.granted()
                .whenComplete((granted, failure) -> call(() -> {
                    if (failure != null) {
                        asked.completeExceptionally(failure);
                    } else if (!asked.complete(
                            granted ? Optional.of(grant.apply(new HoldHandle(claim))) : Optional.empty())) {
                        abandon(claim, granted);
                    }
                }));
        var unusedToo = asked.whenComplete((grantedOrNot, failure) -> claim.giveUp());
        return asked;
    }

    private static void abandon(LockRequest claim, boolean granted) {
        if (granted) {
            var unused = claim.release(null);
        }
    }

    private static RuntimeException raise(LockRequest claim, Throwable failure) {
        return failure instanceof RuntimeException unchecked
                ? unchecked
                : new NotAppliedException(claim + " was not acquired", failure);
    }

    /**
     * The message for a wait that ended without a grant. It names the holder: others, or the calling thread itself.
     *
     * @param wait how long it was
     */
    public String holders(String name, Duration wait) {
        Thread caller = Thread.currentThread();
        boolean own = claims.stream().anyMatch(claim -> claim.name().equals(name) && claim.isHeldBy(caller));
        return describe(name) + " was held by " + (own ? "the calling thread itself" : "others")
                + " for the whole wait of " + Text.of(wait);
    }

    /** What is held here and waited for at this moment, by name; without a question to the store. */
    public List<HoldStatus> status() {
        return observer.status(claims);
    }

    /**
     * Ends all waits, and waits for the store to know, for five seconds at most. A grant that is in use is renewed until it is
     * released or the service is closed, and then expires.
     */
    @Override
    public void close() {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
        }
        Set<LockRequest> last = Set.copyOf(claims);
        last.forEach(LockRequest::stopWaiting);
        boolean unused = awaitQuietly(attendant(), allGone(last.stream().filter(claim -> !claim.isInUse())));
        var unusedToo = allGone(last.stream()).thenRun(this::end);
    }

    private static CompletableFuture<Void> allGone(Stream<LockRequest> claims) {
        return CompletableFuture.allOf(claims.map(LockRequest::gone).toArray(CompletableFuture[]::new));
    }

    /** Nothing is held any more, and nothing can be taken. */
    private void end() {
        keeper.close();
        scheduler.close();
        callbacks.close();
    }

    // --- for claims -------------------------------------------------------------------------------------------------

    /** The line of that name, with one claim more. */
    private LocalQueue enter(String name) {
        return Objects.requireNonNull(lines.compute(
                        name, (same, counted) -> counted == null ? new Counted(open(name), 1) : counted.and(1)))
                .line();
    }

    /** A line that has claims has one more. */
    void stay(String name) {
        lines.computeIfPresent(name, (same, counted) -> counted.and(1));
    }

    private ServiceClosedException refusal(String name) {
        return new ServiceClosedException("closed; " + describe(name) + " was not touched");
    }

    private LocalQueue open(String name) {
        if (closed) {
            throw refusal(name);
        }
        return new LocalQueue(this, name, settings.service().map(settings.topic(name)));
    }

    /** The line has one claim less. */
    void leave(String name) {
        lines.computeIfPresent(name, (same, counted) -> {
            if (counted.claims() > 1) {
                return counted.and(-1);
            }
            counted.line().map().close();
            return null;
        });
    }

    String describe(String name) {
        return settings.kind() + " '" + Text.printable(name) + "'";
    }

    LeaseKeeper keeper() {
        return keeper;
    }

    long now() {
        return time.nanos();
    }

    /** The limits of a call that begins now and waits for other holders for so long. */
    Deadlines patience(Duration wait) {
        return Deadlines.of(wait, settings.service().timeout(), now());
    }

    Scheduler.Cancellable later(Duration delay, Runnable task) {
        return scheduler.schedule(task, delay);
    }

    void tell(Consumer<LossReason> callback, LossReason why) {
        call(() -> callback.accept(why));
    }

    /** Runs what may run code of users: never on a thread that others depend on, unless there is no other any more. */
    void call(Runnable task) {
        callbacks.run(task);
    }

    /** This thread, which is going to wait. */
    Attendant attendant() {
        return new Attendant(this::call);
    }

    /** Waits for an answer that comes, at the latest when the service gives up. */
    static Release await(Attendant here, CompletableFuture<Release> release) {
        return awaitQuietly(here, release) ? release.join() : Release.RELEASED;
    }

    private static boolean awaitQuietly(Attendant here, CompletableFuture<?> future) {
        try {
            return CloseAwaiter.await(future, here::await);
        } finally {
            here.leave();
        }
    }
}
