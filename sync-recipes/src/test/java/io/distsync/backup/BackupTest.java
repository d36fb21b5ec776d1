package io.distsync.backup;

import static io.distsync.backup.DirectStore.PERMANENT;
import static io.distsync.backup.DirectStore.leased;
import static io.distsync.backup.DirectStore.put;
import static io.distsync.backup.DirectStore.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.distsync.backend.Change;
import io.distsync.backend.Entry;
import io.distsync.backend.History;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicListing;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.RejectedException;
import io.distsync.testsupport.tier.Machine;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.version.Version;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@SlowTest
class BackupTest extends BackupTestBase {

    @Test
    void restoredStoreEqualsTheSource() throws IOException {
        fillSource();

        BackupSummary summary = backUp(source);
        restore(target);

        assertThat(to.contents()).isEqualTo(from.contents()).hasSize(4);
        assertThat(to.head("map")).isEqualTo(from.head("map"));
        assertThat(to.log("journal").subList(0, 1_102))
                .isEqualTo(from.log("journal").subList(0, 1_102));
        assertThat(target.admin()
                        .orElseThrow()
                        .describe("journal")
                        .toCompletableFuture()
                        .join()
                        .orElseThrow()
                        .options())
                .isEqualTo(PERMANENT);
        assertThat(summary).isEqualTo(SyncBackups.verify(file));
        assertThat(List.of(
                        summary.topics(), summary.entries(), summary.fences(), summary.changes(), summary.fileBytes()))
                .containsExactly(4L, 3_200L, 2L, 1_103L, Files.size(file));
    }

    @Test
    void emptyStoreIsRestored() throws IOException {
        assertThat(backUp(source).topics()).isZero();

        assertThat(restore(target)).isEqualTo(RestoreOutcome.IMPORTED);
    }

    @Test
    void fileIsPrivateAndAFailedBackupLeavesNone() throws IOException {
        fillSource();
        BackupSummary first = backUp(source);

        SyncBackend refusing = InterceptedBackend.before(source, "peek", "state", count -> {
            throw new RejectedException("refused");
        });

        assertThatThrownBy(() -> backups(refusing).backUp(file.resolveSibling("second.backup")))
                .hasMessage("refused");

        assertThat(SyncBackups.verify(file)).isEqualTo(first);
        try (Stream<Path> files = Files.list(file.getParent())) {
            assertThat(files).containsExactly(file);
        }
        Machine.assume(
                file.getFileSystem().supportedFileAttributeViews().contains("posix"), "the file system is not POSIX");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    @Test
    void existingFileIsNeverReplaced() throws IOException {
        BackupSummary first = backUp(source);
        Path late = file.resolveSibling("late.backup");
        SyncBackups overtaken =
                backups(source).withProgress(progress -> assertDoesNotThrow(() -> Files.writeString(late, "other")));

        assertThatThrownBy(() -> backups(source).backUp(file))
                .isInstanceOf(FileAlreadyExistsException.class)
                .hasMessageContaining("choose a new name");
        assertThatThrownBy(() -> overtaken.backUp(late)).isInstanceOf(FileAlreadyExistsException.class);

        assertThat(SyncBackups.verify(file)).isEqualTo(first);
        assertThat(late).hasContent("other");
        assertThat(backups(source).history()).extracting(BackupRecord::id).containsExactly(first.id());
    }

    @Test
    void symbolicLinkIsNeverReplaced() throws IOException {
        Machine.assume(
                file.getFileSystem().supportedFileAttributeViews().contains("posix"), "the file system is not POSIX");
        Files.createSymbolicLink(file, file.resolveSibling("missing"));

        assertThatThrownBy(() -> backups(source).backUp(file)).isInstanceOf(FileAlreadyExistsException.class);
        assertThat(file).isSymbolicLink();
    }

    @Test
    void missingDirectoryIsNamed() {
        assertThatThrownBy(() -> backups(source).backUp(file.resolve("nested.backup")))
                .isInstanceOf(NoSuchFileException.class)
                .hasMessage(file + ": the directory for the backup does not exist; create it first");
    }

    @Test
    void failureOfTheStreamIsReportedAsItIs() {
        fillSource();
        IOException full = new IOException("no space left");
        OutputStream disk = new OutputStream() {
            private int written;

            @Override
            public void write(int value) throws IOException {
                if (++written > 100) {
                    throw full;
                }
            }
        };

        assertThatThrownBy(() -> backups(source).backUp(disk)).isSameAs(full);
    }

    @Test
    @DisplayName("K3: the entries of holders are omitted and counted, and caches are omitted")
    void leasedEntriesAndCachesAreOmittedAndCounted() throws IOException {
        from.write("lock:report", leased("holder", Duration.ofSeconds(20)));
        from.write("events:orders", put("e", "1"), leased("receipt", Duration.ofHours(1)));
        from.write("sessions", Mutation.put("a", text("1"), LeaseRule.fixed(Duration.ofDays(30))), put("b", "2"));
        from.write("sync-cache-invalidations", put("", "3"));

        BackupSummary summary = backUp(source);
        restore(target);

        assertThat(summary.omittedLeases()).isEqualTo(1);
        assertThat(summary.omittedExpiring()).isZero();
        assertThat(summary.longestLease()).isEqualTo(Duration.ofSeconds(20));
        assertThat(to.topics()).containsExactly("events:orders", "sessions", "sync.restore");
        assertThat(to.entries("sessions")).extracting(Entry::key).containsExactly("a", "b");
    }

    @Test
    void savedPositionIsGoneIfAnEntryWasOmitted() throws IOException {
        Version omitting = from.write("mixed", put("a", "1"), leased("b", Duration.ofSeconds(5)));
        Version whole = from.write("plain", put("a", "1"));

        backUp(source);
        restore(target);

        assertThat(to.history("mixed", omitting)).isInstanceOf(History.Gone.class);
        assertThat(to.history("plain", whole)).isEqualTo(new History.Changes(List.of(), whole));
    }

    @Test
    void storedLogExpiresOmittedEntriesWithLinksOfItsOwn() throws IOException {
        Version saved = from.write(
                "journal", PERMANENT, List.of(leased("a", Duration.ofSeconds(9)), leased("b", Duration.ofSeconds(1))));

        backUp(source);
        restore(target);

        assertThat(((History.Changes) to.history("journal", saved)).changes())
                .extracting(change -> change.cause() + " " + change.key())
                .containsExactly("EXPIRED a", "EXPIRED b");
        Change realExpiry = from.log("journal").get(2);
        assertThat(realExpiry.key()).isEqualTo("b");
        assertThat(to.history("journal", realExpiry.version())).isInstanceOf(History.Gone.class);
    }

    @Test
    void repeatedNamesAreCopiedOnce() throws IOException {
        IntStream.range(0, 1_500).forEach(i -> from.write("t" + i, put("", "1")));
        SyncBackend repeating = new InterceptedBackend(
                source,
                (operation, topic, request) -> request.get()
                        .thenApply(reply -> reply instanceof TopicListing page && topic.isEmpty()
                                ? new TopicListing(
                                        Stream.concat(page.topics().stream(), Stream.of("t0", "t999", "dropped"))
                                                .toList(),
                                        page.next())
                                : reply));

        assertThat(backUp(repeating).topics()).isEqualTo(1_500);
    }

    @Test
    void smallTopicsAreReadSeveralAtATime() {
        IntStream.range(0, 100).forEach(i -> from.write("t" + i, put("", "1")));
        Set<String> asked = new HashSet<>();
        SyncBackend silent = new InterceptedBackend(source, (operation, topic, request) -> {
            if (!operation.equals("describe")) {
                return request.get();
            }
            asked.add(topic);
            return CompletableFuture.failedFuture(new RejectedException("refused"));
        });

        assertThatThrownBy(() -> backUp(silent)).hasMessage("refused");
        assertThat(asked).hasSize(16);
    }

    @Test
    void transientFailuresAreRetriedUntilTheTimeout() throws IOException {
        fillSource();
        Random random = new Random(1);
        AtomicInteger percent = new AtomicInteger(20);
        SyncBackend flaky = new InterceptedBackend(
                source,
                (operation, topic, request) -> random.nextInt(100) < percent.get()
                        ? CompletableFuture.failedFuture(new BackendUnavailableException("down"))
                        : request.get());

        backUp(flaky);
        restore(target);
        percent.set(100);

        assertThat(to.contents()).isEqualTo(from.contents());
        assertThatThrownBy(() -> backUp(flaky)).isInstanceOf(BackendUnavailableException.class);
    }

    @Test
    void progressShowsEachPhase() throws IOException {
        fillSource();
        List<BackupProgress> reports = new ArrayList<>();
        Consumer<BackupProgress> slowListener = progress -> {
            reports.add(progress);
            time.advance(Duration.ofMillis(reports.size() < 2_000 ? 100 : 0));
        };

        backups(source).withProgress(slowListener).backUp(file);
        assertThat(reports).extracting(BackupProgress::bytes).isSorted().anyMatch(bytes -> bytes > 60_000);
        backups(target)
                .withProgress(slowListener)
                .restore(file, RestoreOptions.defaults().withLeaseWait(Duration.ofSeconds(1)));

        assertThat(reports.stream().map(progress -> progress.phase().name()).distinct())
                .containsExactly("COPYING", "VERIFYING", "LOADING", "WAITING_FOR_LEASES", "CONFIRMING");
    }

    @Test
    void interruptEndsABackup() {
        fillSource();
        SyncBackend interrupting = InterceptedBackend.before(
                source, "peek", "map", count -> Thread.currentThread().interrupt());

        assertThatThrownBy(() -> backups(interrupting).backUp(OutputStream.nullOutputStream()))
                .hasMessageContaining("interrupted");
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void chosenTopicsAreLoadedWithoutAMarker() throws IOException {
        fillSource();
        backUp(source);

        backups(target).load(file, topic -> topic.equals("map"));

        assertThat(to.topics()).containsExactly("map");
        assertThat(to.contents().get("map")).isEqualTo(from.contents().get("map"));
    }

    @Test
    void historyKeepsTheLatestBackupsAndSkipsMalformedRecords() throws IOException {
        from.write("sync.backups", put("edited", "{}"));
        for (int i = 0; i < 105; i++) {
            backups(source).backUp(OutputStream.nullOutputStream());
        }
        BackupSummary last = backUp(source);

        assertThat(from.entries("sync.backups")).hasSize(100);
        assertThat(backups(source).history())
                .hasSize(99)
                .first()
                .extracting(BackupRecord::id)
                .isEqualTo(last.id());
    }

    @Test
    void storeThatRefusesWritesIsBackedUp() throws IOException {
        fillSource();

        BackupSummary summary = backUp(InterceptedBackend.before(source, "commit", "sync.backups", count -> {
            throw new RejectedException("full");
        }));

        assertThat(SyncBackups.verify(file)).isEqualTo(summary);
        assertThat(backups(source).history()).isEmpty();
    }

    @Test
    void overdueEntryIsOmittedAndResetsASubscriber() throws IOException {
        LocalSyncBackend unswept = LocalSyncBackend.builder()
                .time(time)
                .scheduler(time)
                .sweep(Duration.ofHours(1))
                .build();
        Version saved = new DirectStore(unswept)
                .write(
                        "map",
                        put("a", "1"),
                        Mutation.put("b", text("overdue"), LeaseRule.fixed(Duration.ofSeconds(1))));
        time.advance(Duration.ofSeconds(1));

        assertThat(backUp(unswept))
                .extracting(BackupSummary::entries, BackupSummary::omittedExpiring)
                .containsExactly(1L, 0L);
        restore(target);

        assertThat(to.history("map", saved)).isInstanceOf(History.Gone.class);
    }

    @Test
    void counterThatIsCreatedDuringTheBackupIsCopied() throws IOException {
        from.write("orders", put("0", "{}"));
        from.write("deleted", put("", "1"), Mutation.delete(""));

        backUp(InterceptedBackend.before(source, "peek", "orders", count -> {
            from.write("counter:orders", Mutation.add("", 1));
            from.write("deleted", Mutation.add("", 1));
            from.write("ids", Mutation.add("", 1));
            from.write("orders", put("1", "{}"));
        }));
        restore(target);

        assertThat(to.contents()).isEqualTo(from.contents());
    }
}
