package io.distsync.transaction.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Commit;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.backup.RestoreOptions;
import io.distsync.backup.SyncBackups;
import io.distsync.error.NotAppliedException;
import io.distsync.error.RejectedException;
import io.distsync.internal.recipe.inventory.LossWatch;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import io.distsync.version.Version;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.mockito.Mockito;

/** Backs up a database that has turned read-only. The reader has never seen it writable. */
class ReadOnlyBackupTest extends StagingTestBase {

    private static final Topic<Long> COUNT = Topic.of("count", Long.class);

    private final String own = server.createDatabase();
    private final JdbcSyncBackend writer = builder(own).withoutSweeps().build();
    private final JdbcSyncBackend reader =
            builder(own).withoutSweeps().deferConnection().build();
    private final SyncService writing =
            SyncService.builder(writer).timeout(CALL_TIMEOUT).build();
    private final SyncBackups backups =
            SyncBackups.of(reader).withTimeout(CALL_TIMEOUT).allowingReadOnly();
    private Path file;

    @BeforeEach
    void fill(@TempDir Path directory) {
        file = directory.resolve("file");
        writer.connect();
        writing.send(COUNT, 7L);
    }

    @AfterEach
    void closeNodes() {
        writing.close();
        writer.close();
        reader.close();
    }

    private void turnReadOnly() {
        server.execute("postgres", "ALTER DATABASE " + own + " SET default_transaction_read_only = on");
    }

    private LocalSyncBackend restore() throws IOException {
        LocalSyncBackend target = LocalSyncBackend.create();
        SyncBackups.of(target).restore(file, RestoreOptions.defaults());
        return target;
    }

    @Test
    @DisplayName("K12: only a backup with consent reads a read-only server")
    void onlyABackupWithConsentReadsTheServer() throws IOException {
        long floor = 1L << 50;
        writer.admin().orElseThrow().raiseEpoch(floor).toCompletableFuture().join();
        turnReadOnly();

        backups.backUp(file);

        try (LocalSyncBackend target = restore();
                SyncService restored = SyncService.using(target)) {
            var next = restored.optimisticUpdate(COUNT, count -> count + 1);
            assertThat(next.value()).isEqualTo(8);
            assertThat(next.version().epoch()).isGreaterThan(floor);
        }
        assertThatThrownBy(reader::connect).hasMessageContaining("read-only");
        SyncBackups withoutConsent = SyncBackups.of(reader).withTimeout(Duration.ofMillis(200));
        assertThatThrownBy(() -> withoutConsent.backUp(file.resolveSibling("other")))
                .isInstanceOf(NotAppliedException.class);
    }

    @Test
    void consentChangesNothingOnAWritableServer() throws IOException {
        backups.backUp(file);

        assertThat(backups.history()).hasSize(1);
    }

    @Test
    @DisplayName("K12: the backup of a read-only server has the committed staged events, or fails")
    void stagedEventsFailTheBackupUntilTheyHaveMoved() throws Exception {
        try (Open open = new Open("READ COMMITTED", writer, own)) {
            open.stage("a", 5);
            open.commitAndDie();
        }
        turnReadOnly();
        String remedy = "BEGIN READ WRITE; SELECT \"public\".sync_prepare_snapshot(); COMMIT";
        assertRefused(backups, remedy);

        server.execute(own, remedy);
        backups.backUp(file);

        try (LocalSyncBackend target = restore();
                SyncService restored = SyncService.using(target);
                var bank = Bank.open(restored, name)) {
            assertThat(amounts(bank.readAll(Version.ABSENT, 10))).containsExactly(5);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "loss, open 1 node emptied, lost data",
        "state, unfinished 1 00000000-0000-0000-0000-000000000000 1, unfinished restore"
    })
    void consentDoesNotCoverADamagedStore(String key, String text, String problem) {
        Mutation put = Mutation.put(key, Payload.ofBytes(('"' + text + '"').getBytes(StandardCharsets.UTF_8)));
        writer.commit(Commit.of("sync.restore", new RequestId(1, 1), Version.ABSENT, List.of(), List.of(put)))
                .toCompletableFuture()
                .join();
        turnReadOnly();

        assertRefused(backups, problem);
    }

    @Test
    void nodeRefusesAServerWithoutItsWitness() throws IOException {
        SyncBackups watched = SyncBackups.of(writer).allowingReadOnly();
        try (LossWatch watch = new LossWatch(writing, "node", TimeSource.system(), Mockito.mock(Scheduler.class))) {
            watch.start();
            watched.backUp(file.resolveSibling("writable"));
            turnReadOnly();
            watched.backUp(file.resolveSibling("intact"));

            server.execute(own, "BEGIN READ WRITE; DELETE FROM sync_fence WHERE topic <> ''; COMMIT");

            assertRefused(watched, "emptied or replaced");
        }
    }

    private void assertRefused(SyncBackups source, String problem) {
        assertThatThrownBy(() -> source.backUp(file))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining(problem);
        assertThat(file).doesNotExist();
    }
}
