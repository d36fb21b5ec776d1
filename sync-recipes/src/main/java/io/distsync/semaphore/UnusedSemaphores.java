package io.distsync.semaphore;

import io.distsync.CommitOutcome;
import io.distsync.MapEntry;
import io.distsync.MapPage;
import io.distsync.SyncMap;
import io.distsync.backend.Selection;
import io.distsync.backend.StoreAdmin;
import io.distsync.internal.recipe.CloseAwaiter;
import io.distsync.internal.recipe.RecipeRuntime;
import io.distsync.internal.recipe.queue.Contender;
import io.distsync.internal.recipe.queue.LeaseQueues;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets the store drop the semaphores that this node no longer uses, unless they are in use elsewhere or were resized. Thread-safe. */
final class UnusedSemaphores {

    /*
     * Idea. Each commit sets the idle time of its topic, and a node cannot know whether another one has just resized. Commits therefore
     * set none. Instead, the last user deletes the declared capacity and purges the empty topic, each only if nothing has changed.
     *
     * Threads. The monitor guards the fields.
     */

    private static final Logger log = LoggerFactory.getLogger(UnusedSemaphores.class);

    /** A name waits for one or two intervals, and its purged topic for another one. */
    private static final Duration INTERVAL = Duration.ofSeconds(20);

    private static final int CONCURRENT_PURGES = 64;

    private final RecipeRuntime runtime;
    private final LeaseQueues queues;
    private final Set<String> earlier = new HashSet<>();
    private final Set<String> recent = new HashSet<>();
    private boolean isScheduled;
    private boolean isClosed;

    UnusedSemaphores(RecipeRuntime runtime, LeaseQueues queues) {
        this.runtime = runtime;
        this.queues = queues;
    }

    /** Notes that a request has left its queue. */
    synchronized void onUsed(String name) {
        recent.add(name);
        if (!isScheduled && !isClosed) {
            isScheduled = true;
            runtime.scheduler().schedule(this::onInterval, INTERVAL);
        }
    }

    private void onInterval() {
        var unused = purgeAll(takeUnused()).thenRun(this::scheduleAgain);
    }

    private synchronized Queue<String> takeUnused() {
        earlier.removeAll(recent);
        Queue<String> names = new ArrayDeque<>(earlier);
        earlier.clear();
        earlier.addAll(recent);
        recent.clear();
        return names;
    }

    private synchronized void scheduleAgain() {
        isScheduled = !isClosed && !(earlier.isEmpty() && recent.isEmpty());
        if (isScheduled) {
            runtime.scheduler().schedule(this::onInterval, INTERVAL);
        }
    }

    /** Purges the remaining semaphores, and waits briefly for that. */
    void close() {
        Queue<String> names = new ArrayDeque<>();
        synchronized (this) {
            isClosed = true;
            names.addAll(takeUnused());
            names.addAll(takeUnused());
        }
        if (!names.isEmpty() && runtime.service().backend().info().unreachableSince() == null) {
            boolean unused = CloseAwaiter.await(purgeAll(names));
        }
    }

    private CompletableFuture<Void> purgeAll(Queue<String> names) {
        CompletableFuture<?>[] batch = Stream.generate(names::poll)
                .limit(Math.min(names.size(), CONCURRENT_PURGES))
                .map(name -> CompletableFuture.completedFuture(name)
                        .thenCompose(this::purge)
                        .exceptionally(failure -> {
                            log.debug("Failed to purge an unused semaphore", failure);
                            onUsed(name);
                            return false;
                        }))
                .toArray(CompletableFuture[]::new);
        return batch.length == 0
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.allOf(batch).thenComposeAsync(done -> purgeAll(names), runtime.callbacks());
    }

    private CompletionStage<Boolean> purge(String name) {
        Optional<StoreAdmin> admin = runtime.service().backend().admin();
        if (admin.isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        SyncMap<Contender> map = queues.openMap(name);
        return map.readAsync(Selection.first("", 2))
                .thenCompose(page -> empty(map, page))
                .thenCompose(head -> head.isAbsent()
                        ? CompletableFuture.completedFuture(false)
                        : admin.get().purge(map.topic().name(), head, INTERVAL.toMillis()))
                .whenComplete((purged, failure) -> map.close());
    }

    /** Deletes a declared capacity that is the only entry. Returns the head of a topic that may be empty, or else the absent version. */
    private static CompletableFuture<Version> empty(SyncMap<Contender> map, MapPage<Contender> page) {
        List<MapEntry<Contender>> entries = page.entries();
        if (entries.size() != 1
                || !entries.get(0).key().equals(SyncSemaphore.CAPACITY)
                || SyncSemaphore.isResized(entries.get(0).value())) {
            return CompletableFuture.completedFuture(entries.isEmpty() ? page.head() : Version.ABSENT);
        }
        return map.commitAsync(commit -> commit.expect(
                                SyncSemaphore.CAPACITY,
                                entries.get(0).versioned().version())
                        .delete(SyncSemaphore.CAPACITY))
                .thenApply(CommitOutcome::head); // Even a conflict has undone the purge of another node.
    }
}
