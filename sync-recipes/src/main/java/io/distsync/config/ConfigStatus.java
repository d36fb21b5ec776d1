package io.distsync.config;

import io.distsync.backend.FeedState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The state of a {@link LiveConfig}.
 *
 * @param active the documents from which the current object was bound
 * @param latest the newest documents that this node has received
 * @param problems the reasons why this node rejects the newest documents; empty if it uses them
 * @param feed whether this node receives the changes of the store
 * @param applied the number of changes that this node has applied
 * @param rejected the number of changes that this node has rejected
 * @param lostVersions the profiles whose documents the store has lost or rewound, each with the newest version that this
 *     node had seen. The next change of a profile removes it
 */
public record ConfigStatus(
        ConfigSnapshot active,
        ConfigSnapshot latest,
        List<String> problems,
        FeedState feed,
        long applied,
        long rejected,
        Map<String, Long> lostVersions) {

    public ConfigStatus {
        problems = List.copyOf(problems);
        lostVersions = Map.copyOf(lostVersions);
    }

    /** Creates a status without lost versions. */
    public ConfigStatus(
            ConfigSnapshot active,
            ConfigSnapshot latest,
            List<String> problems,
            FeedState feed,
            long applied,
            long rejected) {
        this(active, latest, problems, feed, applied, rejected, Map.of());
    }

    ConfigStatus afterApplying(ConfigSnapshot snapshot) {
        long count = snapshot.equals(active) ? applied : applied + 1;
        return new ConfigStatus(snapshot, snapshot, List.of(), feed, count, rejected, lostVersionsAfter(snapshot));
    }

    ConfigStatus afterRejecting(ConfigSnapshot snapshot, List<String> reasons) {
        return new ConfigStatus(active, snapshot, reasons, feed, applied, rejected + 1, lostVersionsAfter(snapshot));
    }

    ConfigStatus afterFallingBackTo(ConfigSnapshot snapshot) {
        return new ConfigStatus(snapshot, latest, problems, feed, applied + 1, rejected, lostVersions);
    }

    ConfigStatus withFeed(FeedState state) {
        return new ConfigStatus(active, latest, problems, state, applied, rejected, lostVersions);
    }

    private Map<String, Long> lostVersionsAfter(ConfigSnapshot snapshot) {
        Map<String, Long> lost = new HashMap<>(lostVersions);
        for (ConfigDocument known : latest.documents()) {
            long stored = snapshot.document(known.profile()).version();
            if (stored < known.version()) {
                lost.merge(known.profile(), known.version(), Math::max);
            } else if (stored > known.version()) {
                lost.remove(known.profile());
            }
        }
        return lost;
    }
}
