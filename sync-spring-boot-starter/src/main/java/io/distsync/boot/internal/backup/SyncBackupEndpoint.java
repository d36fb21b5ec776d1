package io.distsync.boot.internal.backup;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.distsync.admin.Action;
import io.distsync.admin.SyncAdmin;
import io.distsync.backup.BackupRecord;
import io.distsync.backup.BackupSummary;
import io.distsync.backup.SyncBackups;
import io.distsync.error.NotAppliedException;
import io.distsync.error.RejectedException;
import io.distsync.error.SyncException;
import io.distsync.time.TimeSource;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.OperationResponseBody;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;

/**
 * Makes one backup at a time, and reports on the running one and the last one. {@link ServletDownloads} or {@link ReactiveDownloads}
 * adds the write operation that returns the file.
 */
@WebEndpoint(id = "syncbackup", defaultAccess = Access.NONE)
public final class SyncBackupEndpoint {

    private static final Action ACTION = new Action("backups", "store", "create", "", "", Map.of());
    private static final Action READ_ONLY_ACTION =
            new Action("backups", "store", "create-allowing-read-only", "", "", Map.of());

    private static final long HISTORY_TIMEOUT_SECONDS = 2;

    /** The backups of this node, and the history of the cluster unless the store does not respond. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Report(
            @Nullable Backup running,
            @Nullable Backup last,
            @Nullable List<BackupRecord> history) implements OperationResponseBody {}

    private record Status(
            @Nullable Backup running, @Nullable Backup last) {}

    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Backup(
            Instant started,
            String actor,
            long topics,
            long bytes,
            @Nullable Instant finished,
            @Nullable String outcome,
            @Nullable String problem) {

        Backup at(long newTopics, long newBytes) {
            return new Backup(started, actor, newTopics, newBytes, null, null, null);
        }

        Backup ended(Instant now, @Nullable Throwable failure) {
            if (failure == null) {
                return new Backup(started, actor, topics, bytes, now, "completed", null);
            }
            String result = failure instanceof ClientGoneException ? "cancelled" : "failed";
            return new Backup(started, actor, topics, bytes, now, result, describe(failure));
        }
    }

    /** Tells the audit trail that the backup did not take place. */
    static final class ClientGoneException extends NotAppliedException {

        private static final long serialVersionUID = 1L;

        ClientGoneException(IOException cause) {
            super("the client stopped reading", cause);
        }
    }

    private final SyncBackups backups;
    private final SyncAdmin admin;
    private final TimeSource time;

    /** Only the thread that has set the running backup changes the status. */
    private final AtomicReference<Status> status = new AtomicReference<>(new Status(null, null));

    public SyncBackupEndpoint(SyncBackups backups, SyncAdmin admin, TimeSource time) {
        this.backups = backups;
        this.admin = admin;
        this.time = time;
    }

    @ReadOperation
    Report status() {
        Status own = own();
        return CompletableFuture.completedFuture(backups)
                .thenCompose(SyncBackups::historyAsync)
                .orTimeout(HISTORY_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .handle((history, failure) -> new Report(own.running(), own.last(), history))
                .join();
    }

    private Status own() {
        return requireNonNull(status.get());
    }

    /**
     * Writes an audited backup.
     *
     * @throws RejectedException if another one is running
     * @throws ClientGoneException if the stream fails
     */
    void backUp(OutputStream out, String actor, String reason, boolean allowReadOnly) {
        Status idle = own();
        Backup started = new Backup(time.instant(), actor, 0, 0, null, null, null);
        if (idle.running() != null || !status.compareAndSet(idle, new Status(started, idle.last()))) {
            throw new RejectedException("this node is already making a backup");
        }
        Throwable failure = null;
        try {
            SyncBackups source = allowReadOnly ? backups.allowingReadOnly() : backups;
            admin.audit(allowReadOnly ? READ_ONLY_ACTION : ACTION, actor, reason, () -> write(source, out));
        } catch (RuntimeException | Error e) {
            failure = e;
            throw e;
        } finally {
            boolean isInvalid = failure instanceof IllegalArgumentException;
            status.set(isInvalid ? idle : new Status(null, running().ended(time.instant(), failure)));
        }
    }

    private void write(SyncBackups source, OutputStream out) {
        try {
            BackupSummary summary = source.withProgress(progress -> report(progress.topics(), progress.bytes()))
                    .backUp(out);
            report(summary.topics(), summary.fileBytes());
        } catch (IOException e) {
            throw new ClientGoneException(e);
        }
    }

    private void report(long topics, long bytes) {
        status.set(new Status(running().at(topics, bytes), own().last()));
    }

    private Backup running() {
        return requireNonNull(own().running());
    }

    Instant now() {
        return time.instant();
    }

    /** The message of a foreign exception might contain a value. */
    private static String describe(Throwable failure) {
        return failure instanceof SyncException
                ? String.valueOf(failure.getMessage())
                : failure.getClass().getName();
    }
}
