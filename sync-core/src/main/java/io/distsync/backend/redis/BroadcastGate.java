package io.distsync.backend.redis;

import io.distsync.backend.Change;
import io.distsync.backend.History;
import io.distsync.internal.backend.feed.Commits;
import io.distsync.version.Version;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Admits a broadcast commit of one topic only if Redis has announced its version. Another store may use the same broadcaster,
 * and a copy of this store even continues the same chain. The link of a version depends on the request id, so such commits are
 * never announced here.
 *
 * <p>The commit and its announcement arrive in either order. The gate may forget both at any time, because followers read
 * missing commits from the log. This class is thread-safe.
 */
final class BroadcastGate {

    private static final int MAX_COMMITS = 4_096;
    private static final long MAX_BYTES = 4 << 20;

    private record Held(List<Change> commit, long round) {}

    private final Set<Version> announced = new LinkedHashSet<>();
    private final Map<Version, Held> held = new LinkedHashMap<>();
    private long bytes;
    private long round;

    /** Accepts a head from Redis, and returns its commit if that has already arrived. */
    synchronized @Nullable List<Change> announce(Version head) {
        Held early = held.remove(head);
        if (early != null) {
            bytes -= Commits.bytes(early.commit());
            return early.commit();
        }
        if (announced.add(head) && announced.size() > MAX_COMMITS) {
            announced.remove(announced.iterator().next());
        }
        return null;
    }

    /** Returns whether the commit may be delivered now. Otherwise it waits for its announcement, if there is room. */
    synchronized boolean admit(List<Change> commit) {
        Change last = commit.get(commit.size() - 1);
        if (last.cause() == Change.Cause.EXPIRED) {
            return false; // Without a request id, a copy can reach the same version. Redis publishes expiries in full.
        }
        if (announced.remove(last.version())) {
            return true;
        }
        if (bytes < MAX_BYTES && held.putIfAbsent(last.version(), new Held(commit, round)) == null) {
            bytes += Commits.bytes(commit);
        }
        return false;
    }

    /** Drops the commits that were already waiting at the previous call, and returns the version of the last one. */
    synchronized @Nullable Version dropOverdue() {
        Version dropped = null;
        for (var entries = held.entrySet().iterator(); entries.hasNext(); ) {
            Map.Entry<Version, Held> entry = entries.next();
            if (entry.getValue().round() < round) {
                dropped = entry.getKey();
                bytes -= Commits.bytes(entry.getValue().commit());
                entries.remove();
            }
        }
        round++;
        return dropped;
    }

    synchronized boolean isHolding() {
        return !held.isEmpty();
    }

    /** Forgets the announcements whose commits the followers read from the log. */
    synchronized void forget(Predicate<Version> heads) {
        announced.removeIf(heads);
    }

    /** Returns whether the log lacks a version, although trimming cannot have removed it. */
    static boolean isForeign(Version version, History after) {
        return after instanceof History.Gone gone
                && (version.revision() > gone.oldest().revision()
                        || version.epoch() > gone.head().epoch());
    }
}
