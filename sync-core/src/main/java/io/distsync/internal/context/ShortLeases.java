package io.distsync.internal.context;

import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.time.TimeSource;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Derives from the leases that a service renews how long its requests may queue in the store. Thread-safe. */
public final class ShortLeases {

    /** A renewal has two thirds of its lease to arrive, so it also survives a queue of twice the patience. */
    private static final int PATIENCES_PER_LEASE = 4;

    /** Renewals and a release follow an acquisition, and lengthen the queue without waiting for the window. */
    private static final int REQUESTS_PER_ACQUISITION = 4;

    /** {@link StorePace} permits about as much on a distant store, so a slowdown finds no more in flight. */
    private static final long MAX_PATIENCE_WITH_LEASE_NANOS = TimeUnit.MILLISECONDS.toNanos(2_500);

    private static final long MAX_PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long MAX_LENGTH_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Rounding the lengths bounds their number. */
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final TimeSource time;
    private final NavigableMap<Long, Long> lastUseByLength = new TreeMap<>();

    ShortLeases(TimeSource time) {
        this.time = time;
    }

    /** Notes the leases that the mutations grant. A fixed period has no holder. */
    public void onWrite(List<Mutation> mutations) {
        add(mutations, 1);
    }

    /** Notes the leases of an acquisition before it waits for the window. For a while, they count as shorter than they are. */
    public void onAcquisition(List<Mutation> mutations) {
        add(mutations, REQUESTS_PER_ACQUISITION);
    }

    private void add(List<Mutation> mutations, int divisor) {
        for (int i = 0; i < mutations.size(); i++) {
            if (mutations.get(i).lease() instanceof LeaseRule.Set lease && !lease.isFixed()) {
                add(TimeUnit.MILLISECONDS.toNanos(lease.ttlMillis()) / divisor);
            }
        }
    }

    private synchronized void add(long length) {
        if (length <= MAX_LENGTH_NANOS) {
            lastUseByLength.put(length - length % STEP_NANOS, time.nanos());
        }
    }

    /** A renewal does not name its length, so it counts for each lease that may still exist. */
    public synchronized void onRenewal() {
        lastUseByLength.replaceAll((length, usedAt) -> hasEnded(length, usedAt) ? usedAt : time.nanos());
    }

    synchronized long patienceNanos() {
        for (var shortest = lastUseByLength.firstEntry(); shortest != null; shortest = lastUseByLength.firstEntry()) {
            if (!hasEnded(shortest.getKey(), shortest.getValue())) {
                return Math.min(shortest.getKey() / PATIENCES_PER_LEASE, MAX_PATIENCE_WITH_LEASE_NANOS);
            }
            lastUseByLength.pollFirstEntry();
        }
        return MAX_PATIENCE_NANOS;
    }

    private boolean hasEnded(long length, long usedAt) {
        return time.nanos() - usedAt > length + STEP_NANOS;
    }
}
