package io.distsync.backend.support;

import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.error.RejectedException;
import io.distsync.version.Limits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Computes the effects of a commit without applying it. */
public final class MutationRules {

    /** The values of a topic before a commit. */
    @FunctionalInterface
    public interface Payloads {

        /** Returns the value of the key, or {@code null} if the entry does not exist. */
        @Nullable
        Payload payload(String key);
    }

    private MutationRules() {}

    /**
     * Passes each key that a check or a mutation names to the action, in order and with repetitions. The store expires
     * these entries, if they are overdue, before it evaluates the checks. Sequential keys and fences do not count.
     */
    public static void forEachKey(Commit commit, Consumer<String> action) {
        for (Check check : commit.checks()) {
            if (check instanceof Check.VersionIs versionIs) {
                action.accept(versionIs.key());
            } else if (check instanceof Check.Exists exists) {
                action.accept(exists.key());
            }
        }
        for (Mutation mutation : commit.mutations()) {
            if (mutation instanceof Mutation.Put put) {
                action.accept(put.key());
            } else if (mutation instanceof Mutation.Delete delete) {
                action.accept(delete.key());
            } else if (mutation instanceof Mutation.Add add) {
                action.accept(add.key());
            }
        }
    }

    /**
     * Returns how many mutations will cause a change. The store needs this dry run because a commit is atomic, and because
     * each change carries the size of its commit.
     *
     * @param revision the revision before the commit
     * @throws RejectedException if an addition would fail
     */
    public static int countChanges(Commit commit, Payloads stored, long revision) {
        List<Mutation> mutations = commit.mutations();
        if (!hasDeleteOrAdd(mutations)) {
            return mutations.size();
        }
        Map<String, @Nullable Payload> written = new HashMap<>();
        int effective = 0;
        for (Mutation mutation : mutations) {
            if (mutation instanceof Mutation.Put put) {
                written.put(put.key(), put.payload());
            } else if (mutation instanceof Mutation.PutSequential put) {
                written.put(put.key(revision + effective + 1), put.payload());
            } else if (mutation instanceof Mutation.Add add) {
                written.put(add.key(), sum(commit.topic(), add, currentPayload(stored, add.key(), written)));
            } else {
                String key = ((Mutation.Delete) mutation).key();
                if (currentPayload(stored, key, written) == null) {
                    continue;
                }
                written.put(key, null);
            }
            effective++;
        }
        return effective;
    }

    private static boolean hasDeleteOrAdd(List<Mutation> mutations) {
        for (int i = 0; i < mutations.size(); i++) {
            Mutation mutation = mutations.get(i);
            if (mutation instanceof Mutation.Delete || mutation instanceof Mutation.Add) {
                return true;
            }
        }
        return false;
    }

    private static @Nullable Payload currentPayload(
            Payloads stored, String key, Map<String, @Nullable Payload> written) {
        return written.containsKey(key) ? written.get(key) : stored.payload(key);
    }

    /**
     * Returns the result of an addition. An absent entry counts as 0.
     *
     * @throws RejectedException if the entry is not an integer or the sum is out of range
     */
    public static Payload sum(String topic, Mutation.Add add, @Nullable Payload current) {
        long sum;
        try {
            sum = Math.addExact(current == null ? 0 : current.integer(), add.delta());
        } catch (NumberFormatException e) {
            throw new RejectedException("entry '" + add.key() + "' of topic '" + topic + "' holds no decimal integer");
        } catch (ArithmeticException e) {
            throw new RejectedException(outOfRange(topic, add));
        }
        if (sum > Limits.MAX_INTEGER || sum < -Limits.MAX_INTEGER) {
            throw new RejectedException(outOfRange(topic, add));
        }
        return Payload.ofInteger(sum);
    }

    private static String outOfRange(String topic, Mutation.Add add) {
        return "adding " + add.delta() + " to entry '" + add.key() + "' of topic '" + topic
                + "' would leave the range of ±" + Limits.MAX_INTEGER;
    }
}
