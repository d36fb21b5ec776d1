package io.distsync.backend;

import io.distsync.error.RejectedException;
import io.distsync.version.Version;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The operations that the inventory, backups, restores and the removal of topics need in addition to those of {@link SyncBackend}.
 *
 * <p>Threads and failures follow the rules of {@code SyncBackend}. Each call does a bounded amount of work in the store, so it
 * does not delay commits. A read reflects every commit that completed before the call. No read creates a topic, or counts as a
 * use that restarts its idle time.
 */
public interface StoreAdmin {

    /**
     * Lists the topics that have a change or a fence.
     *
     * <p>The order is unspecified. A topic that exists from the first page to the last one is listed at least once. A page may
     * be short or empty although more pages follow, and it may exceed the limit if the store cannot split it.
     *
     * @param cursor {@link TopicListing#next()} of the previous page with the same filter, or {@code null} for the first page.
     *     Any node of the cluster accepts it
     * @param limit the number of names that the caller wants, from 1 to {@link io.distsync.version.Limits#MAX_PAGE}
     * @throws IllegalArgumentException if the cursor is malformed
     */
    CompletionStage<TopicListing> listTopics(TopicFilter filter, @Nullable String cursor, int limit);

    /** Describes a topic. The result is empty if the topic has neither a change nor a fence. */
    CompletionStage<Optional<TopicDetails>> describe(String topic);

    /**
     * Counts the entries that a read would find. The result is empty if only a read of all keys can tell, which is the default for a topic
     * with leases.
     */
    default CompletionStage<OptionalLong> count(String topic) {
        return describe(topic)
                .thenApply(details -> details.isPresent() && details.get().longestLeaseMillis() > 0
                        ? OptionalLong.empty()
                        : OptionalLong.of(details.map(TopicDetails::entries).orElse(0L)));
    }

    /**
     * Reads entries as {@link SyncBackend#read} does, but ends the page after the entry that brings the size of its payloads
     * to {@code maxBytes}. {@link Page#more()} is then true, unless nothing else is selected. For a selection of keys, the keys
     * behind the last entry of such a page are unread.
     */
    CompletionStage<Page> peek(String topic, Selection selection, int maxBytes);

    /**
     * Reads entries as {@link #peek} does, together with the remaining times of their leases. The default reports no times, so a
     * backup omits all entries with a time to live and logs a warning.
     */
    default CompletionStage<TimedPage> peekTimed(String topic, Selection selection, int maxBytes) {
        return peek(topic, selection, maxBytes).thenApply(page -> new TimedPage(page, Map.of()));
    }

    /**
     * Returns a position from which {@link SyncBackend#history} returns at least the given number of the latest changes, or the
     * whole log if it is shorter. The default is the start of the log. A store with long logs returns a position near the head.
     *
     * @param changes from 1 to {@link io.distsync.version.Limits#MAX_PAGE}
     */
    default CompletionStage<Version> positionBefore(String topic, int changes) {
        return describe(topic)
                .thenApply(details -> details.map(TopicDetails::oldest).orElse(Version.ABSENT));
    }

    /**
     * Lists the fences of a topic, under the same rules for order, cursor and limit as {@link #listTopics}.
     *
     * @throws IllegalArgumentException if the cursor is malformed
     */
    CompletionStage<FenceListing> listFences(String topic, @Nullable String cursor, int limit);

    /**
     * Stores one part of a restored topic atomically, with the versions that the part names. Nothing is broadcast.
     *
     * <p>The store counts the parts of a topic until the last one. It applies the part whose index is next, and part 0 only to a
     * topic that {@link #describe} does not find. It ignores an earlier part, and every part for a topic that exists and is not
     * being loaded. A restore can therefore repeat its parts, and a delayed one cannot overwrite a later commit. A part that
     * skips an index or does not continue the loaded log fails with {@link io.distsync.error.RejectedException}, and so does a
     * commit to a topic that is being loaded.
     *
     * <p>After the last part, the topic behaves as if the store had written it. Its next change continues the revisions and
     * links, in an epoch above that of the head. The store does not remember the request ids of the loaded log.
     *
     * <p>The lease of an entry starts when its part is applied, but no entry expires before the last part.
     *
     * @return whether the part was applied
     */
    CompletionStage<Boolean> load(TopicPart part);

    /**
     * Ensures that every later change of every topic has at least this epoch, including topics that do not exist yet. The
     * minimum is as durable as a commit.
     */
    CompletionStage<Void> raiseEpoch(long minimum);

    /**
     * Returns an upper bound for the epochs that the store remembers apart from its topics: those of dropped topics, and a raised
     * minimum. A backup needs it if a clock has been ahead. The default is 0, which leaves the backup to rely on the wall
     * clock.
     */
    default CompletionStage<Long> readEpochFloor() {
        return CompletableFuture.completedFuture(0L);
    }

    /**
     * Returns whether the store has no memory for a write to this topic. An operator's action then fails at once, where a commit
     * would be retried until its timeout. The default is false, which suits a store that rejects such a commit permanently.
     */
    default CompletionStage<Boolean> isFull(String topic) {
        return CompletableFuture.completedFuture(false);
    }

    /**
     * Discards the log of a topic that has no entries, and gives the topic an idle time. The store then drops it like any idle
     * topic, unless a commit sets other options first. The call has no effect if the topic is absent, has an entry, is being
     * loaded or has another head. It is therefore safe to repeat, and a call with {@link Version#ABSENT} only tests whether the
     * store can purge.
     *
     * <p>The head and the fences remain. So does the last commit if it has only deletions, so that subscribers can receive it. A
     * retry of a discarded commit is {@link CommitResult.TooOld}. The default fails with {@link RejectedException}.
     *
     * @param idleMillis the {@linkplain TopicOptions#idleMillis() idle time}, from 1 ms to 1 day
     * @return whether the topic was purged
     */
    default CompletionStage<Boolean> purge(String topic, Version head, long idleMillis) {
        return CompletableFuture.failedFuture(new RejectedException(
                "topic '" + topic + "' cannot be removed, because the backend does not implement StoreAdmin.purge"));
    }

    /**
     * Opens a snapshot of a moment during this call, which the caller closes. Unlike the other methods, this one blocks for a bounded
     * time, and throws its failures. The default is empty, so a backup reads each topic at another moment.
     *
     * @throws io.distsync.error.NotAppliedException if the store is unavailable
     */
    default Optional<StoreSnapshot> openSnapshot() {
        return Optional.empty();
    }

    /**
     * Opens a snapshot as {@link #openSnapshot} does, if the other operations refuse the server because it is read-only. Otherwise,
     * and by default, the result is empty. The call writes nothing, and does not make the server count as reachable.
     *
     * @throws RejectedException if the snapshot would lack a commit of this server
     */
    default Optional<StaleSnapshot> openStaleSnapshot() {
        return Optional.empty();
    }
}
