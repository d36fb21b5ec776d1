package io.distsync;

import io.distsync.backend.Check;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.Selection;
import io.distsync.internal.backend.Selections;
import io.distsync.internal.context.TopicFormat;
import io.distsync.lease.Fence;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Collects the checks and mutations of a commit. Checks see the state before the first mutation, and mutations apply in
 * order. A builder is not thread-safe and is valid only inside the callback that receives it.
 *
 * <p>A method throws {@link IllegalArgumentException} if a value cannot be encoded or is too large, or if the commit would have
 * more than 256 checks or more than 256 mutations.
 */
public final class CommitBuilder<V> {

    private final TopicFormat<V> format;
    private final List<Check> checks = new ArrayList<>();
    private final List<Mutation> mutations = new ArrayList<>();
    private Selection selection = Selection.none();
    private long payloadBytes;

    CommitBuilder(TopicFormat<V> format) {
        this.format = format;
    }

    /** Requires the entry to have exactly this version. {@link Version#ABSENT} requires an absent entry. */
    public CommitBuilder<V> expect(String key, Version version) {
        return check(Check.versionIs(key, version));
    }

    /** Requires the entry to be absent. */
    public CommitBuilder<V> expectAbsent(String key) {
        return check(Check.absent(key));
    }

    /** Requires the entry to exist. */
    public CommitBuilder<V> expectExists(String key) {
        return check(Check.exists(key));
    }

    /** Requires that the named fence has seen no newer token, and raises the fence to this token. */
    public CommitBuilder<V> fence(String name, Version token) {
        return check(Check.fence(name, token));
    }

    /** Checks and raises each token of the fence, as {@link #fence(String, Version)} does. */
    public CommitBuilder<V> fence(Fence fence) {
        fence.tokens().forEach((name, token) -> fence(name, token.version()));
        return this;
    }

    /** Writes the entry without a lease. */
    public CommitBuilder<V> put(String key, V value) {
        return put(key, value, LeaseOptions.none());
    }

    /** Writes the entry, and applies the lease options. */
    public CommitBuilder<V> put(String key, V value, LeaseOptions lease) {
        return mutate(Mutation.put(key, payload(value), rule(lease)));
    }

    /** Writes a new entry whose key is the prefix followed by the zero-padded revision of this change. */
    public CommitBuilder<V> putSequential(String prefix, V value, LeaseOptions lease) {
        return mutate(Mutation.putSequential(prefix, payload(value), rule(lease)));
    }

    /** Deletes the entry. Deleting an absent entry has no effect. */
    public CommitBuilder<V> delete(String key) {
        return mutate(Mutation.delete(key));
    }

    /**
     * Adds the delta to an entry that holds a decimal integer. An absent entry counts as the initial value, or else as 0. The commit is
     * rejected if the type cannot hold the sum, and refused with {@link IllegalArgumentException} if the type takes no numbers.
     * The entry keeps its lease.
     */
    public CommitBuilder<V> add(String key, long delta) {
        return add(key, delta, LeaseOptions.keep());
    }

    /** Adds the delta as {@link #add(String, long)} does, and applies the lease options. */
    public CommitBuilder<V> add(String key, long delta, LeaseOptions lease) {
        return mutate(Mutation.add(key, delta, rule(lease)));
    }

    /** Reads these entries atomically with the commit: after the mutations, or unchanged after a conflict. */
    public CommitBuilder<V> select(Selection entries) {
        selection = Selections.checkKeys(entries);
        return this;
    }

    List<Check> checks() {
        return checks;
    }

    List<Mutation> mutations() {
        return mutations;
    }

    Selection selection() {
        return selection;
    }

    private CommitBuilder<V> check(Check check) {
        requireCapacity(checks, "checks");
        checks.add(check);
        return this;
    }

    private CommitBuilder<V> mutate(Mutation mutation) {
        requireCapacity(mutations, "mutations");
        payloadBytes = format.addWithinSizeLimit(payloadBytes, mutation.payload());
        mutations.add(mutation);
        return this;
    }

    private static void requireCapacity(List<?> list, String elementName) {
        if (list.size() == Limits.MAX_MUTATIONS) {
            throw new IllegalArgumentException("a commit may have at most " + Limits.MAX_MUTATIONS + " " + elementName);
        }
    }

    private Payload payload(V value) {
        return format.payload(Objects.requireNonNull(value, "value"), null);
    }

    private static LeaseRule rule(LeaseOptions lease) {
        if (lease.choice().dependsOnEntry()) {
            throw new IllegalArgumentException("a commit cannot use ttlOnCreate, because it does not read the entry; "
                    + "use SyncMap.update, or expectAbsent with LeaseOptions.ttl");
        }
        return lease.choice().onCreate();
    }
}
