package io.distsync.backend;

import io.distsync.NothingLeftBehind;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The JUnit Jupiter conformance suite for {@link SyncBackend}. To run it on a backend, extend this class and supply a
 * {@link BackendFixture}.
 *
 * <p>Each display name starts with a rule number from {@code docs/reference/guarantees.md}: S for state and compare-and-set, F for
 * the change feed, and B for the other guarantees of the SPI. {@code SyncServiceConformance} covers update functions,
 * handles, listeners and the pipeline.
 *
 * <p>After each case, the suite verifies that the log of every topic is an unbroken chain, that log and entries agree,
 * and that no thread or subscription has leaked. The suite skips cases that need an unsupported {@link Capability} and
 * lists them with the reason at the end. It does the same with the cases for {@link StoreAdmin} if the backend has none.
 */
@Tag("backend")
public abstract class SyncBackendConformance {

    @Order(1)
    @RegisterExtension
    static final NothingLeftBehind NOTHING_LEFT_BEHIND = new NothingLeftBehind();

    @Order(2)
    @RegisterExtension
    static final ConformanceLifecycle LIFECYCLE = new ConformanceLifecycle(NOTHING_LEFT_BEHIND);

    /** Returns the fixture for the next test case. */
    protected abstract BackendFixture fixture();

    @Nested
    @DisplayName("Compare-and-set")
    class CompareAndSet extends CompareAndSetCases {}

    @Nested
    @DisplayName("Commits")
    class Commits extends CommitCases {}

    @Nested
    @DisplayName("Parts of a commit")
    class Parts extends PartCases {}

    @Nested
    @DisplayName("Additions and sequential keys")
    class Additions extends AdditionCases {}

    @Nested
    @DisplayName("Fences")
    class Fences extends FenceCases {}

    @Nested
    @DisplayName("Turns")
    class TakingTurns extends TurnCases {}

    @Nested
    @DisplayName("Request memory")
    class RequestMemory extends RequestMemoryCases {}

    @Nested
    @DisplayName("Leases")
    class Leases extends LeaseCases {}

    @Nested
    @DisplayName("Reads")
    class Reads extends ReadCases {}

    @Nested
    @DisplayName("History and retention")
    class Log extends HistoryCases {}

    @Nested
    @DisplayName("Subscriptions")
    class Subscriptions extends SubscriptionCases {}

    @Nested
    @DisplayName("Delivery to listeners")
    class Deliveries extends DeliveryCases {}

    @Nested
    @DisplayName("Connections")
    class Connections extends ConnectionCases {}

    @Nested
    @DisplayName("The store's clock")
    class StoreClock extends ClockCases {}

    @Nested
    @DisplayName("Inventory")
    class Inventory extends InventoryCases {}

    @Nested
    @DisplayName("Purging topics")
    class Purges extends PurgeCases {}

    @Nested
    @DisplayName("Loading topics")
    class Loads extends LoadCases {}

    @Nested
    @DisplayName("Loaded topics and raised epochs")
    class LoadedTopics extends LoadedTopicCases {}

    @Nested
    @DisplayName("Damaged stores")
    class Damage extends DamageCases {}

    @Nested
    @DisplayName("Limits and closing")
    class LimitsAndClosing extends LimitCases {}

    @Nested
    @DisplayName("Concurrent histories")
    class Histories extends ConcurrentHistoryCases {}
}
