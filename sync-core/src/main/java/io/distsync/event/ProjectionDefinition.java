package io.distsync.event;

import io.distsync.internal.message.Text;
import java.time.Duration;
import java.util.Objects;

/** The fixed parts of a projection. */
record ProjectionDefinition<E>(
        EventLog<E> events, String name, ReadModel<E> model, FailurePolicy policy, Duration retryTime) {

    private static final Duration MAX_RETRY_TIME = Duration.ofDays(1);

    ProjectionDefinition {
        ArgumentChecks.name("projection name", name);
        Objects.requireNonNull(model, "model");
        Objects.requireNonNull(policy, "policy");
        if (Objects.requireNonNull(retryTime, "retryTime").isNegative() || retryTime.compareTo(MAX_RETRY_TIME) > 0) {
            throw new IllegalArgumentException("retryTime must be between 0 and 1 day, but is " + Text.of(retryTime));
        }
    }

    /** Returns the definition whose read model uses the transactions of the container, if there is one. */
    ProjectionDefinition<E> inContainer() {
        return new ProjectionDefinition<>(events, name, events.work().withTransactions(model), policy, retryTime);
    }

    /** Escapes the separator in the first name, so different projections never share an election. */
    String election() {
        return "projection:" + events.name().replace("%", "%25").replace("/", "%2F") + "/" + name;
    }

    @Override
    public String toString() {
        return "'" + Text.quote(name) + "' of event store '" + Text.quote(events.name()) + "'";
    }
}
