package io.distsync.simulation;

import io.distsync.MapReplica;
import io.distsync.SyncMap;
import io.distsync.Versioned;
import io.distsync.backend.Change;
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
            checkFromTimeToTime();
        });
    }

    private void checkFromTimeToTime() {
        if (isOpen() && !workload.isStopped()) {
            Map<String, Version> entries = entries();
            if (isSteady()) {
                int moment = journal.momentOf(position());
                checkEqualsStore(entries, moment, key -> !peers.feed.hasRequestSince(key, moment + 1), "F53");
            }
            node.process.after(world.between(1, 4_000), this::checkFromTimeToTime);
        }
    }

    @Override
    boolean isAwaitedDuringReload() {
        return false;
    }

    @Override
    @Nullable
    Change lastChangeFromFeed() {
        return madeWhileCurrent(position());
    }

    @Override
    void checkShowsCommit(Change change, String guarantee) {
        Version end = journal.endOfCommit(change);
        check(position().revision() >= end.revision(), guarantee, "is at %s, before %s", position(), end);
        checkIsNotBehind(change.key(), Objects.requireNonNull(read(change.key())), journal.momentOf(end), guarantee);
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

    /** Also checks that the other reads agree with the entries. */
    private Map<String, Version> entries() {
        MapReplica<Value> loaded = Objects.requireNonNull(replica);
        Map<String, Version> versions = new HashMap<>();
        loaded.entries().forEach((key, entry) -> {
            ledger.checkIsStored(node, key, entry);
            versions.put(key, entry.version());
        });
        check(loaded.size() == versions.size(), "F53", "counts %d of %d entries", loaded.size(), versions.size());
        check(versions.keySet().equals(loaded.keys()), "F53", "has other keys than entries");
        for (String key : journal.keys()) {
            Version found = loaded.get(key).map(Versioned::version).orElse(null);
            check(Objects.equals(found, versions.get(key)), "F53", "finds '%s' at %s, unlike its entries", key, found);
        }
        return versions;
    }
}
