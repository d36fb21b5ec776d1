package io.distsync.testkit;

import io.distsync.ServiceFixture;
import io.distsync.SyncServiceConformance;
import io.distsync.backend.BackendFixture;
import io.distsync.backend.SyncBackendConformance;
import org.junit.jupiter.api.Nested;

/** Runs the suites that need no recipe: that of the SPI and that of the service. {@code SyncTestKit} adds the others. */
public abstract class CoreTestKit {

    /** Creates the fixture for one test case. The suite closes it. The store may contain topics of other cases. */
    protected abstract BackendFixture backendFixture();

    /**
     * Creates the fixture for one test case of the service or of a recipe. By default, each node is a client of {@link
     * #backendFixture()}. Override this method to delay feeds, to configure the services, or to return a {@code
     * CacheFixture} for a backend with a shared cache level.
     */
    protected ServiceFixture serviceFixture() {
        return ServiceFixture.of(backendFixture());
    }

    /** The suite of the backend SPI, with the tag {@code backend}. */
    @Nested
    public class Backend extends SyncBackendConformance {
        @Override
        protected BackendFixture fixture() {
            return backendFixture();
        }
    }

    /** The suite of the service, with the tag {@code service}. */
    @Nested
    public class Service extends SyncServiceConformance {
        @Override
        protected ServiceFixture createFixture() {
            return serviceFixture();
        }
    }
}
