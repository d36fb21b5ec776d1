package io.distsync.internal.read;

import io.distsync.backend.Change;
import io.distsync.backend.History;
import io.distsync.internal.backend.feed.Commits;
import io.distsync.internal.concurrent.Backoff;
import io.distsync.internal.context.ServiceContext;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads a range of the log at the pace of one listener, with one page in memory. Only the listener's task uses an instance. */
final class LogReplay {

    private static final Logger log = LoggerFactory.getLogger(LogReplay.class);

    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(2));

    /** Each page is sized by the changes of the previous one. */
    private static final long PAGE_BYTES = 1 << 20;

    private final String topic;
    private final Version end;
    private final Runnable onReply;
    private final ServiceContext context;
    private final Queue<List<Change>> page = new ArrayDeque<>();
    private volatile Version position;
    private @Nullable CompletableFuture<History> read;
    private int limit = 1;
    private int failures;
    private boolean failed;

    LogReplay(String topic, Version after, Version end, Runnable onReply, ServiceContext context) {
        this.topic = topic;
        this.position = after;
        this.end = end;
        this.onReply = onReply;
        this.context = context;
    }

    /** Returns the next commit, or {@code null} if the replay has ended or waits for the store. */
    @Nullable
    List<Change> poll() {
        while (!isComplete() && !failed) {
            if (!end.isNewerThan(position)
                    || (!page.isEmpty() && page.element().get(0).version().isNewerThan(end))) {
                failed = true; // The end belongs to another history.
            } else if (!page.isEmpty()) {
                return takeCommit();
            } else if (read == null) {
                read = request();
                var unused = read.whenComplete((reply, failure) -> onReply.run());
            } else if (read.isDone()) {
                accept(read);
            } else {
                break;
            }
        }
        return null;
    }

    /** A new epoch alone does not move a position. */
    boolean isComplete() {
        return position.link() == end.link() && position.revision() == end.revision();
    }

    /** Returns whether the log lacks a part of the range. */
    boolean hasFailed() {
        return failed;
    }

    long remaining() {
        return Math.max(1, end.revision() - position.revision());
    }

    /** The end lies inside a commit if the later changes of that commit are out of the listener's scope. */
    private List<Change> takeCommit() {
        List<Change> commit = page.remove();
        if (commit.stream().anyMatch(change -> change.version().equals(end))) {
            commit = commit.stream()
                    .filter(change -> !change.version().isNewerThan(end))
                    .toList();
        }
        position = Commits.end(commit);
        return commit;
    }

    private CompletableFuture<History> request() {
        CompletableFuture<Void> due = new CompletableFuture<>();
        if (failures == 0) {
            due.complete(null);
        } else {
            context.timer().schedule(() -> due.complete(null), BACKOFF.delay(failures - 1));
        }
        Version after = position;
        int changes = limit;
        return due.thenCompose(now -> context.backend().history(topic, after, changes));
    }

    private void accept(CompletableFuture<History> done) {
        read = null;
        History reply;
        try {
            reply = done.join();
        } catch (RuntimeException e) {
            log.debug("Failed to read the log for a slow listener; retrying", e);
            failures++;
            return;
        }
        failures = 0;
        if (reply instanceof History.Changes found && !found.changes().isEmpty()) {
            page.addAll(Commits.split(found.changes()));
            long fitting = PAGE_BYTES * found.changes().size() / Commits.bytes(found.changes());
            limit = (int) Math.max(1, Math.min(Math.min(fitting, 16L * limit), Limits.MAX_PAGE));
        } else {
            failed = true;
        }
    }
}
