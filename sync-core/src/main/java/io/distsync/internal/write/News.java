package io.distsync.internal.write;

import io.distsync.backend.Change;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.History;
import io.distsync.internal.call.Throttle;
import io.distsync.internal.call.TopicClient;
import io.distsync.internal.context.Budget;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the guesses of a large map current. When the replies show that other nodes have changed it, the node reads their changes from the log.
 * It does so only while the {@link EntryCache} saves enough reads, so an idle node downloads nothing. Only steps use this class.
 */
final class News {

    /** A saved read is worth this many small changes. */
    private static final int CHANGES_PER_READ = 16;

    private static final int BYTES_PER_CHANGE = 512;
    private static final int MAX_CREDIT = 16_384;
    private static final long PAUSE_NANOS = 100_000_000;

    /** A read of the log waits for a change of one in this many cached entries, or for a full commit. */
    private static final int ENTRIES_PER_CHANGE = 64;

    private final TopicClient<?> client;
    private final Slots slots;
    private final EntryCache cache;
    private final Requests requests;

    /** The node has seen or missed all changes up to here. */
    private Version position = Version.ABSENT;

    /** The number of changes that the node may read. Large changes leave a debt. */
    private long credit;

    private long repliedNanos;
    private boolean isReading;

    News(TopicClient<?> client, Slots slots, Requests requests) {
        this.client = client;
        this.slots = slots;
        this.cache = slots.table.cache;
        this.requests = requests;
    }

    /** Gives a slot without a guess its cached entry. After a pause, only one write relies on the cache, until its reply shows the lag. */
    void recall(WriteSlot<Write<?>> slot, String key) {
        long earned = cache.contains(key) ? CHANGES_PER_READ : -Math.min(CHANGES_PER_READ, Math.max(0, credit));
        credit = Math.min(MAX_CREDIT, credit + earned);
        if (earned > 0 && (slots.pendingCount() == 1 || client.context().time().nanos() - repliedNanos < PAUSE_NANOS)) {
            slots.table.store(slot, cache.guess(key));
        }
    }

    void onCommitted(Committed reply) {
        repliedNanos = cache.size() == 0 ? 0 : client.context().time().nanos();
        for (int i = 0; i < reply.outcomes().size(); i++) {
            Change own = reply.outcome(i);
            position = own != null && own.version().revision() == position.revision() + 1 ? own.version() : position;
        }
    }

    /** Returns the next read of the log, or {@code null}. */
    Steps.@Nullable Request next() {
        long lag = requests.head().revision() - position.revision();
        if (isReading || (lag >= 0 && lag <= Math.min(cache.size() / ENTRIES_PER_CHANGE, Limits.MAX_MUTATIONS))) {
            return null;
        }
        Throttle throttle = client.throttle();
        if (lag < 0 || lag > credit || throttle == null || throttle.isBusy()) {
            credit = Math.min(0, credit);
            skip();
            return null;
        }
        isReading = true;
        return () -> CompletableFuture.completedFuture(position)
                .thenCompose(after -> client.context()
                        .backend()
                        .history(client.format().topic().name(), after, Limits.MAX_PAGE))
                .handle((history, failure) -> () -> onReply(history));
    }

    private void onReply(@Nullable History history) {
        isReading = false;
        if (history instanceof History.Changes page && !page.changes().isEmpty()) {
            for (Change change : page.changes()) {
                credit -= 1 + Budget.sizeOf(change.payload()) / BYTES_PER_CHANGE;
                position = change.version().isNewerThan(position) ? change.version() : position;
                WriteSlot<Write<?>> slot = slots.table.find(change.key());
                if (slot == null) {
                    cache.renew(change);
                } else {
                    slots.learnIfNewer(slot, change.version(), change.payload());
                }
            }
            requests.onPosition(position);
        } else {
            skip();
        }
    }

    private void skip() {
        cache.missed += Math.abs(requests.head().revision() - position.revision());
        position = requests.head();
    }
}
