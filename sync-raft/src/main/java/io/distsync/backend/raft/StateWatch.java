package io.distsync.backend.raft;

import io.distsync.backend.raft.internal.RaftLogEvent;
import io.distsync.backend.raft.internal.disk.Peer;
import io.distsync.backend.raft.internal.disk.Settings;
import io.distsync.backend.raft.internal.state.StateDigest;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports a state that approaches its quota, or that differs from the state of another member. */
final class StateWatch {

    /* Threads. The supervisor checks the size, and I/O threads report digests. Any thread may read the problem. */

    private static final Logger log = LoggerFactory.getLogger(StateWatch.class);

    private static final double WARNING_SHARE = 0.8;

    /** The state must shrink below this share before the next warning. */
    private static final double RELAXED_SHARE = 0.75;

    private final Settings settings;

    /** The members that differed in their latest comparison. */
    private final Set<Peer> differences = ConcurrentHashMap.newKeySet();

    private volatile @Nullable String sizeProblem;

    StateWatch(Settings settings) {
        this.settings = settings;
    }

    @Nullable
    String problem() {
        List<String> names = differences.stream().map(Peer::name).sorted().toList();
        return names.isEmpty() ? sizeProblem : "the state of this member differs from the state of " + names;
    }

    void poll(RunningGroup group) {
        differences.retainAll(group.membership().peers());
        long bytes = group.topics().bytes();
        long quota = settings.quotaBytes();
        boolean warned = sizeProblem != null;
        if (bytes < quota * (warned ? RELAXED_SHARE : WARNING_SHARE)) {
            sizeProblem = null;
            return;
        }
        sizeProblem = "the state has " + bytes + " bytes, and commits that enlarge it fail at the quota of " + quota
                + " bytes";
        if (!warned) {
            RaftLogEvent.STATE_LARGE.on(log).log("Raft member '{}' is nearly full: {}", settings.name(), sizeProblem);
        }
    }

    /** Compares two digests, if they belong to the same log entry. */
    void compare(@Nullable StateDigest own, Peer peer, @Nullable StateDigest other) {
        if (own == null || other == null || own.index() != other.index()) {
            return;
        }
        if (own.equals(other)) {
            differences.remove(peer);
        } else if (differences.add(peer)) {
            RaftLogEvent.STATE_DIFFERS
                    .on(log)
                    .log(
                            "Raft members '{}' and '{}' have different states at log index {}",
                            settings.name(),
                            peer.name(),
                            own.index());
        }
    }
}
