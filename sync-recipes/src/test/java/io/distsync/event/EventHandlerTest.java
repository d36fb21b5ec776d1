package io.distsync.event;

import static io.distsync.event.Accounts.booked;
import static io.distsync.event.EventHandlerOptions.fromBeginning;
import static io.distsync.event.EventHandlerOptions.fromNow;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.distsync.SyncService;
import io.distsync.admin.Resource;
import io.distsync.admin.ResourceQuery;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.election.SyncElections;
import io.distsync.error.BackendUnavailableException;
import io.distsync.event.Accounts.Event;
import io.distsync.event.ProjectionStatus.State;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.time.TimeSource;
import io.distsync.version.Version;
import java.lang.reflect.Proxy;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests event handlers with a clock that jumps, and with a store that the test makes unavailable. */
@Timeout(60)
@SlowTest
class EventHandlerTest {

    private final AtomicLong jumpedMillis = new AtomicLong();
    private final List<Long> handled = new CopyOnWriteArrayList<>();
    private final LocalSyncBackend backend = LocalSyncBackend.create();
    private final SyncService service = SyncService.builder(withOutages())
            .timeout(Duration.ofSeconds(1))
            .time(new JumpingClock())
            .build();

    /** The elections have their own service, so a term outlasts the outages and the jumps. */
    private final SyncService electing = SyncService.using(backend);

    private final SyncElections elections = SyncElections.using(electing);
    private final EventStore<Event> store = EventStore.open(service, "accounts", Accounts.TYPES);
    private volatile boolean unavailable;

    private final class JumpingClock implements TimeSource {

        @Override
        public long nanos() {
            return TimeSource.system().nanos() + jumpedMillis.get() * 1_000_000;
        }

        @Override
        public long epochMillis() {
            return TimeSource.system().epochMillis() + jumpedMillis.get();
        }
    }

    private SyncBackend withOutages() {
        return (SyncBackend) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {SyncBackend.class},
                (proxy, method, arguments) ->
                        unavailable && method.getReturnType().isAssignableFrom(CompletableFuture.class)
                                ? CompletableFuture.failedFuture(
                                        new BackendUnavailableException("the test has stopped the store"))
                                : method.invoke(backend, arguments));
    }

    @AfterEach
    void close() {
        unavailable = false;
        store.close();
        elections.close();
        service.close();
        electing.close();
        backend.close();
    }

    private Version book(long... amounts) {
        return store.append("a", Expected.any(), booked(amounts)).position();
    }

    private EventHandler define(EventHandlerOptions options, Consumer<RecordedEvent<Event>> during) {
        return store.blockingHandler("mail", options, (event, token) -> {
            during.accept(event);
            handled.add(event.data().amount());
        });
    }

    @Test
    void handlerThatIsDefinedDuringAnOutageStartsAtItsDefinition() {
        book(1);
        jumpedMillis.addAndGet(1_000);
        unavailable = true;
        EventHandler handler = define(fromNow(), event -> {});
        unavailable = false;
        assertThat(HandlerCheckpoints.stored(service, "accounts", "mail")).isEqualTo(Version.ABSENT);
        book(2);
        jumpedMillis.addAndGet(-30_000); // An event from a node with a slow clock does not end the search.
        Version end = book(3);
        jumpedMillis.addAndGet(30_000);

        assertThat(handler.start(elections).whenProcessed(end)).succeedsWithin(BOUND);
        assertThat(handled).containsExactly(2L, 3L);
    }

    @Test
    void retryTimeIncludesTheAttempts() {
        Duration limit = Duration.ofSeconds(3);
        AtomicLong attempts = new AtomicLong();
        EventHandler handler =
                define(fromBeginning().withRetryTime(limit).withFailurePolicy(FailurePolicy.PARK), event -> {
                    if (event.number() == 2) {
                        attempts.incrementAndGet();
                        jumpedMillis.addAndGet(2_000);
                        throw new IllegalStateException("timed out");
                    }
                });
        assertThat(handler.start(elections).whenProcessed(book(1, 2))).succeedsWithin(BOUND);

        // The first message of the feed of commands can restart the attempts.
        assertThat(attempts).hasValueBetween(2, 4);
    }

    @Test
    void interruptDoesNotEndTheTermBeforeTheFuture() {
        CompletableFuture<Thread> called = new CompletableFuture<>();
        CompletableFuture<Void> effect = new CompletableFuture<>();
        Version position = book(1);
        store.asyncHandler("mail", fromBeginning(), (event, token) -> {
                    called.complete(Thread.currentThread());
                    return effect;
                })
                .start(elections);
        assertThat(called).succeedsWithin(BOUND);

        CompletableFuture<Void> stopped = store.processing().suspend();
        store.processing().interrupt();
        eventually().until(() -> !called.join().isInterrupted());

        assertThat(stopped).isNotDone();
        assertThat(effect.complete(null)).isTrue();
        assertThat(stopped).succeedsWithin(BOUND);
        assertThat(HandlerCheckpoints.stored(service, "accounts", "mail")).isEqualTo(position);
    }

    @Test
    void hungHandlerIsStalledUntilItMovesAndIdleTimeDoesNotCount() {
        CompletableFuture<Void> called = new CompletableFuture<>();
        CompletableFuture<Void> effect = new CompletableFuture<>();
        EventHandler handler = store.asyncHandler("mail", fromBeginning(), (event, token) -> {
            called.complete(null);
            return effect;
        });
        assertThat(handler.status().problem()).contains("not started");
        handler.start(elections);
        eventually().until(() -> handler.status().state() == ProjectionStatus.State.RUNNING);
        jumpedMillis.addAndGet(3_600_000);
        Version end = book(1);
        assertThat(called).succeedsWithin(BOUND);
        eventually().until(() -> !handler.timeWithoutProgress().isZero());

        jumpedMillis.addAndGet(30_000);

        assertThat(handler.timeWithoutProgress()).isBetween(Duration.ofSeconds(30), Duration.ofMinutes(5));
        assertThat(handler.status().state()).isEqualTo(ProjectionStatus.State.WAITING);
        Resource shown = EventStore.inventory(service, elections, List.of(store))
                .find("mail (event handler)@accounts", ResourceQuery.defaults())
                .orElseThrow();
        assertThat(shown.details()).containsEntry("state", "STALLED").containsKey("secondsWithoutProgress");
        assertThat(shown.problems()).singleElement().asString().contains("without progress");

        effect.complete(null);
        assertThat(handler.whenProcessed(end)).succeedsWithin(BOUND);
        assertThat(handler.timeWithoutProgress()).isZero();
        assertThat(handler.status().problem()).isNull();
    }

    @Test
    void slowHandlerStoresItsCheckpointAfterEachEvent() {
        Version end = book(1, 2, 3);
        List<Version> stored = new CopyOnWriteArrayList<>();

        EventHandler handler = define(fromBeginning(), event -> {
            stored.add(HandlerCheckpoints.stored(service, "accounts", "mail"));
            jumpedMillis.addAndGet(100);
        });

        assertThat(handler.start(elections).whenProcessed(end)).succeedsWithin(BOUND);
        List<RecordedEvent<Event>> events = store.readAll(Version.ABSENT, 2);
        assertThat(stored)
                .containsExactly(
                        Version.ABSENT, events.get(0).position(), events.get(1).position());
    }

    @Test
    void slowHandlerDoesNotReceiveAnEventThatWasErasedAfterItsPageWasRead() {
        Version end = book(1, 2, 3);

        EventHandler handler = define(fromBeginning(), event -> {
            if (event.number() == 1) {
                store.erase("a", 2);
                jumpedMillis.addAndGet(5_000);
            }
        });

        assertThat(handler.start(elections).whenProcessed(end)).succeedsWithin(BOUND);
        assertThat(handled).containsExactly(1L, 3L);
    }

    @Test
    void failedWriteOfTheCheckpointRepeatsNothingInTheSameTerm() {
        Version end = book(1, 2);
        EventHandler handler = define(fromBeginning(), event -> unavailable = event.number() == 1);

        handler.start(elections);

        eventually().until(() -> handler.status().state() == State.RETRYING);
        assertThat(handled).containsExactly(1L);
        unavailable = false;
        assertThat(handler.whenProcessed(end)).succeedsWithin(BOUND);
        assertThat(handled).containsExactly(1L, 2L);
    }

    @Test
    void outageOfTheReceiverCountsAsFailure() {
        Version end = book(1, 2, 3);
        EventHandler handler =
                define(fromBeginning().withRetryTime(Duration.ZERO).withFailurePolicy(FailurePolicy.PARK), event -> {
                    if (event.number() == 1) {
                        throw new IllegalStateException(new SQLTransientConnectionException("the receiver is down"));
                    }
                    if (event.number() == 2) {
                        throw new BackendUnavailableException("the store of the receiver is down");
                    }
                });

        assertThat(handler.start(elections).whenProcessed(end)).succeedsWithin(BOUND);
        assertThat(handler.status().active().parked()).hasSize(2);
        assertThat(handled).containsExactly(3L);
    }

    @Test
    void outageOfTheEventStoreSkipsNoEvent() {
        Version end = book(1);
        AtomicBoolean first = new AtomicBoolean(true);
        EventHandler handler =
                define(fromBeginning().withRetryTime(Duration.ZERO).withFailurePolicy(FailurePolicy.SKIP), event -> {
                    if (first.getAndSet(false)) {
                        unavailable = true;
                    }
                    store.version("a");
                });

        handler.start(elections);

        eventually().until(() -> handler.status().state() == State.RETRYING);
        unavailable = false;
        assertThat(handler.whenProcessed(end)).succeedsWithin(BOUND);
        assertThat(handled).containsExactly(1L);
    }

    @Test
    void acceptedLossReturnsToTheStartOfTheClusterAndNoFurther() {
        book(1);
        define(fromNow(), event -> {}).close();
        Version lost = EventTestBase.inOtherHistory(book(2));
        changeRecord(record ->
                record.with(record.report().with(record.report().active().at(lost))));

        assertThat(handledAfterAcceptedLoss()).containsExactly(2L, 3L);
    }

    @Test
    void acceptedLossMissesNoEventThatReusesTheRevisionOfALostStart() {
        book(1);
        long startMillis = TimeSource.system().epochMillis();
        jumpedMillis.addAndGet(1_000);
        Version lost = EventTestBase.inOtherHistory(book(2));
        define(fromNow(), event -> {}).close();
        changeRecord(record -> record.startingAt(lost, startMillis));

        assertThat(handledAfterAcceptedLoss()).containsExactly(2L, 3L);
    }

    private void changeRecord(UnaryOperator<ProjectionRecord> change) {
        ProjectionRegistry.records(service, "accounts").update(ProjectionDefinition.handlerKey("mail"), change);
    }

    private List<Long> handledAfterAcceptedLoss() {
        EventHandler handler = define(fromNow(), event -> {}).start(elections);
        eventually().until(() -> handler.status().state() == State.FAILED);
        handler.resumeAcceptingLoss();
        assertThat(handler.whenProcessed(book(3))).succeedsWithin(BOUND);
        return handled;
    }

    @Test
    void invalidOptionsNameTheirLimit() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ProjectionOptions.defaults().withVersion(0))
                .withMessage("version must be from 1 to 10000, but is 0");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> fromNow().withRetryTime(Duration.ofDays(2)))
                .withMessageContaining("between 0 and 1 day");
        assertThatIllegalArgumentException().isThrownBy(EventFilter::only).withMessageContaining("at least 1");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> store.blockingHandler("", fromNow(), (event, token) -> {}))
                .withMessageContaining("handler name");
    }

    @Test
    void checkpointOfHigherVersionSurvivesItsText() {
        for (Version position : List.of(Version.ABSENT, new Version(Long.MAX_VALUE, 64, Long.MIN_VALUE))) {
            Checkpoint checkpoint = new Checkpoint(position, 7, ProjectionOptions.MAX_VERSION);

            assertThat(Checkpoint.parse(checkpoint.text())).isEqualTo(checkpoint);
        }
    }
}
