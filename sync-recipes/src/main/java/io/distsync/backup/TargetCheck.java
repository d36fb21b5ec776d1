package io.distsync.backup;

import io.distsync.backend.BackendInfo;
import io.distsync.backend.FenceListing;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.error.RejectedException;
import io.distsync.internal.recipe.inventory.StoreAccess;
import io.distsync.internal.service.OwnerDeclarations;
import io.distsync.version.Limits;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;

/** Refuses a store that cannot take a backup. It only reads. */
record TargetCheck(StoreRequests store, BackupFile file, Manifest manifest) {

    void requireCapacity() {
        BackendInfo info = store.backend().info();
        Manifest.Maximum largest = manifest.largest();
        if (largest.value() > info.maxPayloadBytes()) {
            throw new RejectedException("topic '" + largest.topic() + "' in " + file + " has a value or commit of "
                    + largest.value() + " bytes, but the store accepts at most " + info.maxPayloadBytes()
                    + "; raise sync.max-payload-size");
        }
        String quota = info.details().get(BackendInfo.QUOTA_BYTES);
        if (quota != null && manifest.stateBytes() > Long.parseLong(quota)) {
            throw new RejectedException("the values in " + file + " have " + manifest.stateBytes()
                    + " bytes, but the quota of the store is " + quota + " bytes; raise the quota");
        }
    }

    /**
     * Returns the topics that are in the way, but hold no data. Topics with only leases are not in the way, unless the file has a topic of
     * the same name.
     *
     * @throws RejectedException if the store has data
     */
    Set<String> findBookkeeping() throws IOException {
        Rules rules = Rules.load();
        NameSet existing = new NameSet();
        Set<String> found = new TreeSet<>();
        store.forEachTopic("", topic -> {
            if (!rules.isTransient(topic) && existing.add(topic) && hasLastingState(topic)) {
                found.add(requireNoData(topic));
            }
        });
        if (!existing.isEmpty()) {
            file.forEachTopicItem(manifest, (topic, item) -> {
                if (item instanceof Item.Start && existing.contains(topic)) {
                    found.add(requireNoData(topic));
                } else if (item instanceof Item.Logged && found.contains(topic) && !Bookkeeping.includes(topic)) {
                    throw notEmpty(topic, ", because the file has the log of that topic");
                }
            });
        }
        return found;
    }

    /** An idle node also leaves topics of the application without entries, for example when a shard raises its fence. */
    private String requireNoData(String topic) {
        if (Bookkeeping.includes(topic)
                || (OwnerDeclarations.ownerOf(topic).isEmpty()
                        && store.peek(topic, Selection.first("", 1), 1)
                                .entries()
                                .isEmpty())) {
            return topic;
        }
        throw notEmpty(topic, "");
    }

    private boolean hasLastingState(String topic) {
        Page page = store.peek(topic, Selection.first("", Limits.MAX_PAGE), StoreAccess.PAGE_BYTES);
        FenceListing fences = store.firstFences(topic);
        return page.more()
                || page.entries().stream().anyMatch(entry -> entry.leaseId() == null)
                || !fences.tokens().isEmpty()
                || fences.next() != null;
    }

    RejectedException notEmpty(String topic, String remedy) {
        return new RejectedException("the store already has topic '" + topic + "', but a restore of " + file
                + " needs an empty store" + remedy);
    }
}
