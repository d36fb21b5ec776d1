package io.distsync;

import io.distsync.testsupport.prerequisite.Prerequisites;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The conformance suite for the guarantees that {@link SyncService} gives on every backend. To run it on a backend,
 * extend this class and supply a {@link ServiceFixture}. The suite skips tests that need an unsupported capability and
 * reports the reason.
 *
 * <p>Each display name starts with a rule number from {@code docs/reference/guarantees.md}: S for state and compare-and-set, F for
 * the change feed, or API for the other guarantees in the Javadoc.
 */
@Timeout(60)
@Tag("service")
public abstract class SyncServiceConformance {

    @RegisterExtension
    static final NothingLeftBehind NOTHING_LEFT_BEHIND = new NothingLeftBehind();

    private Nodes nodes;

    /** Creates the fixture for one test. The store may contain topics of other tests. */
    protected abstract ServiceFixture createFixture() throws Exception;

    @BeforeEach
    void openStore(TestInfo test) throws Exception {
        ServiceFixture fixture = createFixture();
        nodes = new Nodes(fixture, NOTHING_LEFT_BEHIND::watch);
        Prerequisites.assumeMet(Prerequisites.neededBy(test), fixture::missing);
    }

    @AfterEach
    void closeStore() {
        nodes.close();
    }

    @Nested
    @DisplayName("State")
    class State extends StateConformance {
        @Override
        Nodes nodes() {
            return nodes;
        }
    }

    @Nested
    @DisplayName("Compare-and-set, leases and fences")
    class CompareAndSet extends CompareAndSetConformance {
        @Override
        Nodes nodes() {
            return nodes;
        }
    }

    @Nested
    @DisplayName("Removal of topics")
    class Removal extends TopicRemovalConformance {
        @Override
        Nodes nodes() {
            return nodes;
        }
    }

    @Nested
    @DisplayName("Validation")
    class Validation extends ValidationConformance {
        @Override
        Nodes nodes() {
            return nodes;
        }
    }

    @Nested
    @DisplayName("Writes of one node")
    class Pipeline extends PipelineConformance {
        @Override
        Nodes nodes() {
            return nodes;
        }
    }

    @Nested
    @DisplayName("Threads of update functions")
    class FunctionThreads extends FunctionThreadConformance {
        @Override
        Nodes nodes() {
            return nodes;
        }
    }

    @Nested
    @DisplayName("Slow update functions")
    class SlowFunctions extends SlowFunctionConformance {
        @Override
        Nodes nodes() {
            return nodes;
        }
    }

    @Nested
    @DisplayName("Updates of several keys")
    class UpdateAll extends UpdateAllConformance {
        @Override
        Nodes nodes() {
            return nodes;
        }
    }

    @Nested
    @DisplayName("Calls for many entries")
    class ManyEntries extends ManyEntriesConformance {
        @Override
        Nodes nodes() {
            return nodes;
        }
    }

    @Nested
    @DisplayName("Concurrent commits and additions")
    class SharedCommits extends SharedCommitConformance {
        @Override
        Nodes nodes() {
            return nodes;
        }
    }

    @Nested
    @DisplayName("Updates that return the previous value")
    class GetAndUpdate extends GetAndUpdateConformance {
        @Override
        Nodes nodes() {
            return nodes;
        }
    }

    @Nested
    @DisplayName("Queued operations")
    class Queueing extends QueueingConformance {
        @Override
        Nodes nodes() {
            return nodes;
        }
    }

    @Nested
    @DisplayName("Contending nodes")
    class Fairness extends FairnessConformance {
        @Override
        Nodes nodes() {
            return nodes;
        }
    }

    @Nested
    @DisplayName("Change feed")
    class Feed extends FeedConformance {
        @Override
        Nodes nodes() {
            return nodes;
        }
    }

    @Nested
    @DisplayName("Delivery to listeners and publishers")
    class Deliveries extends DeliveryConformance {
        @Override
        Nodes nodes() {
            return nodes;
        }
    }

    @Nested
    @DisplayName("Listener isolation and closing")
    class Listeners extends ListenerConformance {
        @Override
        Nodes nodes() {
            return nodes;
        }
    }

    @Nested
    @DisplayName("Listener buffers")
    class Overflow extends OverflowConformance {
        @Override
        Nodes nodes() {
            return nodes;
        }
    }

    @Nested
    @DisplayName("Handles")
    class Handles extends HandleConformance {
        @Override
        Nodes nodes() {
            return nodes;
        }
    }

    @Nested
    @DisplayName("Maps")
    class Maps extends MapConformance {
        @Override
        Nodes nodes() {
            return nodes;
        }
    }

    @Nested
    @DisplayName("Map replicas")
    class MapReplicas extends MapReplicaConformance {
        @Override
        Nodes nodes() {
            return nodes;
        }
    }

    @Nested
    @DisplayName("Map subscriptions")
    class MapFeeds extends MapFeedConformance {
        @Override
        Nodes nodes() {
            return nodes;
        }
    }

    @Nested
    @DisplayName("Large maps and bursts")
    class Bursts extends BurstConformance {
        @Override
        Nodes nodes() {
            return nodes;
        }
    }

    @Nested
    @DisplayName("Agreement of views")
    class Views extends ViewConformance {
        @Override
        Nodes nodes() {
            return nodes;
        }
    }

    @Nested
    @DisplayName("Previous values")
    class PreviousValues extends PreviousValueConformance {
        @Override
        Nodes nodes() {
            return nodes;
        }
    }

    @Nested
    @DisplayName("Gaps in the history")
    class Gaps extends GapConformance {
        @Override
        Nodes nodes() {
            return nodes;
        }
    }

    @Nested
    @DisplayName("Types")
    class Types extends TypeConformance {
        @Override
        Nodes nodes() {
            return nodes;
        }
    }

    @Nested
    @DisplayName("Mutable values")
    class Isolation extends IsolationConformance {
        @Override
        Nodes nodes() {
            return nodes;
        }
    }

    @Nested
    @DisplayName("Exact values")
    class ExactValues extends ExactValueConformance {
        @Override
        Nodes nodes() {
            return nodes;
        }
    }

    @Nested
    @DisplayName("ConcurrentMap and whole maps")
    class WholeMaps extends ConcurrentMapConformance {
        @Override
        Nodes nodes() {
            return nodes;
        }
    }

    @Nested
    @DisplayName("Updates beside a replica")
    class ReplicatedUpdates extends ReplicatedUpdateConformance {
        @Override
        Nodes nodes() {
            return nodes;
        }
    }

    @Nested
    @DisplayName("Updates that see absence")
    class Computing extends ComputeConformance {
        @Override
        Nodes nodes() {
            return nodes;
        }
    }

    @Nested
    @DisplayName("Single entries")
    class Entries extends EntryConformance {
        @Override
        Nodes nodes() {
            return nodes;
        }
    }

    @Nested
    @DisplayName("Tracing")
    class Tracing extends TracingConformance {
        @Override
        Nodes nodes() {
            return nodes;
        }
    }

    @Nested
    @DisplayName("Lifecycle")
    class Lifecycle extends LifecycleConformance {
        @Override
        Nodes nodes() {
            return nodes;
        }
    }
}
