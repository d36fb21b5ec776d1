package io.distsync.testsupport.wait;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * The wait of a test for something that must happen.
 *
 * <p>Put all assertions about a state inside one wait. An assertion belongs after the wait only if a guarantee orders
 * it after the awaited event.
 */
public final class Waits {

    /**
     * The limit of every wait, also for a future or a latch. It is generous, because only a failing test waits this
     * long. It exceeds the default leases, so a test that must tell an event from an expiry needs a longer lease or a
     * limit of its own.
     */
    public static final Duration BOUND = Duration.ofSeconds(60);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    private Waits() {}

    /** Returns a wait that polls its condition on another thread, for at most {@link #BOUND}. */
    public static ConditionFactory eventually() {
        return Awaitility.await().atMost(BOUND).pollInterval(POLL_INTERVAL);
    }

    /** Returns a wait like {@link #eventually()} whose failure names the expected event. */
    public static ConditionFactory eventually(String expectation) {
        return eventually().alias(expectation);
    }
}
