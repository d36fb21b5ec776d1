package io.distsync.testkit;

import io.distsync.FirstReadConformance;
import io.distsync.HolderReadConformance;
import io.distsync.ServiceFixture;
import io.distsync.admin.AuditConformance;
import io.distsync.admin.CoordinationInventoryConformance;
import io.distsync.admin.TopicInventoryConformance;
import io.distsync.backend.BackendFixture;
import io.distsync.backup.BackupConformance;
import io.distsync.cache.CacheConformance;
import io.distsync.config.ConfigConformance;
import io.distsync.counter.CounterConformance;
import io.distsync.election.ElectionConformance;
import io.distsync.event.EventStoreConformance;
import io.distsync.job.JobConformance;
import io.distsync.lock.LockConformance;
import io.distsync.registry.RegistryConformance;
import io.distsync.semaphore.SemaphoreConformance;
import io.distsync.shard.ShardConformance;
import org.junit.jupiter.api.Nested;

/**
 * Runs all conformance suites on one backend: the suite of the SPI, the suite of the service and the suite of each
 * recipe. Extend this class and supply a {@link BackendFixture}:
 *
 * <pre>{@code
 * class AcmeConformanceTest extends SyncTestKit {
 *
 *     protected BackendFixture backendFixture() {
 *         return new AcmeFixture(server);
 *     }
 * }
 * }</pre>
 *
 * <p>The suites skip each case that needs a capability that the fixture lacks. Each suite has a JUnit tag, so {@code
 * mvn test -Dgroups=locks} runs only the suite of locks. The cases must run one at a time in each JVM, because each
 * case checks that no thread has leaked.
 */
public abstract class SyncTestKit extends CoreTestKit {

    /** The suite of the inventory of topics and nodes, with the tag {@code topic-inventory}. */
    @Nested
    public class TopicInventory extends TopicInventoryConformance {
        @Override
        protected ServiceFixture createFixture() {
            return serviceFixture();
        }
    }

    /** The suite of locks, with the tag {@code locks}. */
    @Nested
    public class Locks extends LockConformance {
        @Override
        protected ServiceFixture createFixture() {
            return serviceFixture();
        }
    }

    /** The suite of semaphores, with the tag {@code semaphores}. */
    @Nested
    public class Semaphores extends SemaphoreConformance {
        @Override
        protected ServiceFixture createFixture() {
            return serviceFixture();
        }
    }

    /** The suite of counters, with the tag {@code counters}. */
    @Nested
    public class Counters extends CounterConformance {
        @Override
        protected ServiceFixture createFixture() {
            return serviceFixture();
        }
    }

    /** The suite of elections, with the tag {@code elections}. */
    @Nested
    public class Elections extends ElectionConformance {
        @Override
        protected ServiceFixture createFixture() {
            return serviceFixture();
        }
    }

    /** The suite of the service registry, with the tag {@code registry}. */
    @Nested
    public class Registry extends RegistryConformance {
        @Override
        protected ServiceFixture createFixture() {
            return serviceFixture();
        }
    }

    /** The suite of shared configuration, with the tag {@code configuration}. */
    @Nested
    public class Configuration extends ConfigConformance {
        @Override
        protected ServiceFixture createFixture() {
            return serviceFixture();
        }
    }

    /** The suite of the first reads of the recipes' views, with the tag {@code first-reads}. */
    @Nested
    public class FirstReads extends FirstReadConformance {

        @Override
        protected ServiceFixture createFixture() {
            return serviceFixture();
        }
    }

    /** The suite of the reads under a lock or another grant, with the tag {@code holder-reads}. */
    @Nested
    public class HolderReads extends HolderReadConformance {

        @Override
        protected ServiceFixture createFixture() {
            return serviceFixture();
        }
    }

    /** The suite of caches, with the tag {@code caches}. */
    @Nested
    public class Caches extends CacheConformance {
        @Override
        protected ServiceFixture createFixture() {
            return serviceFixture();
        }
    }

    /** The suite of event stores, with the tag {@code events}. */
    @Nested
    public class Events extends EventStoreConformance {
        @Override
        protected ServiceFixture createFixture() {
            return serviceFixture();
        }
    }

    /** The suite of shards, with the tag {@code shards}. */
    @Nested
    public class Shards extends ShardConformance {
        @Override
        protected ServiceFixture createStore() {
            return serviceFixture();
        }
    }

    /** The suite of the inventory of locks, elections and their like, with the tag {@code coordination-inventory}. */
    @Nested
    public class CoordinationInventory extends CoordinationInventoryConformance {
        @Override
        protected ServiceFixture createStore() {
            return serviceFixture();
        }
    }

    /** The suite of the audit trail, with the tag {@code audit}. */
    @Nested
    public class Audit extends AuditConformance {

        @Override
        protected ServiceFixture createFixture() {
            return serviceFixture();
        }
    }

    /** The suite of jobs, with the tag {@code jobs}. */
    @Nested
    public class Jobs extends JobConformance {
        @Override
        protected ServiceFixture createStore() {
            return serviceFixture();
        }
    }

    /** The suite of backups and restores, with the tag {@code backup}. */
    @Nested
    public class Backups extends BackupConformance {

        @Override
        protected ServiceFixture createFixture() {
            return serviceFixture();
        }
    }
}
