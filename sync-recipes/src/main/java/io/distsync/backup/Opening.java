package io.distsync.backup;

import io.distsync.backend.FenceListing;
import io.distsync.backend.History;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicDetails;
import io.distsync.backend.TopicOptions;
import io.distsync.internal.recipe.inventory.StoreAccess;
import io.distsync.version.Limits;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The first reads of a topic, which a backup sends ahead for several topics. They are all that a small topic needs.
 *
 * @param fences the first fences, which were read after the page
 * @param log the start of the log, if the backup keeps the log
 */
record Opening(
        TopicDetails details,
        Reading reading,
        FenceListing fences,
        @Nullable History log) {

    /** Small, because the openings of a whole window are in memory. */
    private static final int BYTES = 128 * 1024;

    Page page() {
        return reading.page();
    }

    /**
     * Returns the options to restore. A removed topic has an idle time only while it is empty, so entries from before or after
     * that moment must not receive it.
     */
    TopicOptions options() {
        return details.entries() == 0 && !page().entries().isEmpty()
                ? details.options().withIdleMillis(Long.MAX_VALUE)
                : details.options();
    }

    /** Reads in two round trips. The result is empty if the store has dropped the topic. */
    static CompletionStage<Optional<Opening>> read(StoreRequests store, String topic) {
        CompletionStage<Optional<TopicDetails>> described = store.admin().describe(topic);
        return store.read(topic, Selection.first("", Limits.MAX_PAGE), BYTES)
                .thenCompose(reading -> described.thenCompose(details -> details.isEmpty()
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : readRest(store, topic, details.get(), reading)));
    }

    private static CompletionStage<Optional<Opening>> readRest(
            StoreRequests store, String topic, TopicDetails details, Reading reading) {
        CompletionStage<FenceListing> fences = store.admin().listFences(topic, null, Limits.MAX_PAGE);
        if (!keepsLog(details) || reading.page().more()) {
            return fences.thenApply(first -> Optional.of(new Opening(details, reading, first, null)));
        }
        return fences.thenCombine(
                store.backend().history(topic, details.oldest(), isSmall(details) ? Limits.MAX_PAGE : 1),
                (first, log) -> Optional.of(new Opening(details, reading, first, log)));
    }

    static boolean keepsLog(TopicDetails details) {
        return details.options().retention().changes() == Long.MAX_VALUE;
    }

    /** Returns whether a full page of the log is known to be small. */
    static boolean isSmall(TopicDetails details) {
        return !details.options().logPayloads() || (details.bytes() >= 0 && details.bytes() <= StoreAccess.PAGE_BYTES);
    }
}
