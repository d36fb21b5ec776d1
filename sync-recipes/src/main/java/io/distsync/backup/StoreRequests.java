package io.distsync.backup;

import io.distsync.backend.FenceListing;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.StaleSnapshot;
import io.distsync.backend.StoreAdmin;
import io.distsync.backend.StoreSnapshot;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicFilter;
import io.distsync.backend.TopicListing;
import io.distsync.error.DeadlineExceededException;
import io.distsync.error.RejectedException;
import io.distsync.error.ServiceClosedException;
import io.distsync.error.SyncException;
import io.distsync.internal.concurrent.Backoff;
import io.distsync.internal.recipe.inventory.StoreAccess;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/** Blocking requests that outlast a short outage of the store. Every request must be safe to repeat. Not thread-safe. */
final class StoreRequests implements AutoCloseable {

    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(20), Duration.ofSeconds(2));

    /** A lost reply takes only this fraction of the timeout. */
    private static final int ATTEMPTS_PER_TIMEOUT = 4;

    /** The number of requests that a {@link Window} has in flight. */
    private static final int WINDOW = 16;

    private final SyncBackend backend;
    private final StoreAccess access;
    private final StoreAdmin admin;
    private final Duration timeout;
    private final TimeSource time;
    private final Scheduler scheduler;

    StoreRequests(SyncBackend backend, Duration timeout, TimeSource time, Scheduler scheduler) {
        this.backend = backend;
        this.access = new StoreAccess(backend, timeout.dividedBy(ATTEMPTS_PER_TIMEOUT));
        this.admin = access.admin();
        this.timeout = timeout;
        this.time = time;
        this.scheduler = scheduler;
    }

    SyncBackend backend() {
        return backend;
    }

    StoreAdmin admin() {
        return admin;
    }

    TimeSource time() {
        return time;
    }

    /** Returns how long one attempt waits for its reply. */
    Duration replyTimeout() {
        return timeout.dividedBy(ATTEMPTS_PER_TIMEOUT);
    }

    <R> R call(Supplier<CompletionStage<R>> request) {
        return await(request.get(), request);
    }

    private <R> R await(CompletionStage<R> first, Supplier<CompletionStage<R>> request) {
        return retry(attempt -> access.await(attempt == 0 ? first : request.get()));
    }

    Optional<StoreSnapshot> openSnapshot() {
        return retry(attempt -> admin.openSnapshot());
    }

    Optional<StaleSnapshot> openStaleSnapshot() {
        return retry(attempt -> admin.openStaleSnapshot());
    }

    private <R> R retry(IntFunction<R> attempt) {
        long deadlineNanos = time.nanos() + timeout.toNanos();
        for (int retry = 0; ; retry++) {
            requireUninterrupted();
            try {
                return attempt.apply(retry);
            } catch (RejectedException | ServiceClosedException permanent) {
                throw permanent;
            } catch (SyncException e) {
                if (time.nanos() - deadlineNanos >= 0) {
                    throw e;
                }
            }
            pause(BACKOFF.delay(retry));
        }
    }

    Page peek(String topic, Selection selection, int maxBytes) {
        return call(() -> admin.peek(topic, selection, maxBytes));
    }

    CompletionStage<Reading> read(String topic, Selection selection, int maxBytes) {
        return admin.peekTimed(topic, selection, maxBytes)
                .thenApply(reply -> new Reading(reply.page(), reply.remainingMillis(), time.epochMillis()));
    }

    /** Passes each listed name to the action. The store may repeat a name. */
    void forEachTopic(String prefix, Consumer<String> action) {
        forEachPage(prefix, topics -> topics.forEach(action));
    }

    void forEachPage(String prefix, Consumer<List<String>> action) {
        String next = null;
        do {
            String cursor = next;
            TopicListing page = call(() -> admin.listTopics(TopicFilter.prefix(prefix), cursor, Limits.MAX_PAGE));
            action.accept(page.topics());
            next = page.next();
        } while (next != null);
    }

    /** Passes the fences of a first page and of all later pages to the action. The store may repeat a fence. */
    void forEachFence(String topic, FenceListing first, BiConsumer<String, Version> action) {
        FenceListing page = first;
        page.tokens().forEach(action);
        while (page.next() != null) {
            String cursor = page.next();
            page = call(() -> admin.listFences(topic, cursor, Limits.MAX_PAGE));
            page.tokens().forEach(action);
        }
    }

    FenceListing firstFences(String topic) {
        return call(() -> admin.listFences(topic, null, Limits.MAX_PAGE));
    }

    /** Returns the later one of the wall clocks of this node and the store. */
    long wallMillis() {
        return Math.max(
                time.epochMillis(),
                call(backend::readClock).map(Instant::toEpochMilli).orElse(0L));
    }

    void pause(Duration delay) {
        CountDownLatch elapsed = new CountDownLatch(1);
        Scheduler.Cancellable timer = scheduler.schedule(elapsed::countDown, delay);
        try {
            elapsed.await();
        } catch (InterruptedException e) {
            timer.cancel();
            Thread.currentThread().interrupt();
            requireUninterrupted();
        }
    }

    static void requireUninterrupted() {
        if (Thread.currentThread().isInterrupted()) {
            throw new DeadlineExceededException("the thread was interrupted", new InterruptedException());
        }
    }

    @Override
    public void close() {
        scheduler.close();
    }

    /** Keeps a few requests in flight, and handles their replies in order on the caller's thread. */
    final class Window {

        private final Deque<Runnable> pending = new ArrayDeque<>();

        <R> void send(Supplier<CompletionStage<R>> request, Consumer<R> onReply) {
            if (pending.size() == WINDOW) {
                pending.remove().run();
            }
            CompletionStage<R> first = request.get();
            pending.add(() -> onReply.accept(await(first, request)));
        }

        void drain() {
            while (!pending.isEmpty()) {
                pending.remove().run();
            }
        }
    }
}
