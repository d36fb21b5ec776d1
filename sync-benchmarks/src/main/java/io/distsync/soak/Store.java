package io.distsync.soak;

import io.distsync.backend.SyncBackend;
import io.distsync.testsupport.net.FaultProxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** The servers of one mode. They use only loopback. One thread at a time injects faults, and any thread may measure. */
interface Store extends AutoCloseable {

    /** The heartbeat of the backends that have one. */
    Duration HEARTBEAT = Duration.ofMillis(500);

    /** The pause between two searches for expired leases. */
    Duration SWEEP = Duration.ofMillis(250);

    /** Returns the products and their versions. */
    String description();

    /** Returns the proxy of each slot. A new node takes over the slot of the node that it replaces. */
    List<FaultProxy> proxies();

    /** Returns a backend that uses the slot's proxy. The earlier backend of that slot is closed. */
    SyncBackend connect(int slot);

    /** Returns connections through the slot's proxy, if the backend can join their transactions. */
    default @Nullable DataSource database(int slot) {
        return null;
    }

    /** Starts a proxy to the port for each node. */
    static List<FaultProxy> proxiesTo(int port) {
        return Stream.generate(() -> FaultProxy.to(port)).limit(Plan.NODES).toList();
    }

    /** Adds the faults and the planned operations of this mode. */
    void addTo(Disruptions disruptions);

    /** Brings the store into the same state before each idle sample, so that the samples are comparable. */
    default void prepareIdleSample(Disruptions disruptions) {}

    /** Measures the resources that the servers use. */
    Map<Resource, Long> measure();

    /** Returns whether the store has passed all commits on. */
    default boolean isDrained() {
        return true;
    }

    /** Describes what the closed nodes have left in the servers. */
    List<String> leaks();

    @Override
    void close();
}
