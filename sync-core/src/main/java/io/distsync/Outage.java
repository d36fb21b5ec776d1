package io.distsync;

import io.distsync.backend.BackendInfo;
import io.distsync.log.Text;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/** Why the store does not answer calls about one topic, for the message of a call that ran out of time. */
final class Outage {

    /*
     * Threads. Any thread that gets an answer of the store, or none. Each call writes only if something has changed.
     */

    private volatile @Nullable Throwable lastFailure;

    /** The store has answered. */
    void end() {
        if (lastFailure != null) {
            lastFailure = null;
        }
    }

    /** An attempt got no answer, and is going to be repeated. */
    void recordFailure(Throwable failure) {
        lastFailure = failure;
    }

    /** Why the last attempt failed; {@code null} if it did not. */
    @Nullable
    Throwable lastFailure() {
        return lastFailure;
    }

    /** Which topic of which store gave no outcome in time, since when the store has been unreachable, and why. */
    String describe(Topic<?> topic, ServiceContext context) {
        BackendInfo store = context.backend().info();
        StringBuilder text = new StringBuilder("topic '" + topic.givenName() + "' in " + store.name()
                + ": no outcome within " + Text.of(context.settings().timeout()));
        Instant since = store.unreachableSince();
        if (since != null) {
            Duration length = Duration.between(since, context.time().instant()).truncatedTo(ChronoUnit.SECONDS);
            text.append("; the store has been unreachable since ").append(since);
            if (!length.isNegative()) {
                text.append(" (").append(Text.of(length)).append(')');
            }
        }
        Throwable failure = lastFailure;
        if (failure != null) {
            text.append(": ").append(Text.printable(String.valueOf(failure.getMessage())));
        }
        return text.toString();
    }
}
