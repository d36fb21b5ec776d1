package io.distsync.sample;

import io.distsync.SyncTopic;
import java.util.Objects;

/**
 * The state that all nodes share. It contains only the stored data; {@link StateView} adds the node's name and feed
 * status.
 */
@SyncTopic("app_state")
record AppState(long counter, String note) {

    AppState() {
        this(0, "");
    }

    AppState {
        Objects.requireNonNull(note, "note");
    }

    /**
     * Returns a copy with a larger counter. The method is pure, because an update function may run more than once.
     *
     * @throws CounterOverflowException if the sum overflows a {@code long}
     */
    AppState plus(long by) {
        try {
            return new AppState(Math.addExact(counter, by), note);
        } catch (ArithmeticException e) {
            throw new CounterOverflowException(counter, by, e);
        }
    }
}
