package io.distsync;

import io.distsync.backend.BackendInfo;
import io.distsync.log.Text;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/** Remembers why calls to one topic are failing, so a timeout can report the cause. */
final class Outage {

    /* Threads. Any thread may call any method. A reply writes the shared field only after a failure. */

    private volatile @Nullable Throwable lastFailure;

    /** Records that the store has replied. */
    void end() {
        if (lastFailure != null) {
            lastFailure = null;
        }
    }

    /** Records the failure of an attempt that will be retried. */
    void recordFailure(Throwable failure) {
        lastFailure = failure;
    }

    /** Returns the latest failure, or {@code null} if the store has replied since. */
    @Nullable
    Throwable lastFailure() {
        return lastFailure;
    }

    /** Returns a timeout message that names the topic, the store, the start of the outage and its cause. */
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
