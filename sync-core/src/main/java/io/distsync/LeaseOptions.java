package io.distsync;

import io.distsync.backend.LeaseRule;
import io.distsync.internal.backend.LeaseChoice;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Specifies how a write affects the lease of its entry. */
public final class LeaseOptions {

    private static final LeaseOptions KEEP = new LeaseOptions(LeaseChoice.KEEP);
    private static final LeaseOptions NONE = new LeaseOptions(LeaseChoice.NONE);

    private final LeaseChoice choice;

    private LeaseOptions(LeaseChoice choice) {
        this.choice = choice;
    }

    /** Keeps the entry's lease, if any, with its remaining time. */
    public static LeaseOptions keep() {
        return KEEP;
    }

    /** Removes any lease, so the entry stays until it is deleted. */
    public static LeaseOptions none() {
        return NONE;
    }

    /**
     * Expires the entry after the time to live, unless the entry is written again or {@link SyncMap#expire} restarts the time. A restart or failover of Redis does
     * not extend this time.
     */
    public static LeaseOptions ttl(Duration ttl) {
        return new LeaseOptions(LeaseChoice.always(LeaseChoice.timeToLive(ttl)));
    }

    /**
     * Sets a {@linkplain #ttl time to live} if the write creates the entry. An existing entry keeps its lease, so later
     * writes do not postpone the expiry. A {@link CommitBuilder} refuses these options, because it does not read the entry.
     */
    public static LeaseOptions ttlOnCreate(Duration ttl) {
        return new LeaseOptions(new LeaseChoice(LeaseChoice.timeToLive(ttl), LeaseRule.keep()));
    }

    /**
     * Expires the entry after the time to live, unless {@link SyncMap#keepAlive} renews the lease with this id. After
     * a restart or failover of Redis, the holder has the whole time to live to renew it.
     *
     * @param id any text that does not start with {@code sync.fixed:}, which marks the leases of {@link #ttl}
     * @throws IllegalArgumentException if the id is empty or too long, or if the time to live is out of range
     */
    public static LeaseOptions lease(String id, Duration ttl) {
        return new LeaseOptions(LeaseChoice.always(LeaseRule.set(id, ttl)));
    }

    LeaseChoice choice() {
        return choice;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof LeaseOptions that && choice.equals(that.choice);
    }

    @Override
    public int hashCode() {
        return choice.hashCode();
    }

    @Override
    public String toString() {
        if (!(choice.onCreate() instanceof LeaseRule.Set lease)) {
            return choice.equals(LeaseChoice.KEEP) ? "LeaseOptions.keep()" : "LeaseOptions.none()";
        }
        String call =
                choice.dependsOnEntry() ? "ttlOnCreate(" : lease.isFixed() ? "ttl(" : "lease(" + lease.id() + ", ";
        return "LeaseOptions." + call + Duration.ofMillis(lease.ttlMillis()) + ")";
    }
}
