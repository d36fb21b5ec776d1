package io.distsync.event;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.distsync.LocalFixture;
import io.distsync.ServiceFixture;
import io.distsync.event.Accounts.Event;
import io.distsync.event.ProjectionStatus.FailedEvent;
import io.distsync.event.ProjectionStatus.State;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.time.VirtualTime;
import io.distsync.version.Version;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the back-off of projections. No delay ends unless the test advances the time. */
@SlowTest
class ProjectionRetryTest extends ProjectionTestBase {

    private final VirtualTime time = new VirtualTime();
    private final long startNanos = System.nanoTime();
    private final AtomicInteger failures = new AtomicInteger();
    private volatile RuntimeException failure = new ArithmeticException("poison");

    @Override
    protected ServiceFixture createFixture() {
        return new LocalFixture();
    }

    @ParameterizedTest
    @EnumSource
    void briefFailureSkipsNothing(Kind kind) {
        Node node = new Node();
        Running running = settle(node, startBackingOff(node, kind, FailurePolicy.SKIP));
        Version end = node.book("a", 1, POISON, POISON, 2);

        assertThat(running.when(State.RETRYING).problem()).contains("event 2 of stream 'a'", "ArithmeticException");
        repaired = true;
        time.advance(Duration.ofMillis(100));

        assertThat(running.sumAt(end)).isEqualTo(2 * POISON + 3);
        assertThat(running.when(State.RUNNING).active())
                .extracting(ProjectionStatus.Generation::skipped, ProjectionStatus.Generation::failed)
                .containsExactly(0L, null);
    }

    @ParameterizedTest
    @EnumSource
    void policyAppliesAfterThirtySeconds(FailurePolicy policy) {
        Node node = new Node();
        Running running = settle(node, startBackingOff(node, Kind.MAP, policy));
        Version end = node.book("a", POISON);

        advanceUntil(
                running,
                status -> status.state() == State.FAILED
                        || status.active().checkpoint().equals(end));

        assertRetriedFor(Duration.ofSeconds(30));
        assertThat(failures.get()).isBetween(4, 20);
    }

    @Test
    void retryTimeIsConfigurable() {
        Node node = new Node();
        Model model = model(node, Kind.MEMORY, this::amount);
        EventStore<Event> store = open(node);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> store.projection("sum", model.contents(), FailurePolicy.STOP, Duration.ofDays(2)))
                .withMessageContaining("between 0 and 1 day");
        Projection projection = store.projection("sum", model.contents(), FailurePolicy.STOP, Duration.ofSeconds(2));
        Running running = settle(node, new Running(projection.start(node.elections), model));
        node.book("a", POISON);

        advanceUntil(running, status -> status.state() == State.FAILED);

        assertRetriedFor(Duration.ofSeconds(2));
    }

    @Test
    void retryTimeOfZeroMakesThreeAttempts() {
        Node node = new Node();
        Running running = settle(node, start(node, Kind.MEMORY, FailurePolicy.STOP, this::amount));

        node.book("a", POISON);
        running.when(State.FAILED);

        assertThat(failures).hasValue(3);
    }

    @Test
    void transientFailureRestartsTheRetryTime() {
        Attempts exhausted = Attempts.NONE
                .afterFailure(Duration.ZERO, Duration.ZERO)
                .afterFailure(Duration.ZERO, Duration.ZERO)
                .afterFailure(Duration.ZERO, Duration.ZERO);

        assertThat(exhausted.isExhausted(Duration.ZERO)).isTrue();
        assertThat(exhausted
                        .afterTransientFailure()
                        .afterFailure(Duration.ZERO, Duration.ZERO)
                        .isExhausted(Duration.ZERO))
                .isFalse();
    }

    @Test
    void backOffEndsWhenTheOwnerCloses() {
        Node node = new Node();
        Version end = node.book("a", POISON);
        Running owner = startBackingOff(node, Kind.MAP, FailurePolicy.SKIP);
        owner.when(State.RETRYING);
        Running successor = start(new Node(), Kind.MAP, FailurePolicy.SKIP, Event::amount);

        owner.projection().close();

        assertThat(successor.sumAt(end)).isEqualTo(POISON);
    }

    @Test
    void backOffEndsWithTheTerm() {
        Node node = new Node();
        Version end = node.book("a", POISON);
        Running running = startBackingOff(node, Kind.MAP, FailurePolicy.SKIP);
        running.when(State.RETRYING);
        repaired = true;

        nodes.advance(LEASE.multipliedBy(2));

        assertThat(running.sumAt(end)).isEqualTo(POISON);
    }

    @Test
    void backOffEndsOnStopAndResume() {
        Node node = new Node();
        Version end = node.book("a", POISON);
        Running running = startBackingOff(node, Kind.MAP, FailurePolicy.SKIP);
        running.when(State.RETRYING);

        running.projection().stop();
        running.when(status -> status.state() == State.STOPPED && status.problem() == null);
        repaired = true;
        running.projection().resume();

        assertThat(running.sumAt(end)).isEqualTo(POISON);
    }

    @Test
    void retryAppliesTheRedactedEvent() {
        Node node = new Node();
        Running running = settle(node, startBackingOff(node, Kind.MAP, FailurePolicy.STOP));
        Version end = node.book("a", POISON, 2);
        running.when(State.RETRYING);

        node.store.redact("a", 1, Accounts.booked(4).get(0), Map.of());
        node.store.erase("a", 2);
        time.advanceToNextTask();

        assertThat(running.sumAt(end)).isEqualTo(4);
    }

    @Test
    void activeGenerationStaysCurrentWhileRebuildBacksOff() {
        Node node = new Node();
        repaired = true;
        Running running = startBackingOff(node, Kind.MAP, FailurePolicy.SKIP);
        running.sumAt(node.book("a", 1, POISON));
        repaired = false;

        running.projection().rebuild();

        assertThat(running.when(State.RETRYING).problem()).contains("generation 2");
        assertThat(running.sumAt(node.book("a", 2))).isEqualTo(POISON + 3);
        assertThat(running.projection().status().active().number()).isEqualTo(1);
    }

    @Test
    void eventThatAlwaysTimesOutIsIsolatedAndSkippedOnlyByAnOperator() {
        Node node = new Node();
        failure = new IllegalStateException(new SQLException("statement timeout", "57014"));
        Version end = node.book("a", 1, 2, POISON, 4, 8);
        Running running = startBackingOff(node, Kind.SQL, FailurePolicy.SKIP);
        advanceUntil(running, status -> time.nanos() > Duration.ofMinutes(2).toNanos());
        Running remote = startBackingOff(new Node(), Kind.SQL, FailurePolicy.SKIP);

        assertThat(remote.when(State.RETRYING).active().failed())
                .extracting(FailedEvent::number)
                .isEqualTo(3L);
        assertThat(running.sum()).isEqualTo(3);
        remote.projection().skip();

        assertThat(running.sumAt(end)).isEqualTo(15);
        assertThat(running.when(State.RUNNING).active().skipped()).isEqualTo(1);
    }

    @Test
    void parkedEventThatTimesOutStaysParked() {
        Node node = new Node();
        Running running = start(node, Kind.SQL, FailurePolicy.PARK, this::amount);
        running.sumAt(node.book("a", POISON));
        failure = new IllegalStateException(new SQLException("statement timeout", "57014"));

        running.projection().retryParked();
        eventually().until(() -> failures.get() > 3);

        assertThat(running.sumAt(node.book("a", 2))).isEqualTo(2);
        assertThat(running.when(State.RUNNING).active().parked()).hasSize(1);
    }

    @Test
    void outageBlamesNoEvent() {
        Node node = new Node();
        Version end = node.book("a", POISON);
        Running running = startBackingOff(node, Kind.SQL, FailurePolicy.SKIP);
        running.when(State.RETRYING);

        database.execute("ALTER TABLE sync_read_model RENAME TO unavailable");
        advanceUntil(running, status -> time.nanos() > Duration.ofMinutes(2).toNanos());

        assertThat(running.projection().status().state()).isEqualTo(State.RETRYING);
        assertThatIllegalStateException().isThrownBy(running.projection()::skip);
        repaired = true;
        database.execute("ALTER TABLE unavailable RENAME TO sync_read_model");
        running.projection().resume();
        assertThat(running.sumAt(end)).isEqualTo(POISON);
    }

    @Test
    void failingCleanUpIsReportedAndRetriedWhileEventsAreApplied() {
        Node node = new Node();
        Running running = startBackingOff(node, Kind.SQL, FailurePolicy.STOP);
        running.sumAt(node.book("a", 1));
        database.beforeDeletion = () -> {
            throw new UnsupportedOperationException("foreign key");
        };

        running.projection().rebuild();

        ProjectionStatus retrying = running.when(State.RETRYING);
        assertThat(running.sumAt(node.book("a", 2))).isEqualTo(3);
        assertThat(retrying.problem()).contains("generations before 2", "UnsupportedOperationException");
        database.beforeDeletion = () -> {};
        advanceUntil(running, status -> status.problem() == null);
        assertThat(database.execute("SELECT COUNT(*) FROM booking")).isEqualTo(2);
    }

    @Test
    void slowCleanUpDelaysNoEventButDelaysTheStop() {
        Node node = new Node();
        Running running = start(node, Kind.SQL, FailurePolicy.STOP);
        running.sumAt(node.book("a", 1));
        Pause deleting = new Pause();
        database.beforeDeletion = deleting::pass;

        running.projection().rebuild();
        deleting.awaitReached();

        assertThat(running.sumAt(node.book("a", 2))).isEqualTo(3);
        var deletedAtStop = node.store
                .processing()
                .suspend()
                .thenApply(stopped -> database.execute("SELECT COUNT(*) FROM booking WHERE generation = 1") == 0);
        deleting.release();
        assertThat(deletedAtStop).succeedsWithin(BOUND).isEqualTo(true);
    }

    /** The delays pass in virtual time, and the attempts in real time. */
    private void assertRetriedFor(Duration retryTime) {
        assertThat(Duration.ofNanos(time.nanos()))
                .isBetween(retryTime.minusNanos(System.nanoTime() - startNanos), retryTime);
    }

    private long amount(Event event) {
        if (event.amount() == POISON && !repaired) {
            failures.incrementAndGet();
            throw failure;
        }
        return event.amount();
    }

    private EventStore<Event> open(Node node) {
        return node.open(Accounts.TYPES, builder -> builder.scheduler(time));
    }

    private Running startBackingOff(Node node, Kind kind, FailurePolicy policy) {
        Model model = model(node, kind, this::amount);
        return new Running(
                open(node).projection("sum", model.contents(), policy).start(node.elections), model);
    }

    /** Waits until the projector has seen the feed of its commands, whose first message restarts the attempts. */
    private static Running settle(Node node, Running running) {
        running.projection().stop();
        running.when(State.STOPPED);
        running.projection().resume();
        running.when(State.RUNNING);
        running.sumAt(node.book("settled", 0));
        return running;
    }

    private void advanceUntil(Running running, Predicate<ProjectionStatus> condition) {
        running.when(status -> {
            time.advanceToNextTask();
            return condition.test(status);
        });
    }
}
