package io.distsync.event;

import java.util.Objects;
import java.util.function.Predicate;

/** The stable name of a kind of aggregate, and the streams that belong to it. */
record AggregateType(String name, Predicate<String> streams) {

    AggregateType {
        ArgumentChecks.name("aggregate type", name);
        Objects.requireNonNull(streams, "streams");
    }
}
