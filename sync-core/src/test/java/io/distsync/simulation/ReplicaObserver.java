package io.distsync.simulation;

import io.distsync.MapReplica;
import io.distsync.SyncMap;
import io.distsync.version.Version;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A replica of the whole map. */
final class ReplicaObserver extends ViewObserver {

    private @Nullable MapReplica<Value> replica;

    ReplicaObserver(TopicWorkload workload, SimulatedNode node, SyncMap<Value> map) {
        super(workload, node, "replica");
        var unused = map.replicaAsync().thenAccept(loaded -> {
            replica = loaded;
            onOpened(loaded);
        });
    }

    /** Returns the position of the replica, or {@link Version#ABSENT} while it is opening. */
    Version position() {
        return replica == null ? Version.ABSENT : replica.version();
    }

    @Override
    boolean isCurrent() {
        return replica != null && replica.status().isCurrent();
    }

    @Override
    @Nullable
    Version read(String key) {
        return replica == null ? null : versionOf(replica.get(key).orElse(null));
    }

    /** The node's own writes may be ahead of the position. A replica shows a lost one until its feed has connected again. */
    @Override
    void checkContents(int since) {
        long link = position().link();
        int moment = journal.momentsOfHead(head -> head.link() == link, since)
                .findFirst()
                .orElse(Journal.NEVER);
        check(
                moment != Journal.NEVER,
                "F17",
                "is current at %s, where the store has not been since %s",
                position(),
                journal.headAt(since));
        if (moment != Journal.NEVER) {
            checkIsNotBehind(entries(), journal.hasLossAfter(since) ? since : moment, key -> true, "F5");
        }
    }

    @Override
    void onInterrupted() {
        if (world.store.hasLostCommitsSince(position())
                && !journal.isLost(position())
                && entries().values().stream().anyMatch(journal::isLost)) {
            world.reach(Situation.LOST_OWN_WRITE);
        }
    }

    @Override
    void checkAtRest() {
        checkHasReached(journal.now());
    }

    private Map<String, Version> entries() {
        Map<String, Version> versions = new HashMap<>();
        Objects.requireNonNull(replica).entries().forEach((key, entry) -> {
            ledger.checkIsStored(node, key, entry);
            versions.put(key, entry.version());
        });
        return versions;
    }
}
