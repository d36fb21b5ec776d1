package io.distsync.backup;

import io.distsync.backend.BackendInfo;
import io.distsync.backend.FenceListing;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.error.RejectedException;
import io.distsync.internal.admin.StoreAccess;
import io.distsync.version.Limits;
import java.io.IOException;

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

    /** Accepts the topics that a node leaves by starting, unless the file has a topic of the same name. */
    void requireEmpty() throws IOException {
        Rules rules = Rules.load();
        NameSet existing = new NameSet();
        store.forEachTopic("", topic -> {
            if (!rules.isTransient(topic) && existing.add(topic) && hasLastingState(topic)) {
                throw notEmpty(topic);
            }
        });
        if (!existing.isEmpty()) {
            file.forEachItem(manifest, (item, position) -> {
                if (item instanceof Item.Start start && existing.contains(start.topic())) {
                    throw notEmpty(start.topic());
                }
            });
        }
    }

    private boolean hasLastingState(String topic) {
        Page page = store.peek(topic, Selection.first("", Limits.MAX_PAGE), StoreAccess.PAGE_BYTES);
        FenceListing fences = store.firstFences(topic);
        return page.more()
                || page.entries().stream().anyMatch(entry -> entry.leaseId() == null)
                || !fences.tokens().isEmpty()
                || fences.next() != null;
    }

    private RejectedException notEmpty(String topic) {
        return new RejectedException(
                "the store already has topic '" + topic + "', but a restore of " + file + " needs an empty store");
    }
}
