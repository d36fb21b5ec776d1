package io.distsync.benchmarks;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The server addresses for a measurement.
 *
 * @param redis {@code redis://host:port}
 * @param kafka {@code host:port}, or {@code null} without a broker
 * @param zooKeeper {@code host:port/namespace}, or {@code null} without ZooKeeper
 */
record Servers(
        String redis, @Nullable String kafka, @Nullable String zooKeeper) {

    /** Returns the Kafka address, which must be present. */
    String broker() {
        return Objects.requireNonNull(kafka, "Kafka is not available");
    }

    /** Returns the ZooKeeper address, which must be present. */
    String ensemble() {
        return Objects.requireNonNull(zooKeeper, "ZooKeeper is not available");
    }
}
