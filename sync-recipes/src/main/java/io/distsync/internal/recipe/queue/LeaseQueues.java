package io.distsync.internal.recipe.queue;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.admin.Action;
import io.distsync.error.NotAppliedException;
import io.distsync.error.ServiceClosedException;
import io.distsync.internal.concurrent.HelpingWaiter;
import io.distsync.internal.context.GrantScopes;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.CloseAwaiter;
import io.distsync.internal.recipe.RecipeRuntime;
import io.distsync.internal.recipe.inventory.NamedTopics;
import io.distsync.internal.text.TopicName;
import io.distsync.lease.HoldMetrics;
import io.distsync.lease.HoldStatus;
import io.distsync.version.Limits;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The queues of one recipe on this node. Each queue is a topic, which stays open while it has unfinished local requests. */
public final class LeaseQueues implements AutoCloseable {

    /*
     * Threads. Timers run on the scheduler, and application code runs on callback threads. Everything else runs on callers and
     * on threads of the service. The request count of a queue changes only inside the compute methods of the map.
     */

    private static final Duration MAX_WAIT = Duration.ofDays(365);

    private final RecipeRuntime runtime;
    private final String kind;
    private final @Nullable Duration idleExpiry;
    private final RequestObserver observer;
    private final LongHolds longHolds;
    private final ConcurrentHashMap<String, OpenQueue> queues = new ConcurrentHashMap<>();
    private final Set<LockRequest> requests = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean closed = new AtomicBoolean();

    private record OpenQueue(LocalQueue queue, int requestCount) {

        OpenQueue plus(int delta) {
            return new OpenQueue(queue, requestCount + delta);
        }
    }

    /**
     * Creates the queues, which close the runtime.
     *
     * @param kind {@code lock} or {@code semaphore}, for messages
     * @param idleExpiry the time after which the store may drop an unused queue, or {@code null} to keep it
     */
    public LeaseQueues(RecipeRuntime runtime, String kind, @Nullable Duration idleExpiry, HoldMetrics metrics) {
        this.runtime = runtime;
        this.kind = kind;
        this.idleExpiry = idleExpiry;
        this.observer = new RequestObserver(runtime.time(), metrics);
        this.longHolds = new LongHolds(runtime, requests);
    }

    /**
     * Opens the map of the named queue. The caller closes the map.
     *
     * @throws IllegalArgumentException if the name is empty
     */
    public SyncMap<Contender> openMap(String name) {
        return runtime.service().map(topic(topicName(name)));
    }

    String topicName(String name) {
        return TopicName.of(runtime.prefix(), name);
    }

    SyncService service() {
        return runtime.service();
    }

    private Topic<Contender> topic(String topicName) {
        Topic<Contender> topic = Topic.of(topicName, Contender.class);
        return idleExpiry == null ? topic : topic.withIdleExpiry(idleExpiry);
    }

    /** Returns the queues of the whole cluster, for the inventory. */
    public NamedTopics<Contender> namedTopics() {
        return new NamedTopics<>(runtime.service(), runtime.prefix(), Contender.class, this::topic);
    }

    /** Returns the minimum holds in the store of these queues. */
    public MinimumHoldMarkers minimumHolds() {
        return new MinimumHoldMarkers(runtime.service(), runtime.time());
    }

    /**
     * Deletes the queue entry that an operator's action names, and notifies its holder.
     *
     * @throws IllegalArgumentException if the target is not the key of a queue entry
     */
    public void release(NamedTopics<Contender> topics, Action action) {
        if (!action.target().startsWith(QueueEntry.KEY_PREFIX)) {
            throw new IllegalArgumentException(
                    "target must be the key of a holder, but is '" + Text.quote(action.target()) + "'");
        }
        topics.delete(action, Limits.checkKey(action.target()));
        notifyHolders(topics.topicName(action.id()));
    }

    /** Tells the holders on all nodes that their queue was changed from outside. Blocks, and ignores a failure. */
    public void notifyHolders(String topicName) {
        QueueNotices.post(runtime.service(), topicName);
    }

    /**
     * Creates a request. The caller must pass it to {@link #acquire} or {@link #acquireAsync}.
     *
     * @param wait how long the request waits for other holders
     * @throws IllegalArgumentException if the name is empty, or the wait is negative or longer than a year
     * @throws ServiceClosedException if the queues are closed
     */
    public LockRequest request(
            String name,
            Contender contender,
            HoldOptions options,
            Duration wait,
            Function<LockRequest, Waiter> waiterFactory) {
        checkWait(wait);
        LocalQueue queue = retainQueue(name);
        Deadlines deadlines = Deadlines.of(wait, runtime.service().timeout(), queue.now());
        LockRequest request = new LockRequest(queue, contender, options, deadlines, waiterFactory);
        observer.observe(request);
        requests.add(request);
        var unused = request.finished().thenRun(() -> {
            releaseQueue(name);
            requests.remove(request);
            longHolds.onFinished();
        });
        var unusedToo = request.result().thenAccept(hold -> hold.ifPresent(granted -> longHolds.scheduleInspection()));
        // Either this check sees the flag, or close() sees the request.
        if (closed.get()) {
            request.cancel();
            throw closedException(name);
        }
        return request;
    }

    /** Rejects a wait that is negative or longer than a year. */
    public static void checkWait(Duration wait) {
        if (wait.isNegative() || wait.compareTo(MAX_WAIT) > 0) {
            throw new IllegalArgumentException(
                    "wait must be from 0 to " + Text.of(MAX_WAIT) + ", but is " + Text.of(wait));
        }
    }

    /** Starts the request and blocks until it has a result. The calling thread processes the replies of the store. */
    public <G> Optional<G> acquire(LockRequest request, Function<HoldHandle, G> grantFactory) {
        try (HelpingWaiter caller = request.queue().blockingCaller()) {
            request.start(caller);
            caller.await(request.result());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            request.cancel();
            var unused = request.result().thenAccept(LeaseQueues::releaseUnwanted);
            throw new NotAppliedException("interrupted while waiting for " + request, e);
        }
        return resultOf(request)
                .map(HoldHandle::new)
                .map(HoldHandle::bindToCaller)
                .map(grantFactory);
    }

    /** Starts the request. The future completes on a callback thread, which is then a holder. Completing it from outside cancels the request. */
    public <G> CompletableFuture<Optional<G>> acquireAsync(LockRequest request, Function<HoldHandle, G> grantFactory) {
        request.start(null);
        CompletableFuture<Optional<G>> future = new AcquisitionFuture<>(request);
        var unusedToo = future.whenComplete((grant, failure) -> request.cancel());
        var unused = request.result()
                .whenComplete((result, failure) -> runtime.callbacks().execute(() -> {
                    if (failure != null) {
                        future.completeExceptionally(failure);
                        return;
                    }
                    GrantScopes.Section reads = result.map(Hold::enterCallback).orElse(GrantScopes.Section.NONE);
                    try (reads) {
                        if (!future.complete(result.map(HoldHandle::new).map(grantFactory))) {
                            releaseUnwanted(result);
                        }
                    }
                }));
        return future;
    }

    private static void releaseUnwanted(Optional<Hold> result) {
        if (result.isPresent()) {
            var unused = result.get().release(null);
        }
    }

    private static Optional<Hold> resultOf(LockRequest request) {
        try {
            return request.result().join();
        } catch (CompletionException e) {
            Throwable cause = Objects.requireNonNull(e.getCause());
            if (cause instanceof Error error) {
                throw error;
            }
            throw cause instanceof RuntimeException unchecked
                    ? unchecked
                    : new NotAppliedException(request + " was not acquired", cause);
        }
    }

    /** Returns the message for a wait that ended without a grant. The message says whether the caller waited for itself. */
    public String busyMessage(String name, Duration wait) {
        Thread caller = Thread.currentThread();
        boolean heldByCaller = requests.stream()
                .filter(request -> request.queue().name().equals(name))
                .map(LockRequest::hold)
                .anyMatch(hold -> hold != null && hold.isHeldBy(caller));
        return LocalQueue.describe(kind, name) + " was held by "
                + (heldByCaller ? "the calling thread itself" : "others") + " for the whole wait of " + Text.of(wait);
    }

    /** Returns the local holders and waiters of each queue. This method does not contact the store. */
    public List<HoldStatus> status() {
        return RequestObserver.status(requests);
    }

    /**
     * Fails all pending requests and waits up to five seconds for the store to remove their entries. A hold is renewed until it
     * is released or the service is closed. The threads stop after the last hold has ended.
     */
    @Override
    public void close() {
        if (closed.getAndSet(true)) {
            return;
        }
        List<LockRequest> unfinished = List.copyOf(requests);
        boolean unused = CloseAwaiter.await(CloseAwaiter.all(unfinished.stream().map(LockRequest::close)));
        var unusedToo = CloseAwaiter.all(unfinished.stream().map(LockRequest::finished))
                .thenRun(() -> {
                    longHolds.close();
                    runtime.close();
                });
    }

    private LocalQueue retainQueue(String name) {
        OpenQueue retained = queues.compute(name, (key, open) -> open == null ? openQueue(name) : open.plus(1));
        return Objects.requireNonNull(retained).queue();
    }

    private OpenQueue openQueue(String name) {
        if (closed.get()) {
            throw closedException(name);
        }
        return new OpenQueue(new LocalQueue(runtime, kind, name, openMap(name)), 1);
    }

    private void releaseQueue(String name) {
        queues.computeIfPresent(name, (key, open) -> {
            if (open.requestCount() > 1) {
                return open.plus(-1);
            }
            open.queue().map().close();
            return null;
        });
    }

    private ServiceClosedException closedException(String name) {
        return new ServiceClosedException("closed; " + LocalQueue.describe(kind, name)
                + " was not requested. A bean that needs the recipe in its destroy method must inject it directly");
    }
}
