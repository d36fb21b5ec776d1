package io.distsync.admin;

import io.distsync.ServiceFixture;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** Verifies the inventory and the actions of locks, semaphores, elections, the registry and shards on every backend. */
@Tag("coordination-inventory")
public abstract class CoordinationInventoryConformance {

    /** Creates the fixture for one test. The store may contain topics of other tests. */
    protected abstract ServiceFixture createStore();

    @Nested
    class OfLocks extends LockInventoryCases {
        @Override
        protected ServiceFixture createFixture() {
            return createStore();
        }
    }

    @Nested
    class OfSemaphores extends SemaphoreInventoryCases {
        @Override
        protected ServiceFixture createFixture() {
            return createStore();
        }
    }

    @Nested
    class OfElections extends ElectionInventoryCases {
        @Override
        protected ServiceFixture createFixture() {
            return createStore();
        }
    }

    @Nested
    class OfInstances extends InstanceInventoryCases {
        @Override
        protected ServiceFixture createFixture() {
            return createStore();
        }
    }

    @Nested
    class OfShards extends ShardInventoryCases {
        @Override
        protected ServiceFixture createFixture() {
            return createStore();
        }
    }
}
