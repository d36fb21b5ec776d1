package io.distsync.internal.recipe.queue;

import io.distsync.backend.Subscription;
import io.distsync.error.SyncException;
import io.distsync.internal.concurrent.Mailbox;
import io.distsync.internal.recipe.Callbacks;
import io.distsync.internal.recipe.RecipeRuntime;
import io.distsync.internal.recipe.Timers;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does the work for operators that short holds must not pay for. When a hold has lasted half a second, the node follows the
 * {@link QueueNotices} until it has no request left, and a holder that had to wait writes its {@link GrantRecord}.
 */
final class LongHolds {

    /*
     * Threads. A direct mailbox guards the subscription and the timers. The two flags keep requests out of that mailbox, except
     * for one grant in each interval and the last request of a subscription.
     */

    private static final Logger log = LoggerFactory.getLogger(LongHolds.class);

    private static final Duration LONG = Duration.ofMillis(500);

    /** During an overload, every holder has waited and holds long. Their records would take a fifth of the store. */
    private static final Duration LONG_IN_OVERLOAD = Duration.ofSeconds(5);

    private final RecipeRuntime runtime;
    private final Set<LockRequest> requests;
    private final Mailbox mailbox = Mailbox.direct(Callbacks::logFailure);
    private final Timers timers;
    private final AtomicBoolean inspectionDue = new AtomicBoolean();
    private volatile @Nullable Subscription notices;

    /** @param requests the live set of the unfinished requests */
    LongHolds(RecipeRuntime runtime, Set<LockRequest> requests) {
        this.runtime = runtime;
        this.requests = requests;
        this.timers = new Timers(mailbox, runtime.scheduler());
    }

    /** Inspects the holds soon. Each grant calls this method. */
    void scheduleInspection() {
        if (!inspectionDue.get() && inspectionDue.compareAndSet(false, true)) {
            mailbox.post(() -> timers.schedule(LONG, this::inspect));
        }
    }

    /** Called after a request has left the set. */
    void onFinished() {
        if (notices != null && requests.isEmpty()) {
            mailbox.post(this::unsubscribeIfIdle);
        }
    }

    void close() {
        mailbox.post(timers::cancelAll);
    }

    private void inspect() {
        inspectionDue.set(false);
        for (LockRequest request : requests) {
            Hold hold = request.hold();
            if (hold == null || hold.ended().isDone()) {
                continue;
            }
            boolean isLong = hold.age().compareTo(LONG) >= 0;
            if (isLong) {
                subscribe();
            }
            if (isLong
                    && (hold.age().compareTo(LONG_IN_OVERLOAD) >= 0
                            || !request.queue().map().isOverloaded())) {
                request.onLongHold();
            } else {
                scheduleInspection();
            }
        }
        unsubscribeIfIdle(); // The last request may have finished without seeing the subscription.
    }

    private void subscribe() {
        if (notices == null && !runtime.service().isClosed()) {
            try {
                notices = QueueNotices.follow(runtime.service(), this::onNotice);
            } catch (SyncException e) {
                log.debug("Failed to follow the notices of queues", e);
            }
        }
    }

    private void unsubscribeIfIdle() {
        Subscription open = notices;
        if (open != null && requests.isEmpty()) {
            notices = null;
            runtime.callbacks().execute(open::close); // Closing waits for the feed.
        }
    }

    /** Leaves the thread of the feed, which must not commit. */
    private void onNotice(String topic) {
        runtime.callbacks()
                .execute(() -> requests.stream()
                        .filter(request -> request.queue().map().topic().name().equals(topic))
                        .forEach(LockRequest::onNotice));
    }
}
