package io.distsync;

import io.distsync.backend.BackendFixture;
import io.distsync.backend.SyncBackend;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;

/**
 * Gives {@link SyncServiceConformance} a store that several nodes share, and injects faults into it. The suite creates
 * a fixture for each test and closes it afterwards.
 */
public interface ServiceFixture extends AutoCloseable {

    /** An optional ability of a backend or its fixture that some tests need. */
    enum Capability {
        /** The fixture can advance the clock of the store: {@link ServiceFixture#advance}. */
        STORE_TIME,
        /** The fixture can disconnect a node: {@link ServiceFixture#cut} and {@link ServiceFixture#heal}. */
        CONNECTION,
        /** The fixture can delay the delivery of committed changes: {@link ServiceFixture#holdFeeds}. */
        FEED_DELAY,
        /** The backend encodes payloads, so they have a size. */
        SERIALIZES
    }

    /**
     * Returns a fixture whose nodes are the clients of a backend fixture. Its capabilities follow from those of the
     * backend fixture, and it cannot delay feeds. Closing it closes the clients and the backend fixture.
     */
    static ServiceFixture of(BackendFixture store) {
        return new DerivedServiceFixture(store);
    }

    /** Returns a backend that connects another node to the store. The fixture closes the backend. */
    SyncBackend connect();

    /** Returns the unsupported capabilities, each with a reason. The suite skips the tests that need them. */
    Map<Capability, String> missing();

    /** Applies the service settings that this backend requires. */
    default SyncService.Builder configure(SyncService.Builder builder) {
        return builder;
    }

    /** Advances the clock of the store and lets the store process the resulting expiries. */
    default void advance(Duration time) {
        throw new UnsupportedOperationException("store time");
    }

    /** Disconnects a node. Its operations fail, and its feeds deliver nothing. */
    default void cut(SyncBackend node) {
        throw new UnsupportedOperationException("connection");
    }

    /** Reconnects a node. */
    default void heal(SyncBackend node) {
        throw new UnsupportedOperationException("connection");
    }

    /** Suspends delivery on the feeds of a node. Its operations continue to work. */
    default void holdFeeds(SyncBackend node) {
        throw new UnsupportedOperationException("feed delay");
    }

    /** Resumes delivery, starting with the changes that were held back. */
    default void releaseFeeds(SyncBackend node) {
        throw new UnsupportedOperationException("feed delay");
    }

    /** Deletes all data of a topic, like a restart without persistence. By default, skips the current test. */
    default void loseEverything(String topic) {
        Assumptions.abort("the fixture cannot delete a topic");
    }

    @Override
    void close();
}
