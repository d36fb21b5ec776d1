package io.distsync.soak;

import io.distsync.MapChange;
import io.distsync.backend.Change.Cause;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A listener that verifies that no entry expires early, and that each expiry arrives. The value of an entry is the
 * {@link System#nanoTime()} until which it must live. Only a reset excuses a missing expiry.
 */
final class ExpiryVerifier extends MapCopy<Long> {

    /* Threads. The workers of all nodes announce their entries. The monitor guards the mutable fields. */

    /** The stores round to milliseconds, and their wall clocks can drift from this clock. */
    private static final Duration CLOCK_ERROR = Duration.ofMillis(10);

    private final EventCounts observations;

    /** The first deadline of each entry whose expiry must still arrive. */
    private final Map<String, Long> expected = new HashMap<>();

    private boolean loaded;
    private int resets;

    ExpiryVerifier(RunContext context, String node) {
        super(context, node, "the expiring entries");
        observations = context.observations();
    }

    /** Announces entries before their write. During a load, an entry can come and go unseen. */
    synchronized void expect(List<String> keys, long deadlineNanos) {
        if (loaded) {
            keys.forEach(key -> expected.put(key, deadlineNanos));
        }
    }

    /** Withdraws the entries of a write that was not acknowledged. */
    synchronized void withdraw(List<String> keys) {
        keys.forEach(expected::remove);
    }

    @Override
    public synchronized void onChange(MapChange<Long> change, @Nullable Long previous) {
        super.onChange(change, previous);
        loaded = true;
        if (!change.versioned().present()) {
            checkTime(change.key(), previous);
            checkCause(change);
        }
    }

    private void checkTime(String key, @Nullable Long deadlineNanos) {
        Duration left = Duration.ofNanos(deadlineNanos == null ? 0 : deadlineNanos - System.nanoTime());
        if (left.compareTo(CLOCK_ERROR) > 0) {
            report(key + " expired " + left.toMillis() + " ms early");
        }
    }

    private void checkCause(MapChange<Long> removal) {
        boolean awaited = expected.remove(removal.key()) != null;
        if (removal.cause() == Cause.EXPIRED) {
            observations.add(awaited ? Coverage.EXPIRIES : "other expiries");
        } else if (removal.removalInferred() && !awaited) {
            observations.add("expiries that were inferred after a reset");
        } else {
            report("the expiry of " + removal.key() + " arrived as " + removal.cause());
        }
    }

    @Override
    public synchronized void onReset(Version from, Version to) {
        super.onReset(from, to);
        expected.clear();
        loaded = false;
        resets++;
    }

    synchronized void checkOverdue() {
        expected.entrySet().stream()
                .filter(entry -> System.nanoTime() - entry.getValue() > RunContext.TIMEOUT.toNanos())
                .findAny()
                .ifPresent(entry -> report("the expiry of " + entry.getKey() + " has not arrived"));
    }

    synchronized boolean hasReceivedAll() {
        return expected.isEmpty() && entries().isEmpty();
    }

    synchronized int resets() {
        return resets;
    }
}
