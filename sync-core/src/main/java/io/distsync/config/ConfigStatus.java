package io.distsync.config;

import io.distsync.backend.FeedState;
import java.util.List;

/**
 * The state of a {@link LiveConfig}.
 *
 * @param active the documents from which the current object was bound
 * @param latest the newest documents that this node has received
 * @param problems the reasons why this node rejects the newest documents; empty if it uses them
 * @param feed whether this node receives the changes of the store
 * @param applied the number of changes that this node has applied
 * @param rejected the number of changes that this node has rejected
 */
public record ConfigStatus(
        ConfigSnapshot active,
        ConfigSnapshot latest,
        List<String> problems,
        FeedState feed,
        long applied,
        long rejected) {

    public ConfigStatus {
        problems = List.copyOf(problems);
    }

    ConfigStatus afterApplying(ConfigSnapshot snapshot) {
        return new ConfigStatus(
                snapshot, snapshot, List.of(), feed, snapshot.equals(active) ? applied : applied + 1, rejected);
    }

    ConfigStatus afterRejecting(ConfigSnapshot snapshot, List<String> reasons) {
        return new ConfigStatus(active, snapshot, reasons, feed, applied, rejected + 1);
    }

    ConfigStatus afterFallingBackTo(ConfigSnapshot snapshot) {
        return new ConfigStatus(snapshot, latest, problems, feed, applied + 1, rejected);
    }

    ConfigStatus withFeed(FeedState state) {
        return new ConfigStatus(active, latest, problems, state, applied, rejected);
    }
}
