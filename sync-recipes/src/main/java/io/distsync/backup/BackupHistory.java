package io.distsync.backup;

import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Entry;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.PayloadFormat;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.StoreAdmin;
import io.distsync.codec.JacksonCodec;
import io.distsync.error.SyncException;
import io.distsync.error.UndecodableStateException;
import io.distsync.internal.concurrent.Randomness;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.recipe.inventory.StoreAccess;
import io.distsync.version.Version;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The topic that records the latest backups of a store. Each entry is a JSON object of texts, whatever codec the application has. */
final class BackupHistory {

    static final String TOPIC = "sync.backups";

    private static final Logger log = LoggerFactory.getLogger(SyncBackups.class);

    private static final int CAPACITY = 100;
    private static final PayloadFormat<Map<String, Object>> JSON =
            JacksonCodec.create().format(Map.class);

    private BackupHistory() {}

    static CompletionStage<List<BackupRecord>> read(StoreAdmin admin) {
        return admin.peek(TOPIC, Selection.last("", CAPACITY), StoreAccess.PAGE_BYTES)
                .thenApply(page -> page.entries().stream()
                        .flatMap(entry -> decode(entry).stream())
                        .toList());
    }

    /** Only logs a failure, because the file is good, and a store that refuses writes needs its backup most. */
    static void add(StoreRequests store, BackupSummary backup, BackupOrigin origin) {
        try {
            new StoreAccess(store.backend(), store.replyTimeout()).requireRoom(TOPIC);
            Page page = store.peek(TOPIC, Selection.last("", 2 * CAPACITY), StoreAccess.PAGE_BYTES);
            List<Mutation> mutations =
                    new ArrayList<>(List.of(Mutation.putSequential("", encode(backup, origin), LeaseRule.none())));
            page.entries().stream().skip(CAPACITY - 1).forEach(entry -> mutations.add(Mutation.delete(entry.key())));
            RequestId request = new RequestId(Randomness.uuid().getLeastSignificantBits(), 1);
            Version known = page.head();
            CommitResult result;
            do {
                Commit commit = Commit.of(TOPIC, request, known, List.of(), mutations);
                result = store.call(() -> store.backend().commit(commit));
                known = result.head();
            } while (result instanceof CommitResult.TooOld);
        } catch (SyncException | IllegalArgumentException e) {
            logUnrecorded(backup, String.valueOf(e.getMessage()));
        }
    }

    static void logUnrecorded(BackupSummary backup, String reason) {
        LogEvent.BACKUP_UNRECORDED
                .on(log)
                .log("Backup {} is complete, but the history of the store may lack it: {}", backup.id(), reason);
    }

    private static Payload encode(BackupSummary backup, BackupOrigin origin) {
        return Payload.ofBytes(JSON.encode(Map.of(
                "id", backup.id().toString(),
                "application", origin.application(),
                "store", origin.store(),
                "started", backup.started().toString(),
                "finished", backup.finished().toString(),
                "topics", Long.toString(backup.topics()),
                "entries", Long.toString(backup.entries()),
                "fileBytes", Long.toString(backup.fileBytes()))));
    }

    private static Optional<BackupRecord> decode(Entry entry) {
        try {
            Map<String, Object> fields = entry.payload().value(JSON);
            Function<String, String> text = name -> String.valueOf(fields.get(name));
            return Optional.of(new BackupRecord(
                    UUID.fromString(text.apply("id")),
                    new BackupOrigin(text.apply("application"), text.apply("store")),
                    Instant.parse(text.apply("started")),
                    Instant.parse(text.apply("finished")),
                    Long.parseLong(text.apply("topics")),
                    Long.parseLong(text.apply("entries")),
                    Long.parseLong(text.apply("fileBytes"))));
        } catch (UndecodableStateException | IllegalArgumentException | DateTimeException e) {
            log.debug("Skipped a malformed record of a backup", e);
            return Optional.empty();
        }
    }
}
