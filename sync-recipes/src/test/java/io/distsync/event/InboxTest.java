package io.distsync.event;

import static io.distsync.event.Accounts.booked;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.event.Accounts.Event;
import io.distsync.event.internal.format.StoredEvent;
import io.distsync.event.internal.read.AppendWatch;
import io.distsync.event.internal.read.Cursor;
import io.distsync.event.internal.read.Inbox;
import io.distsync.event.internal.read.StoreCursor;
import io.distsync.internal.backend.SimulatedConnection;
import io.distsync.internal.service.RawTopic;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how readers at the end of an event store share the reads of their node. */
@SlowTest
class InboxTest {

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);

    private final LocalSyncBackend backend = LocalSyncBackend.create();
    private final CommitGate gate = new CommitGate();
    private final SyncService service =
            SyncService.builder(backend).tracing(gate).timeout(CALL_TIMEOUT).build();
    private final EventStore<Event> store = EventStore.open(service, "accounts", Accounts.TYPES);
    private final RawTopic topic = new RawTopic(service, "events:accounts", TopicOptions.Retention.changes(20_000));
    private final AppendWatch watch = new AppendWatch(topic, Runnable::run);
    private final Inbox inbox = watch.open(null, () -> {});
    private final Cursor cursor = new StoreCursor(topic.map(), Version.ABSENT);

    @AfterEach
    void close() {
        store.close();
        service.close();
        backend.close();
    }

    @Test
    void allReadersOfANodeShareOneRead() {
        AtomicLong reads = new AtomicLong();
        try (ReadingFleet fleet = new ReadingFleet(connect(), () -> new ForwardingSyncBackend(connect()) {
            @Override
            public CompletionStage<Page> read(String name, Selection selection) {
                reads.addAndGet(name.startsWith("events:") ? 1 : 0);
                return super.read(name, selection);
            }
        })) {
            fleet.startHandlers();
            fleet.assertOneReadPerNodeAndCommit(reads::get);
        }
    }

    @ParameterizedTest(name = "in a commit to {0} streams")
    @ValueSource(ints = {1, 5})
    void erasureRemovesACollectedEvent(int count) {
        List<String> streams = List.of("a", "b", "c", "d", "e").subList(0, count);
        for (int i = 0; i < 9; i++) {
            gate.append(store, streams, stream -> booked(1));
        }
        collect(() -> gate.append(store, streams, stream -> booked(1)));

        store.erase("a", 10);

        eventually().until(inbox::isEmpty);
        assertThat(inbox.next(cursor, 100))
                .filteredOn(event -> event.stream().equals("a"))
                .extracting(StoredEvent::isLive)
                .containsExactly(false);
    }

    @Test
    void trimOfACollectedEventFailsTheReader() {
        book();
        collect(this::book);

        store.trim(store.position());

        eventually().until(inbox::isEmpty);
        assertThatThrownBy(() -> inbox.next(cursor, 100)).isInstanceOf(EventsGoneException.class);
    }

    @Test
    void readerAtALostEventThatTheFeedNeverSawFails() {
        assertThat(inbox.next(cursor, 100)).isEmpty();
        cursor.tryPass(new StoredEvent("a", 1, EventTestBase.inOtherHistory(book()), new byte[0]), true);

        book();

        assertThatThrownBy(
                        () -> eventually().until(() -> !inbox.next(cursor, 100).isEmpty()))
                .isInstanceOf(EventsGoneException.class);
    }

    @Test
    void slowReaderReturnsToTheStore() {
        collect(this::book);

        Accounts.fill(store, "a", 2 * StoreCursor.MAX_PAGE_EVENTS);

        eventually().until(inbox::isEmpty);
        assertThat(inbox.next(cursor, 3)).extracting(StoredEvent::number).containsExactly(1L, 2L, 3L);
    }

    private void collect(Runnable append) {
        inbox.next(cursor, 100);
        append.run();
        eventually().until(() -> !inbox.isEmpty());
    }

    private Version book() {
        return store.append("a", Expected.any(), booked(1)).position();
    }

    private SyncBackend connect() {
        return new SimulatedConnection(backend, Duration.ofMillis(1));
    }
}
