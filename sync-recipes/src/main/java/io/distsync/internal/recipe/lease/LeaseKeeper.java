package io.distsync.internal.recipe.lease;

import io.distsync.SyncMap;
import io.distsync.backend.Lease;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.message.Ranges;
import io.distsync.internal.service.RecipeMap;
import io.distsync.lease.LossReason;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import io.distsync.version.Limits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews the leases of one recipe according to their {@link RenewalSchedule} and reports losses. Leases that are due at about the same
 * time share one call to the store, even across topics. A lost lease is never renewed again, even if the store still
 * has its entry.
 *
 * <p>Recipes use the keeper through {@link LeasedEntry}. Internal: not for applications.
 */
public final class LeaseKeeper implements AutoCloseable {

    /*
     * Threads. The scheduler sends the renewals, and replies arrive on threads of the service. The monitor guards the
     * queue and its leases, and is never held during a call to the store or a callback. A loss callback runs on the
     * thread that detects the loss.
     */

    /** The minimum lease. A shorter lease would not survive ordinary pauses of the process. */
    public static final Duration SHORTEST_LEASE = Duration.ofMillis(100);

    private static final Logger log = LoggerFactory.getLogger(LeaseKeeper.class);

    /** The maximum number of leases in a call that spans topics. The leases of one topic are never split. */
    private static final int MAX_LEASES_PER_CALL = 256;

    private final TimeSource time;
    private final Scheduler scheduler;
    private final TreeSet<KeptLease> queue = new TreeSet<>(KeptLease::compareDue);
    private long leaseCount;
    private long timerCount;
    private Scheduler.@Nullable Cancellable timer;
    private long timerDeadline;
    private boolean closed;

    /** @param scheduler runs the renewals; the caller closes it */
    public LeaseKeeper(TimeSource time, Scheduler scheduler) {
        this.time = time;
        this.scheduler = scheduler;
    }

    /**
     * Validates and returns the length of a lease.
     *
     * @param setting the name of the setting, for the exception message
     * @throws IllegalArgumentException if the lease is shorter than {@link #SHORTEST_LEASE} or longer than {@link
     *     Limits#MAX_LEASE}
     */
    public static Duration checkLease(String setting, Duration lease) {
        return Ranges.check(setting, lease, SHORTEST_LEASE, Limits.MAX_LEASE);
    }

    /**
     * Starts renewing a lease.
     *
     * @param map the map of the lease's topic
     * @param ttl the time to live in the store
     * @param sentNanos the value of {@link TimeSource#nanos()} before the commit that created the lease was sent
     * @param onLost runs at most once, on the thread that detects the loss, and must not block
     */
    KeptLease keep(SyncMap<?> map, Lease lease, Duration ttl, long sentNanos, Consumer<LossReason> onLost) {
        RenewalSchedule schedule =
                new RenewalSchedule(Duration.ofMillis(Limits.checkLease(ttl)).toNanos());
        synchronized (this) {
            KeptLease kept = new KeptLease(this, leaseCount++, map, lease, schedule, sentNanos, onLost);
            if (!closed) {
                queue.add(kept);
                updateTimer();
            }
            return kept;
        }
    }

    /** Stops all renewals. Each lease stays valid until it expires. */
    @Override
    public synchronized void close() {
        closed = true;
        queue.clear();
        updateTimer();
    }

    long epochMillis() {
        return time.epochMillis();
    }

    long now() {
        return time.nanos();
    }

    /** Marks the lease as lost if it has expired, and returns whether it has expired. */
    boolean expire(KeptLease kept) {
        synchronized (this) {
            if (!kept.isExpired(now())) {
                return false;
            }
            if (!kept.isActive()) {
                return true;
            }
            drop(kept, LossReason.EXPIRED);
        }
        notifyLoss(kept);
        return true;
    }

    boolean lose(KeptLease kept, LossReason cause) {
        synchronized (this) {
            if (!kept.isActive()) {
                return false;
            }
            drop(kept, kept.isExpired(now()) ? LossReason.EXPIRED : cause);
        }
        notifyLoss(kept);
        return true;
    }

    synchronized boolean release(KeptLease kept) {
        if (!kept.isActive()) {
            return false;
        }
        queue.remove(kept);
        kept.markReleased();
        return true;
    }

    private void drop(KeptLease kept, LossReason cause) {
        queue.remove(kept);
        kept.markLost(cause);
    }

    // --- renewals ---------------------------------------------------------------------------------------------------

    private void updateTimer() {
        if (queue.isEmpty()) {
            if (timer != null) {
                timer.cancel();
                timer = null;
            }
            return;
        }
        long at = queue.first().due();
        if (timer == null || at - timerDeadline < 0) {
            if (timer != null) {
                timer.cancel();
            }
            timerDeadline = at;
            timerCount++;
            long number = timerCount;
            timer = scheduler.schedule(() -> renewDueLeases(number), Duration.ofNanos(Math.max(0, at - now())));
        }
    }

    private void renewDueLeases(long number) {
        List<KeptLease> due = new ArrayList<>();
        List<KeptLease> lost = new ArrayList<>();
        long sentNanos = now();
        synchronized (this) {
            if (number != timerCount) {
                return; // A timer with an earlier deadline has replaced this timer.
            }
            timer = null;
            while (!queue.isEmpty() && queue.first().isDue(sentNanos)) {
                KeptLease kept = queue.pollFirst();
                if (kept.isExpired(sentNanos)) {
                    kept.markLost(LossReason.EXPIRED);
                    lost.add(kept);
                } else {
                    due.add(kept);
                }
            }
            for (KeptLease kept : due) {
                kept.onRenewalSent(sentNanos);
                queue.add(kept);
            }
            updateTimer();
        }
        groupIntoCalls(due).forEach(leases -> renew(leases, sentNanos));
        lost.forEach(LeaseKeeper::notifyLoss);
    }

    /**
     * Groups leases into calls. Overdue leases get one call for each topic, so that a hanging topic cannot take the others along. The first
     * retry still shares a call, because a request for each lock would flood a store that is merely slow.
     */
    private static List<List<KeptLease>> groupIntoCalls(List<KeptLease> due) {
        List<List<KeptLease>> calls = new ArrayList<>();
        List<KeptLease> sharedCall = new ArrayList<>();
        for (List<KeptLease> ofTopic : byTopic(due)) {
            if (ofTopic.stream().anyMatch(KeptLease::isOverdue)) {
                calls.add(ofTopic);
                continue;
            }
            if (sharedCall.isEmpty() || sharedCall.size() + ofTopic.size() > MAX_LEASES_PER_CALL) {
                sharedCall = new ArrayList<>();
                calls.add(sharedCall);
            }
            sharedCall.addAll(ofTopic);
        }
        return calls;
    }

    private static Collection<List<KeptLease>> byTopic(List<KeptLease> leases) {
        Map<String, List<KeptLease>> byTopic = new LinkedHashMap<>();
        leases.forEach(kept -> byTopic.computeIfAbsent(kept.lease().topic(), topic -> new ArrayList<>())
                .add(kept));
        return byTopic.values();
    }

    private void renew(List<KeptLease> leases, long sentNanos) {
        try {
            var unused = leases.get(0)
                    .map()
                    .keepAliveAsync(leases.stream().map(KeptLease::lease).toList())
                    .whenComplete((gone, failure) -> {
                        if (failure == null) {
                            onRenewed(leases, Set.copyOf(gone), sentNanos);
                        } else {
                            onRenewalFailed(leases, failure);
                        }
                    });
        } catch (RuntimeException e) {
            onRenewalFailed(leases, e);
        }
    }

    /** Retries a call that spanned topics separately for each topic, because only one topic may be failing. */
    private void onRenewalFailed(List<KeptLease> leases, Throwable failure) {
        log.debug("Failed to renew {} leases", leases.size(), failure);
        Collection<List<KeptLease>> topics = byTopic(leases);
        if (topics.size() > 1) {
            long sentNanos = now();
            topics.forEach(ofTopic -> renew(ofTopic, sentNanos));
        }
    }

    private static void notifyLoss(KeptLease lost) {
        try {
            lost.notifyLoss();
        } catch (RuntimeException e) {
            LogEvent.LEASE_LOSS_CALLBACK_FAILED.on(log).setCause(e).log("The callback for a lost lease failed");
        }
    }

    /** Implements {@link LeasedEntry#renewNow}. */
    CompletableFuture<Boolean> renew(KeptLease kept, @Nullable Executor executor) {
        long sentNanos = now();
        return RecipeMap.of(kept.map())
                .keepAliveOn(executor, List.of(kept.lease()))
                .thenApply(gone -> {
                    onRenewed(List.of(kept), Set.copyOf(gone), sentNanos);
                    return kept.isValid();
                });
    }

    private void onRenewed(List<KeptLease> leases, Set<Lease> gone, long sentNanos) {
        List<KeptLease> lost = new ArrayList<>();
        synchronized (this) {
            long now = now();
            for (KeptLease kept : leases) {
                if (!kept.isActive()) {
                    continue;
                }
                if (kept.isExpired(now)) {
                    drop(kept, LossReason.EXPIRED); // The holder may already have seen the expiry.
                    lost.add(kept);
                } else if (gone.contains(kept.lease())) {
                    drop(kept, LossReason.GONE);
                    lost.add(kept);
                } else {
                    queue.remove(kept);
                    kept.onRenewed(sentNanos);
                    if (!closed) {
                        queue.add(kept);
                    }
                }
            }
            updateTimer();
        }
        lost.forEach(LeaseKeeper::notifyLoss);
    }
}
