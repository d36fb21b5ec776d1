package io.distsync.backup;

import io.distsync.backend.FenceListing;
import io.distsync.backend.StoreSnapshot;
import io.distsync.backend.TimedPage;
import io.distsync.backend.TopicDetails;
import io.distsync.backend.TopicFilter;
import io.distsync.backend.TopicListing;
import io.distsync.internal.recipe.inventory.StoreAccess;
import io.distsync.version.Limits;
import org.jspecify.annotations.Nullable;

/**
 * Copies all topics of a snapshot. They fit together as they did in the store, so they need neither an order nor an inspection.
 *
 * @param wallMillis the time of the snapshot, from which the remaining times of its leases count
 */
record SnapshotCopy(
        StoreSnapshot snapshot,
        long wallMillis,
        int maxPayloadBytes,
        Rules rules,
        BackupWriter writer,
        Runnable onProgress) {

    Tally run() {
        Tally total = new Tally();
        String cursor = null;
        do {
            TopicListing page = snapshot.listTopics(TopicFilter.ALL, cursor, Limits.MAX_PAGE);
            for (String topic : page.topics()) {
                onProgress.run();
                TopicDetails details = snapshot.describe(topic).orElseThrow();
                total.includeEpoch(details.head().epoch());
                if (!rules.isTransient(topic)) {
                    total.add(copy(topic, details));
                }
            }
            cursor = page.next();
        } while (cursor != null);
        return total;
    }

    private Tally copy(String topic, TopicDetails details) {
        Reading reading = read(topic, null);
        FenceListing fences = snapshot.listFences(topic, null, Limits.MAX_PAGE);
        TopicWriter out = new TopicWriter(
                writer,
                topic,
                new Opening(details, reading, fences, null),
                rules.hasHolders(topic),
                item -> onProgress.run());
        out.addUnexpired(reading);
        while (reading.page().more()) {
            reading = read(topic, EntryCut.lastKey(reading.page()));
            out.addUnexpired(reading);
        }
        fences.tokens().forEach(out::fence);
        while (fences.next() != null) {
            fences = snapshot.listFences(topic, fences.next(), Limits.MAX_PAGE);
            fences.tokens().forEach(out::fence);
        }
        if (out.needsLog()) {
            new LogCopy(topic, details, maxPayloadBytes, out)
                    .run(details.head(), (after, limit) -> snapshot.history(topic, after, limit));
        }
        return out.finish(details.head());
    }

    private Reading read(String topic, @Nullable String after) {
        TimedPage page = snapshot.entries(topic, after, StoreAccess.PAGE_BYTES);
        return new Reading(page.page(), page.remainingMillis(), wallMillis);
    }
}
