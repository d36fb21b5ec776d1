package io.distsync.sample;

import io.distsync.error.NotAppliedException;
import java.util.List;

/** Thrown when a burst stops early. The cause is the failure of one increment, preferably one with an unknown outcome. */
final class BurstFailedException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final int applied;
    private final int unknown;
    private final int requested;

    BurstFailedException(int applied, int requested, List<RuntimeException> failures) {
        super(failures.stream()
                .filter(BurstFailedException::isUnknown)
                .findFirst()
                .orElse(failures.get(0)));
        this.applied = applied;
        this.unknown =
                (int) failures.stream().filter(BurstFailedException::isUnknown).count();
        this.requested = requested;
    }

    private static boolean isUnknown(RuntimeException failure) {
        return !(failure instanceof NotAppliedException || failure instanceof CounterOverflowException);
    }

    int applied() {
        return applied;
    }

    int requested() {
        return requested;
    }

    /** Returns the outcome of the whole burst, which can differ from that of its cause. */
    String outcome() {
        if (unknown > 0) {
            return "unknown";
        }
        return applied > 0 ? "partly-applied" : "not-applied";
    }

    @Override
    public String getMessage() {
        return applied + " of " + requested + " increments confirmed, " + (requested - applied - unknown)
                + " not applied, " + unknown + " unknown.";
    }
}
