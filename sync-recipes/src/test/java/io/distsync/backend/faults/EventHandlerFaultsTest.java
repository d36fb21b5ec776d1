package io.distsync.backend.faults;

import static io.distsync.event.Accounts.fill;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.election.SyncElections;
import io.distsync.event.Accounts;
import io.distsync.event.Accounts.Event;
import io.distsync.event.EventHandler;
import io.distsync.event.EventHandlerOptions;
import io.distsync.event.EventStore;
import io.distsync.event.Expected;
import io.distsync.event.HandlerCheckpoints;
import io.distsync.event.ProjectionStatus.State;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Kills the processes that own an event handler, and the server that stores its events. */
@ServerTest
@FullBuildTest
@Timeout(240)
class EventHandlerFaultsTest {

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(90);

    @Test
    @DisplayName("V9: after kill -9, no event is missed, and only the events since the checkpoint repeat")
    void killedOwners() {
        try (Store servers = Servers.Mode.REDIS.start(Durability.NONE);
                Processes processes = new Processes();
                SyncBackend backend = Store.open(servers.arguments());
                SyncService service =
                        SyncService.builder(backend).timeout(CALL_TIMEOUT).build();
                EventStore<Event> store = EventStore.open(service, "accounts", Accounts.TYPES)) {
            fill(store, "a", 1_000);
            long reached = 0;
            for (long hangsAt : List.of(333L, 777L, 1_000L)) {
                long checkpoint = storedCheckpoint(service, store);
                long pid = processes.launch(
                        HandlerProcess.class,
                        Stream.concat(Stream.of(String.valueOf(hangsAt)), servers.arguments().stream())
                                .toList());
                processes.await(pid, String.valueOf(hangsAt), BOUND);
                processes.kill(pid);

                assertThat(checkpoint).isBetween(reached - 100, Math.max(0, reached - 1));
                assertThat(processes.reports().stream()
                                .filter(report -> report.pid() == pid)
                                .map(report -> Long.valueOf(report.subject())))
                        .containsExactlyElementsOf(LongStream.rangeClosed(checkpoint + 1, hangsAt)
                                .boxed()
                                .toList());
                reached = hangsAt;
            }
            assertThat(processes.reports().stream()
                            .map(Processes.Report::detail)
                            .distinct()
                            .toList())
                    .as("tokens")
                    .hasSizeGreaterThanOrEqualTo(3)
                    .isSorted();
        }
    }

    @Test
    @DisplayName("V11: an owner that outlasts the loss of handled events stops, and resumes no earlier than its start")
    void restartFromSnapshot() {
        List<Long> handled = new CopyOnWriteArrayList<>();
        try (RedisServer redis = RedisServer.start(Durability.NONE);
                SyncBackend backend = Store.open(List.of(String.valueOf(redis.port())));
                SyncService service =
                        SyncService.builder(backend).timeout(CALL_TIMEOUT).build();
                SyncBackend local = LocalSyncBackend.create(); // The term outlasts the restart.
                SyncService electing = SyncService.using(local);
                SyncElections elections = SyncElections.using(electing);
                EventStore<Event> store = EventStore.open(service, "accounts", Accounts.TYPES)) {
            book(store, 1);
            EventHandler handler = store.blockingHandler(
                            "mail",
                            EventHandlerOptions.fromNow(),
                            (event, token) -> handled.add(event.data().amount()))
                    .start(elections);
            assertThat(handler.whenProcessed(book(store, 2))).succeedsWithin(BOUND);
            redis.call("SAVE");
            Version lost = book(store, 3);
            eventually()
                    .until(() -> HandlerCheckpoints.stored(service, "accounts", "mail")
                            .equals(lost));

            redis.kill();
            redis.start();

            eventually().ignoreExceptions().until(() -> store.version("a") == 2);
            Version end = book(store, 4);
            eventually().until(() -> handler.status().state() == State.FAILED);
            assertThat(handled).containsExactly(2L, 3L);
            handler.resumeAcceptingLoss();
            assertThat(handler.whenProcessed(end)).succeedsWithin(BOUND);
            assertThat(handled).containsExactly(2L, 3L, 2L, 4L);
        }
    }

    private static Version book(EventStore<Event> store, long amount) {
        return store.append("a", Expected.any(), Accounts.booked(amount)).position();
    }

    /** Returns the number of the event at the stored checkpoint. */
    private static long storedCheckpoint(SyncService service, EventStore<Event> store) {
        return store.version("a")
                - store.readAll(HandlerCheckpoints.stored(service, store.name(), "mail"), 1_000)
                        .size();
    }
}
