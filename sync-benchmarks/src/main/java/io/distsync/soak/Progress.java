package io.distsync.soak;

import java.util.HashMap;
import java.util.Map;

/** Verifies that named sequences advance in order and without gaps. The latest step may repeat. Thread-safe. */
final class Progress {

    private final Violations violations;
    private final String what;
    private final boolean replays;
    private final Map<String, Long> reached = new HashMap<>();

    /**
     * Creates a verifier.
     *
     * @param replays whether earlier steps may repeat too
     */
    Progress(Violations violations, String what, boolean replays) {
        this.violations = violations;
        this.what = what;
        this.replays = replays;
    }

    /** Records a step. The first step of a sequence may have any number. */
    synchronized void reach(String sequence, long step) {
        long last = reached.getOrDefault(sequence, step);
        if (step > last + 1 || (step < last && !replays)) {
            violations.report(what + " " + sequence + " is at " + step + " after " + last);
        }
        reached.put(sequence, Math.max(last, step));
    }

    /** Returns the highest step of a sequence, or 0. */
    synchronized long highest(String sequence) {
        return reached.getOrDefault(sequence, 0L);
    }
}
