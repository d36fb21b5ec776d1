package io.distsync;

import static io.distsync.event.Accounts.booked;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.RequestId;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.Turns;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.config.ConfigChange;
import io.distsync.config.ConfigResult;
import io.distsync.config.SyncConfig;
import io.distsync.counter.SyncCounters;
import io.distsync.event.Accounts;
import io.distsync.event.Accounts.Event;
import io.distsync.event.Aggregates;
import io.distsync.event.Decider;
import io.distsync.event.EventStore;
import io.distsync.event.Expected;
import io.distsync.internal.backend.SimulatedConnection;
import io.distsync.internal.recipe.RetryTurn;
import io.distsync.job.JobSchedule;
import io.distsync.job.SyncJobs;
import io.distsync.semaphore.SyncSemaphores;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the recipes that have their own retry loops on a distant node, beside a nearby node that never pauses. */
@SlowTest
public class RecipeFairnessTest {

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);
    private static final Decider<Long, Long, Event> BALANCE = Accounts.BALANCE.withSnapshots(Long.class, "1", 10);

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final AtomicInteger quietCommits = new AtomicInteger();
    private SyncBackend near;
    private SyncBackend far;
    private SyncService busy;
    private SyncService quiet;
    private EventStore<Event> busyEvents;
    private EventStore<Event> quietEvents;

    protected SyncBackend connect(Duration roundTrip) {
        return new SimulatedConnection(store, roundTrip);
    }

    @BeforeEach
    void open() {
        near = connect(Duration.ofNanos(200_000));
        far = new ForwardingSyncBackend(connect(Duration.ofMillis(40))) {
            @Override
            public CompletionStage<CommitResult> commit(Commit commit) {
                quietCommits.incrementAndGet();
                return super.commit(commit);
            }
        };
        busy = SyncService.builder(near).timeout(CALL_TIMEOUT).build();
        quiet = SyncService.builder(far).timeout(CALL_TIMEOUT).build();
        busyEvents = EventStore.open(busy, "accounts", Accounts.TYPES);
        quietEvents = EventStore.open(quiet, "accounts", Accounts.TYPES);
    }

    @AfterEach
    void close() {
        List.of(busyEvents, quietEvents).forEach(EventStore::close);
        List.of(busy, quiet).forEach(SyncService::close);
        List.of(near, far, store).forEach(SyncBackend::close);
    }

    @ParameterizedTest(name = "beside appends to {0}")
    @CsvSource({"b, 1", "a, 20", "a b c d e f, 30"})
    void append(String streams, int maxCommits) {
        assertSucceedsBeside(
                () -> Stream.of(streams.split(" "))
                        .map(stream -> busyEvents.appendAsync(stream, Expected.any(), booked(1)))
                        .toList()
                        .forEach(CompletableFuture::join),
                () -> quietEvents.append("a", Expected.any(), booked(1)),
                maxCommits);
    }

    @Test
    void command() {
        Aggregates<Long, Long, Event> accounts = busyEvents.aggregates(BALANCE);
        assertSucceedsBeside(
                () -> accounts.handle("a", 1L),
                () -> quietEvents.aggregates(BALANCE).handle("a", 1L),
                20);
    }

    @Test
    void deletion() {
        Aggregates<Long, Long, Event> accounts = busyEvents.aggregates(BALANCE);
        assertSucceedsBeside(() -> accounts.handle("a", 1L), () -> quietEvents.deleteStream("a", Expected.any()), 30);
    }

    @Test
    void editOfAnotherProfile() {
        try (SyncConfig often = SyncConfig.builder(busy, "shop").build();
                SyncConfig rarely = SyncConfig.builder(quiet, "shop").build()) {
            AtomicLong version = new AtomicLong();
            assertSucceedsBeside(
                    () -> often.write(ConfigChange.of("default", version.getAndIncrement())
                            .set("a", version.toString())),
                    () -> assertThat(rarely.write(ConfigChange.of("eu", 0).set("b", "1")))
                            .isInstanceOf(ConfigResult.Applied.class),
                    8);
        }
    }

    @Test
    void jobCommand() {
        try (SyncJobs often = SyncJobs.using(busy);
                SyncJobs rarely = SyncJobs.using(quiet)) {
            often.schedule("report", JobSchedule.fixedRate(Duration.ofDays(1)), run -> {});
            assertSucceedsBeside(() -> often.resume("report"), () -> rarely.pause("report"), 8);
        }
    }

    @Test
    void increment() {
        try (SyncCounters often = SyncCounters.using(busy);
                SyncCounters rarely = SyncCounters.using(quiet)) {
            assertSucceedsBeside(often.counter("orders")::increment, rarely.counter("orders")::increment, 1);
        }
    }

    @Test
    void permit() {
        try (SyncSemaphores often = SyncSemaphores.using(busy);
                SyncSemaphores rarely = SyncSemaphores.using(quiet)) {
            assertSucceedsBeside(
                    () -> often.semaphore("exports", 1).runWithPermit(BOUND, permit -> {}),
                    () -> rarely.semaphore("exports", 1).runWithPermit(BOUND, permit -> {}),
                    8);
        }
    }

    @Test
    void appendsThatWaitKeepTheirOrderAndDelayNoOtherStream() {
        try (LocalSyncBackend frozen =
                        LocalSyncBackend.builder().time(new VirtualTime()).build();
                SyncService service =
                        SyncService.builder(frozen).timeout(CALL_TIMEOUT).build()) {
            EventStore<Event> events = EventStore.open(service, "accounts", Accounts.TYPES);
            frozen.turns()
                    .orElseThrow()
                    .request(new Turns.Place("events:accounts", new RequestId(1, 1), List.of(RetryTurn.keyOf("a"))));

            var first = events.appendAsync("a", Expected.any(), booked(1));
            events.append("b", Expected.any(), booked(1));
            var second = events.appendAsync("a", Expected.any(), booked(2));
            events.append("b", Expected.any(), booked(1));
            assertThat(events.version("a")).isZero();
            events.close();

            assertThat(first.join().version()).isEqualTo(1);
            assertThat(second.join().version()).isEqualTo(2);
        }
    }

    /** The limits leave room for turns that expire on a stalled machine. */
    private void assertSucceedsBeside(Runnable busyCall, Runnable quietCall, int maxCommits) {
        AtomicBoolean stopped = new AtomicBoolean();
        AtomicInteger calls = new AtomicInteger();
        Together.Running<Integer> loop = Together.start("busy", () -> {
            while (!stopped.get()) {
                busyCall.run();
                calls.incrementAndGet();
            }
            return calls.get();
        });
        try {
            eventually().until(() -> calls.get() > 20);
            quietCall.run();
        } finally {
            stopped.set(true);
        }
        loop.result();
        assertThat(quietCommits).hasValueBetween(1, maxCommits);
    }
}
