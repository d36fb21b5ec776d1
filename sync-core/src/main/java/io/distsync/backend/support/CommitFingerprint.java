package io.distsync.backend.support;

import io.distsync.backend.Change;
import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a commit with a known request id equals the original commit. Retaining whole commits would cost more
 * memory than their changes. The log therefore keeps a digest without the payloads, and payloads are compared with the
 * logged changes.
 */
public final class CommitFingerprint {

    private CommitFingerprint() {}

    /** Returns a hash of the checks and mutations, without the payloads. It is the same in every release. */
    public static long digest(Commit commit) {
        long digest = 1;
        List<Check> checks = commit.checks();
        for (int i = 0; i < checks.size(); i++) {
            digest = 31 * digest + digest(checks.get(i));
        }
        List<Mutation> mutations = commit.mutations();
        for (int i = 0; i < mutations.size(); i++) {
            digest = 31 * digest + digest(mutations.get(i));
        }
        return digest;
    }

    private static long digest(Check check) {
        if (check instanceof Check.VersionIs versionIs) {
            return 3L * versionIs.key().hashCode()
                    + versionIs.version().link()
                    + versionIs.version().revision();
        }
        if (check instanceof Check.Exists exists) {
            return 5L * exists.key().hashCode() + 1;
        }
        Check.Fence fence = (Check.Fence) check;
        return 7L * fence.name().hashCode()
                + 37 * fence.token().epoch()
                + 41 * fence.token().revision()
                + fence.token().link();
    }

    private static long digest(Mutation mutation) {
        if (mutation instanceof Mutation.Put put) {
            return 11L * put.key().hashCode() + digest(put.lease());
        }
        if (mutation instanceof Mutation.PutSequential put) {
            return 13L * put.prefix().hashCode() + digest(put.lease());
        }
        if (mutation instanceof Mutation.Add add) {
            return 17L * add.key().hashCode() + 19 * add.delta() + digest(add.lease());
        }
        return 23L * ((Mutation.Delete) mutation).key().hashCode();
    }

    private static long digest(LeaseRule lease) {
        if (lease instanceof LeaseRule.Set set) {
            return 29L * set.id().hashCode() + set.ttlMillis();
        }
        return lease instanceof LeaseRule.Keep ? 1 : 2;
    }

    /**
     * Returns whether a commit equals the original commit with its request id.
     *
     * @param digest the logged {@linkplain #digest(Commit) digest} of the original
     * @param outcomes the logged change of each mutation of the original, or {@code null} for a mutation without effect. If
     *     a change has no payload, the payload of its mutation is not compared
     */
    public static boolean matches(Commit commit, long digest, List<@Nullable Change> outcomes) {
        List<Mutation> mutations = commit.mutations();
        if (digest(commit) != digest || mutations.size() != outcomes.size()) {
            return false;
        }
        for (int i = 0; i < mutations.size(); i++) {
            Payload payload = mutations.get(i).payload();
            Change outcome = outcomes.get(i);
            Payload applied = outcome == null ? null : outcome.payload();
            if (payload != null && applied != null && !payload.equals(applied)) {
                return false;
            }
        }
        return true;
    }
}
