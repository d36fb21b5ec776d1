package io.distsync.backend.jdbc.internal.postgres;

import static io.distsync.testsupport.wait.Waits.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.History;
import io.distsync.backend.jdbc.JdbcFixture;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.event.Aggregates;
import io.distsync.event.Decider;
import io.distsync.event.EventStore;
import io.distsync.event.EventTypes;
import io.distsync.event.Expected;
import io.distsync.event.NewEvent;
import io.distsync.event.ReadingFleet;
import io.distsync.testsupport.net.CountingProxy;
import io.distsync.testsupport.net.Protocol;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests what an event store keeps in the tables. */
@ServerTest
class PostgresEventStoreTest {

    record Noted(String text) {}

    private final PostgresServer server = PostgresServer.shared();
    private final JdbcFixture store = new JdbcFixture(server, "postgres");
    private final JdbcSyncBackend backend = store.builder(server.port()).build();
    private final SyncService service = SyncService.using(backend);
    private final EventStore<Noted> events =
            EventStore.open(service, "notes", EventTypes.of(Noted.class).with("noted", Noted.class));

    @AfterEach
    void close() {
        events.close();
        service.close();
        backend.close();
        store.close();
    }

    @Test
    void anEventStoreAcceptsAppendsAtAnySize() {
        events.append("a", Expected.absent(), List.of(new Noted("first")));
        store.execute("UPDATE sync_entry SET payload = '" + (1L << 50) + "' WHERE key = '\\x"
                + HexFormat.of().formatHex(StoredText.encode("appended")) + "'");

        events.append("a", Expected.version(1), List.of(new Noted("second")));
        events.append("a", Expected.version(2), List.of(new Noted("third")));

        assertThat(events.maxBytes()).isEqualTo(Long.MAX_VALUE);
        eventually().until(() -> events.bytes() > 1L << 50);
    }

    @Test
    void anEventCostsOneStatementPerNode() {
        try (CountingProxy proxy = CountingProxy.to(server.port(), Protocol.POSTGRES);
                ReadingFleet fleet = new ReadingFleet(
                        store.builder(server.port()).build(),
                        () -> store.builder(proxy.port()).build())) {
            fleet.assertOneReadPerNodeAndCommit(
                    () -> proxy.traffic().calls("sync_read") + proxy.traffic().calls("sync_history"));
        }
    }

    @Test
    void theFeedReceivesOnlyPayloadsThatAreStillStored() throws SQLException {
        SyncMap<String> map = service.map(Topic.of("texts", String.class).withKeysOnlyLog());
        map.commit(commit -> commit.put("a", "replaced").put("b", "deleted").put("c", "kept"));
        map.commit(commit -> commit.put("a", "first").put("a", "second").delete("b"));

        try (Connection connection = store.connect()) {
            History history = new PostgresDialect(store.schema(), Duration.ZERO, true, false)
                    .historyWithPayloads(connection, "texts", Version.ABSENT, 100);

            assertThat(((History.Changes) history).changes())
                    .hasSize(6)
                    .filteredOn(change -> change.payload() != null)
                    .extracting(change ->
                            new String(requireNonNull(change.payload()).bytes(), UTF_8))
                    .containsExactly("\"kept\"");
        }
    }

    @Test
    void removalsLeaveNoCopyInAnyTable() {
        Aggregates<Noted, Noted, Noted> notes = events.aggregates(
                Decider.<Noted, Noted, Noted>of(new Noted(""), (state, note) -> List.of(note), (state, note) -> note)
                        .withSnapshots(Noted.class, "1", 1));
        notes.handle("a", "command", new Noted("to erase"));
        notes.handle("b", "command", new Noted("to delete"));
        events.appendOnce(
                "c", Expected.any(), List.of(new NewEvent<>("id", new Noted("to redact"), Map.of("user", "Jane Doe"))));
        List<String> secrets = List.of("to erase", "to delete", "to redact", "Jane Doe");
        assertThat(secrets).allMatch(this::isStored);

        events.erase("a", 1);
        events.deleteStream("b", Expected.any());
        events.redact("c", 1, new Noted(""), Map.of());

        assertThat(secrets).noneMatch(this::isStored);
    }

    /** The text of a row shows its binary columns in hexadecimal. */
    private boolean isStored(String text) {
        String hex = HexFormat.of().formatHex(text.getBytes(UTF_8));
        return Stream.of("sync_entry", "sync_log")
                .anyMatch(table ->
                        store.holds("EXISTS (SELECT FROM " + table + " t WHERE t::text LIKE '%" + hex + "%')"));
    }
}
