package io.distsync.backend;

import io.distsync.version.Limits;
import java.time.Duration;
import java.util.UUID;

/** The effect of a write on the lease of its entry. */
public sealed interface LeaseRule {

    /** Keeps the current lease, if there is one, with its remaining time to live. */
    record Keep() implements LeaseRule {
        private static final Keep INSTANCE = new Keep();
    }

    /** Removes the lease, so that the entry does not expire. */
    record None() implements LeaseRule {
        private static final None INSTANCE = new None();
    }

    /** Replaces any current lease with this lease, which starts with its full time to live. */
    record Set(String id, long ttlMillis) implements LeaseRule {

        /** Part of the stored format. The Redis scripts contain the same text. */
        private static final String FIXED_PREFIX = "sync.fixed:";

        public Set {
            if (id.isEmpty() || id.length() > Limits.MAX_KEY_LENGTH) {
                throw new IllegalArgumentException(
                        "lease id must have 1 to " + Limits.MAX_KEY_LENGTH + " characters, but has " + id.length());
            }
            Limits.checkLease(Duration.ofMillis(ttlMillis));
        }

        /** Returns whether this lease is a {@linkplain LeaseRule#fixed fixed period}. */
        public boolean isFixed() {
            return id.startsWith(FIXED_PREFIX);
        }
    }

    /** Returns the rule that keeps the current lease. */
    static LeaseRule keep() {
        return Keep.INSTANCE;
    }

    /** Returns the rule that removes the current lease. */
    static LeaseRule none() {
        return None.INSTANCE;
    }

    /** Returns the rule that grants a lease. The time to live must be from 1 ms to 365 days. */
    static LeaseRule set(String id, Duration ttl) {
        return new Set(id, Limits.checkLease(ttl));
    }

    /**
     * Returns a lease for a fixed period, with a new id. It has no holder that needs time to renew, so a store that
     * suspends expiry after a restart must still end it on time.
     */
    static LeaseRule fixed(Duration period) {
        return set(Set.FIXED_PREFIX + UUID.randomUUID(), period);
    }
}
