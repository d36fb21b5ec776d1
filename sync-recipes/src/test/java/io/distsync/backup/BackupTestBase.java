package io.distsync.backup;

import static io.distsync.backup.DirectStore.PERMANENT;
import static io.distsync.backup.DirectStore.PLAIN;
import static io.distsync.backup.DirectStore.key;
import static io.distsync.backup.DirectStore.leased;
import static io.distsync.backup.DirectStore.put;

import io.distsync.backend.Mutation;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.time.Scheduler;
import io.distsync.time.VirtualTime;
import io.distsync.version.Version;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A source and a target in local mode. Their clock moves only while a backup or a restore pauses. */
abstract class BackupTestBase {

    final VirtualTime time = new VirtualTime();
    final LocalSyncBackend source = newStore();
    final LocalSyncBackend target = newStore();
    final DirectStore from = new DirectStore(source);
    final DirectStore to = new DirectStore(target);
    Path file = Path.of("");

    @BeforeEach
    void nameFile(@TempDir Path directory) {
        file = directory.resolve("store.backup");
    }

    final LocalSyncBackend newStore() {
        return LocalSyncBackend.builder().time(time).scheduler(time).build();
    }

    final SyncBackups backups(SyncBackend backend) {
        return SyncBackups.of(backend).withTime(time, new Scheduler() {
            @Override
            public Cancellable schedule(Runnable task, Duration delay) {
                time.advance(delay);
                task.run();
                return () -> {};
            }

            @Override
            public void close() {}
        });
    }

    final BackupSummary backUp(SyncBackend backend) throws IOException {
        Files.deleteIfExists(file);
        return backups(backend).backUp(file);
    }

    final RestoreOutcome restore(SyncBackend backend) throws IOException {
        return backups(backend).restore(file, RestoreOptions.defaults());
    }

    /** Writes a small topic, a topic with several parts, a permanent log, and topics with fences. */
    final void fillSource() {
        from.write("state", put("", "1"));
        from.fill("map", PLAIN, 2_100, "2");
        from.fence("map", "writer", new Version(5, 6, 7));
        from.fill("journal", PERMANENT, 1_100, "3");
        from.write("journal", PERMANENT, List.of(Mutation.delete(key(0)), leased("session", Duration.ofSeconds(5))));
        from.fence("fences", "a", new Version(8, 9, 0));
    }

    /** Returns the entries of a topic in the target, each as {@code key=value}. */
    final List<String> values(String topic) {
        return to.entries(topic).stream()
                .map(entry -> entry.key() + "=" + new String(entry.payload().bytes(), StandardCharsets.UTF_8))
                .toList();
    }
}
