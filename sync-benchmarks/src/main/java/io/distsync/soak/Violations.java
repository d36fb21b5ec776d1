package io.distsync.soak;

import java.util.ArrayList;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Collects the violations of a run. The first violation ends the run; later violations may be its consequences. */
final class Violations {

    /* Threads. Any thread may report a violation. The monitor guards the list. */

    private static final int MAX_REASONS = 20;

    private final List<String> reasons = new ArrayList<>();

    synchronized void report(String reason) {
        if (reasons.size() < MAX_REASONS) {
            reasons.add(reason);
            LoggerFactory.getLogger(Violations.class).warn("Violation: {}", reason);
        }
        notifyAll();
    }

    /** Reports an unexpected exception. */
    void report(String where, Throwable thrown) {
        StringBuilder text = new StringBuilder(where).append(": ").append(thrown);
        for (Throwable each = thrown; each != null; each = each.getCause()) {
            if (each != thrown) {
                text.append("; caused by ").append(each);
            }
            for (int i = 0; i < Math.min(6, each.getStackTrace().length); i++) {
                text.append("\n    at ").append(each.getStackTrace()[i]);
            }
        }
        report(text.toString());
    }

    synchronized boolean hasAny() {
        return !reasons.isEmpty();
    }

    synchronized List<String> reasons() {
        return List.copyOf(reasons);
    }

    /** Waits for a violation and returns {@code false} on timeout. */
    synchronized boolean await(long millis) throws InterruptedException {
        long end = System.nanoTime() + millis * 1_000_000;
        while (reasons.isEmpty()) {
            long left = (end - System.nanoTime()) / 1_000_000;
            if (left <= 0) {
                return false;
            }
            wait(left);
        }
        return true;
    }
}
