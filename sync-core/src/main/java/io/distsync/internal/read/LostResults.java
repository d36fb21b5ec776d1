package io.distsync.internal.read;

import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.internal.backend.feed.Commits;
import io.distsync.internal.context.ServiceContext;
import io.distsync.time.Scheduler;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Removes the results of the node's writes from the views of a topic if the store does not have them. A former primary can acknowledge a
 * write after the feed has reconnected to its successor. No change would then correct a view until the next write of that key.
 */
final class LostResults<T> {

    /* Threads. The monitor of the group guards the fields. */

    private static final Duration INTERVAL = Duration.ofSeconds(2);

    private final ViewGroup group;
    private final String topic;
    private final ServiceContext context;
    private final Supplier<Stream<SharedView<T>>> views;
    private Scheduler.@Nullable Cancellable nextCheck;
    private boolean isReading;

    LostResults(ViewGroup group, String topic, ServiceContext context, Supplier<Stream<SharedView<T>>> views) {
        this.group = group;
        this.topic = topic;
        this.context = context;
        this.views = views;
    }

    /** Checks the views at intervals, until the feed has delivered all their results. The caller holds the lock. */
    void watch() {
        if (nextCheck == null) {
            nextCheck = context.timer().schedule(() -> context.dispatcher().execute(this::check), INTERVAL);
        }
    }

    /** The caller holds the lock. */
    void stop() {
        if (nextCheck != null) {
            nextCheck.cancel();
            nextCheck = null;
        }
    }

    private void check() {
        Map<SharedView<T>, List<OwnWrites.OwnWrite<T>>> overdue = new LinkedHashMap<>();
        synchronized (group) {
            stop();
            List<SharedView<T>> waiting =
                    views.get().filter(SharedView::awaitsOwnResults).toList();
            for (SharedView<T> view : waiting) {
                List<OwnWrites.OwnWrite<T>> results = view.overdueResults();
                view.endResults(results, view::hasReached); // The view of an entry does not move with the other keys.
                if (results.stream().anyMatch(result -> !view.hasReached(result.position()))) {
                    overdue.put(view, results);
                }
                watch();
            }
            group.publish(waiting);
            if (overdue.isEmpty() || isReading) {
                return;
            }
            isReading = true;
        }
        context.backend().read(topic, Selection.none()).whenComplete((page, failure) -> onReply(overdue, page));
    }

    /** The read has started after these results, so its head includes each that still exists. */
    private void onReply(Map<SharedView<T>, List<OwnWrites.OwnWrite<T>>> overdue, @Nullable Page page) {
        synchronized (group) {
            isReading = false;
            if (page != null) {
                overdue.forEach((view, results) ->
                        view.endResults(results, position -> !Commits.hasReached(page.head(), position)));
                group.publish(overdue.keySet());
            }
        }
    }
}
