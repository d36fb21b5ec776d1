package io.distsync.backend;

import io.distsync.version.Limits;
import org.jspecify.annotations.Nullable;

/** One write operation in a commit. */
public sealed interface Mutation {

    /** Returns the value to store, or {@code null} if this mutation has no payload. */
    default @Nullable Payload payload() {
        return null;
    }

    /** Returns the effect of this mutation on the lease of its entry. */
    LeaseRule lease();

    /** Creates or replaces an entry. Always uses a revision, even if the value is unchanged. */
    record Put(String key, Payload payload, LeaseRule lease) implements Mutation {
        public Put {
            Limits.checkKey(key);
        }
    }

    /**
     * Creates an entry with a generated key. The key is the prefix followed by the revision of this change, zero-padded
     * to {@link Limits#SEQUENCE_DIGITS} digits, so the keys sort in commit order.
     */
    record PutSequential(String prefix, Payload payload, LeaseRule lease) implements Mutation {
        public PutSequential {
            if (prefix.length() > Limits.MAX_KEY_LENGTH - Limits.SEQUENCE_DIGITS) {
                throw new IllegalArgumentException("prefix of a sequential key must have at most "
                        + (Limits.MAX_KEY_LENGTH - Limits.SEQUENCE_DIGITS) + " characters, but has " + prefix.length());
            }
        }

        /** Returns the key that this mutation generates at the given revision. */
        public String key(long revision) {
            String digits = Long.toString(revision);
            return prefix + "0".repeat(Limits.SEQUENCE_DIGITS - digits.length()) + digits;
        }
    }

    /** Removes an entry and its lease. If the entry does not exist, the mutation has no effect and uses no revision. */
    record Delete(String key) implements Mutation {
        public Delete {
            Limits.checkKey(key);
        }

        @Override
        public LeaseRule lease() {
            return LeaseRule.none();
        }
    }

    /**
     * Adds to a decimal integer. An absent entry counts as 0. An addition never conflicts, and its change carries the
     * sum. The store rejects the whole commit if the entry is not an integer or the sum is outside ±{@link
     * Limits#MAX_INTEGER}.
     */
    record Add(String key, long delta, LeaseRule lease) implements Mutation {
        public Add {
            Limits.checkKey(key);
        }
    }

    /** Returns a {@link Put} that removes any lease of the entry. */
    static Mutation put(String key, Payload payload) {
        return new Put(key, payload, LeaseRule.none());
    }

    /** Returns a {@link Put} with the given effect on the lease. */
    static Mutation put(String key, Payload payload, LeaseRule lease) {
        return new Put(key, payload, lease);
    }

    /** Returns a {@link PutSequential} with the given lease. */
    static Mutation putSequential(String prefix, Payload payload, LeaseRule lease) {
        return new PutSequential(prefix, payload, lease);
    }

    /** Returns a {@link Delete} of the key. */
    static Mutation delete(String key) {
        return new Delete(key);
    }

    /** Returns an {@link Add} that keeps any lease of the entry. */
    static Mutation add(String key, long delta) {
        return new Add(key, delta, LeaseRule.keep());
    }

    /** Returns an {@link Add} with the given effect on the lease. */
    static Mutation add(String key, long delta, LeaseRule lease) {
        return new Add(key, delta, lease);
    }
}
