package io.distsync.backup;

import io.distsync.backend.Change;
import io.distsync.backend.FenceListing;
import io.distsync.backend.History;
import io.distsync.backend.TopicDetails;
import io.distsync.backend.TopicPart;
import io.distsync.error.NotAppliedException;
import io.distsync.error.RejectedException;
import io.distsync.internal.recipe.inventory.StoreAccess;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Sends the parts of a verified file to a store, and confirms that the store has them. Not thread-safe. */
final class PartLoader {

    private final StoreRequests store;
    private final BackupFile file;
    private final Manifest manifest;
    private final int partBytes;
    private final Predicate<String> topics;
    private @Nullable PartAssembler assembler;

    /** The number of entries with a lease that the audit has seen in the current topic. */
    private long expiring;

    /** The store has lost a part that it had accepted, for example in a failover. Loading again repairs that. */
    static final class LostPartException extends NotAppliedException {

        private static final long serialVersionUID = 1L;

        LostPartException(String topic) {
            super("the store has lost a part of topic '" + topic + "'");
        }
    }

    PartLoader(StoreRequests store, BackupFile file, Manifest manifest, int partBytes, Predicate<String> topics) {
        this.store = store;
        this.file = file;
        this.manifest = manifest;
        this.partBytes = partBytes;
        this.topics = topics;
    }

    static int partBytes(StoreRequests store) {
        return Math.min(StoreAccess.PAGE_BYTES, store.backend().info().maxPayloadBytes());
    }

    /** Sends all parts. The store ignores those that it has. */
    void load(Consumer<BackupFile.Position> onProgress) throws IOException {
        StoreRequests.Window window = store.new Window();
        forEachPart(onProgress, part -> {
            if (part.index() > 0) {
                window.drain();
            }
            window.send(() -> store.admin().load(part), applied -> {});
        });
        window.drain();
    }

    /**
     * Checks that each topic is complete and has the head that the file names, apart from expiries. The reply to a part cannot show
     * this, because a store ignores a repeated part just as it ignores a part for the topic of another writer.
     */
    void audit(Consumer<BackupFile.Position> onProgress) throws IOException {
        StoreRequests.Window window = store.new Window();
        forEachPart(onProgress, part -> {
            if (part.index() == 0 && part.head().revision() == 0) {
                requireFences(part);
            }
            expiring = (part.index() == 0 ? 0 : expiring) + part.leaseMillis().size();
            if (part.last()) {
                long expiries = expiring;
                window.send(
                        () -> store.admin().describe(part.topic()),
                        details -> requireComplete(part, details, expiries));
            }
        });
        window.drain();
    }

    private void requireComplete(TopicPart last, Optional<TopicDetails> details, long maxExpiries) {
        if (details.isEmpty()) {
            if (last.options().idleMillis() == Long.MAX_VALUE) {
                throw new LostPartException(last.topic());
            }
            return; // The store has dropped the idle topic.
        }
        if (last.index() > 0 && store.call(() -> store.admin().load(last))) {
            throw new LostPartException(last.topic());
        }
        if (!TopicCopy.isSamePosition(details.get().head(), last.head())
                && !hasOnlyExpired(last, details.get().head(), maxExpiries)) {
            throw foreign(last.topic());
        }
    }

    /** Returns whether expiries explain the changes after the last part, as far as the first page of the log shows. */
    private boolean hasOnlyExpired(TopicPart last, Version head, long maxExpiries) {
        long changes = head.revision() - last.head().revision();
        if (changes < 1 || changes > maxExpiries) {
            return false;
        }
        History log = store.call(() -> store.backend().history(last.topic(), last.head(), Limits.MAX_PAGE));
        return log instanceof History.Changes page
                ? page.changes().stream().allMatch(change -> change.cause() == Change.Cause.EXPIRED)
                : ((History.Gone) log).oldest().revision() > last.head().revision();
    }

    /** A topic without changes has no head that would identify it. */
    private void requireFences(TopicPart first) {
        FenceListing stored = store.firstFences(first.topic());
        if (stored.tokens().isEmpty() && stored.next() == null) {
            return; // The check of the last part reports a missing topic.
        }
        Map<String, Version> missing = new HashMap<>(first.fences());
        store.forEachFence(first.topic(), stored, missing::remove);
        if (!missing.isEmpty()) {
            throw foreign(first.topic());
        }
    }

    private static RejectedException foreign(String topic) {
        return new RejectedException("another writer has created or changed topic '" + topic
                + "'; stop all nodes that do not take part in the restore, and empty the store");
    }

    private void forEachPart(Consumer<BackupFile.Position> onProgress, Consumer<TopicPart> action) throws IOException {
        file.forEachItem(manifest, (item, position) -> {
            if (item instanceof Item.Start start) {
                assembler =
                        topics.test(start.topic()) ? new PartAssembler(start, partBytes, store.time(), action) : null;
            } else if (assembler != null) {
                assembler.add(item);
            }
            onProgress.accept(position);
        });
    }
}
