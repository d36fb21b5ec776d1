package io.distsync.backup;

import io.distsync.backend.Entry;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Selection;
import io.distsync.internal.recipe.inventory.StoreAccess;
import io.distsync.version.Limits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The topics that nodes write just by running. A store cannot load a topic that exists, so a restore replaces their entries with commits. */
final class Bookkeeping {

    /** Events, configuration and counters are data. So are the topics of an unknown recipe. */
    private static final List<String> PREFIXES = List.of(
            "sync.",
            "projection:",
            "readmodel:",
            "shards:",
            "election:",
            "registry:",
            "lock:",
            "semaphore:",
            "held:",
            "queue-notices:",
            "counter:leased:");

    private Bookkeeping() {}

    static boolean includes(String topic) {
        return PREFIXES.stream().anyMatch(topic::startsWith);
    }

    /** Returns the topics with a renewable lease, which shows that a node runs or has just been killed. */
    static List<String> lockedTopics(StoreRequests store) {
        List<String> held = new ArrayList<>();
        store.forEachTopic("", topic -> {
            if (!topic.equals(RestoreMarker.TOPIC)
                    && store
                            .peek(topic, Selection.first("", Limits.MAX_PAGE), StoreAccess.PAGE_BYTES)
                            .entries()
                            .stream()
                            .anyMatch(Bookkeeping::hasHolder)) {
                held.add(topic);
            }
        });
        return held;
    }

    private static boolean hasHolder(Entry entry) {
        String lease = entry.leaseId();
        return lease != null && !new LeaseRule.Set(lease, 1).isFixed();
    }

    /** Gives the topics the saved entries. Higher fences and running minimum holds remain. The call is safe to repeat. */
    static void replace(Set<String> names, SavedTopics topics, CheckedWrites writes, int batchBytes)
            throws IOException {
        for (String name : names) {
            Optional<SavedTopics.Saved> saved = topics.find(name);
            Set<String> keys = saved.map(each -> each.versions().keySet()).orElse(Set.of());
            writes.delete(name, entry -> entry.leaseId() == null && !keys.contains(entry.key()));
            saved.ifPresent(writes::raiseFences);
        }
        topics.forEachBatch(
                batchBytes,
                (saved, batch) -> writes.put(
                        saved,
                        batch,
                        each -> each.stored() == null || each.stored().leaseId() == null));
    }
}
