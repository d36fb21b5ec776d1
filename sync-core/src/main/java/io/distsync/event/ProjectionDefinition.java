package io.distsync.event;

import io.distsync.log.Text;
import java.util.Objects;

/** The fixed parts of a projection. */
record ProjectionDefinition<E>(EventLog<E> events, String name, ReadModel<E> model, FailurePolicy policy) {

    ProjectionDefinition {
        Arguments.name("projection name", name);
        Objects.requireNonNull(model, "model");
        Objects.requireNonNull(policy, "policy");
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
