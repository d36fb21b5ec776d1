package io.distsync.backend.raft;

import io.distsync.ServiceFixture;
import io.distsync.SyncServiceConformance;
import io.distsync.cache.CacheConformance;
import io.distsync.config.ConfigConformance;
import io.distsync.counter.CounterConformance;
import io.distsync.election.ElectionConformance;
import io.distsync.event.EventStoreConformance;
import io.distsync.lock.LockConformance;
import io.distsync.registry.RegistryConformance;
import io.distsync.semaphore.SemaphoreConformance;
import io.distsync.shard.ShardConformance;
import org.junit.jupiter.api.Nested;

/** The conformance suites of the service and of each recipe. A subclass supplies the cluster. */
abstract class RaftServiceSuites {

    abstract SharedCluster cluster();

    @Nested
    class Service extends SyncServiceConformance {
        @Override
        protected ServiceFixture createFixture() {
            return cluster().fixture();
        }
    }

    @Nested
    class Locks extends LockConformance {
        @Override
        protected ServiceFixture createFixture() {
            return cluster().fixture();
        }
    }

    @Nested
    class Semaphores extends SemaphoreConformance {
        @Override
        protected ServiceFixture createFixture() {
            return cluster().fixture();
        }
    }

    @Nested
    class Counters extends CounterConformance {
        @Override
        protected ServiceFixture createFixture() {
            return cluster().fixture();
        }
    }

    @Nested
    class Elections extends ElectionConformance {
        @Override
        protected ServiceFixture createFixture() {
            return cluster().fixture();
        }
    }

    @Nested
    class Registry extends RegistryConformance {
        @Override
        protected ServiceFixture createFixture() {
            return cluster().fixture();
        }
    }

    @Nested
    class Configuration extends ConfigConformance {
        @Override
        protected ServiceFixture createFixture() {
            return cluster().fixture();
        }
    }

    @Nested
    class Caches extends CacheConformance {
        @Override
        protected ServiceFixture createFixture() {
            return cluster().fixture();
        }
    }

    @Nested
    class Events extends EventStoreConformance {
        @Override
        protected ServiceFixture createFixture() {
            return cluster().fixture();
        }
    }

    @Nested
    class Shards extends ShardConformance {
        @Override
        protected ServiceFixture createStore() {
            return cluster().fixture();
        }
    }
}
