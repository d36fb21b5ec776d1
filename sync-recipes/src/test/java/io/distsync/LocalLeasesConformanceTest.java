package io.distsync;

import static io.distsync.testsupport.prerequisite.Prerequisite.CONNECTION;
import static io.distsync.testsupport.prerequisite.Prerequisite.FEED_DELAY;
import static io.distsync.testsupport.prerequisite.Prerequisite.LOSE_TOPIC;

import io.distsync.election.ElectionConformance;
import io.distsync.lock.LockConformance;
import io.distsync.registry.RegistryConformance;
import io.distsync.semaphore.SemaphoreConformance;
import io.distsync.testsupport.prerequisite.Lacks;
import org.junit.jupiter.api.Nested;

/** Runs the suites that wait for the renewal of leases on the local backend. Their waits overlap the other tests. */
@Lacks({CONNECTION, FEED_DELAY, LOSE_TOPIC})
class LocalLeasesConformanceTest {

    private static ServiceFixture fixture() {
        return ServiceFixture.of(new LocalBackendFixture());
    }

    @Nested
    class Locks extends LockConformance {
        @Override
        protected ServiceFixture createFixture() {
            return fixture();
        }
    }

    @Nested
    class Semaphores extends SemaphoreConformance {
        @Override
        protected ServiceFixture createFixture() {
            return fixture();
        }
    }

    @Nested
    class Elections extends ElectionConformance {
        @Override
        protected ServiceFixture createFixture() {
            return fixture();
        }
    }

    @Nested
    class Registry extends RegistryConformance {
        @Override
        protected ServiceFixture createFixture() {
            return fixture();
        }
    }
}
