package io.distsync.internal.write;

import io.distsync.backend.Change;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.internal.backend.LeaseChoice;
import io.distsync.internal.value.Mutability;
import io.distsync.version.Limits;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Creates, changes, removes or leaves several entries together, as a function decides. The commit checks all of them. */
final class UpdateAll<T> extends FunctionOperation<T, Map<String, T>> {

    private final Consumer<Map<String, T>> function;
    private final LeaseChoice lease;

    /** The keys to which the last run has assigned a value. A key that it has only read keeps its lease. */
    private Set<String> assigned = Set.of();

    // These fields describe the latest draft.
    private Map<String, T> entries = Map.of();
    private final List<Integer> mutationIndexes = new ArrayList<>();

    UpdateAll(
            TopicClient<T> client,
            FunctionCaller caller,
            List<String> keys,
            Consumer<Map<String, T>> function,
            LeaseChoice lease) {
        super(client, caller, keys);
        this.function = function;
        this.lease = lease;
    }

    /** Returns the distinct keys, or throws if a commit cannot have them. */
    static List<String> checkKeys(Collection<String> keys) {
        Set<String> distinct = new LinkedHashSet<>(Objects.requireNonNull(keys, "keys"));
        if (distinct.size() > Limits.MAX_MUTATIONS) {
            throw new IllegalArgumentException(
                    "updateAll takes at most " + Limits.MAX_MUTATIONS + " keys, but has " + distinct.size());
        }
        distinct.forEach(key -> Limits.checkKey(Objects.requireNonNull(key, "key")));
        return List.copyOf(distinct);
    }

    @Override
    boolean dependsOnLease() {
        return lease.onReplace() instanceof LeaseRule.None;
    }

    /** Runs the function once more, as {@link UpdateRun#orRemoval} does, if it may have failed on an immutable value of this node. */
    @Override
    List<@Nullable UpdateRun<T>> runOn(List<@Nullable Payload> stored) {
        Map<String, T> before = new LinkedHashMap<>();
        for (int i = 0; i < stored.size(); i++) {
            Payload payload = stored.get(i);
            if (payload != null) {
                before.put(keys().get(i), payload.value(format()));
            }
        }
        try {
            return runOn(before, stored);
        } catch (UnsupportedOperationException e) {
            Map<String, T> copies = new LinkedHashMap<>();
            boolean mayHelp = false;
            for (Map.Entry<String, T> entry : before.entrySet()) {
                boolean isShared = Mutability.isImmutable(entry.getValue());
                T copy = isShared
                        ? format().decodedCopy(entry.getValue())
                        : Objects.requireNonNull(stored.get(keys().indexOf(entry.getKey())))
                                .value(format());
                copies.put(entry.getKey(), copy);
                mayHelp |= isShared && !Mutability.isImmutable(copy);
            }
            if (!mayHelp) {
                throw e;
            }
            return runOn(copies, stored);
        }
    }

    private List<@Nullable UpdateRun<T>> runOn(Map<String, T> before, List<@Nullable Payload> stored) {
        Map<String, Predicate<T>> isUnchanged = new HashMap<>();
        before.forEach((key, value) -> isUnchanged.put(key, UpdateRun.unchangedFrom(value)));
        NamedEntries<T> named = new NamedEntries<>(client().givenName(), keys(), before);
        var unused = call(
                same -> {
                    function.accept(same);
                    return same;
                },
                named);
        assigned = named.assigned();
        List<@Nullable UpdateRun<T>> results = new ArrayList<>();
        for (int i = 0; i < stored.size(); i++) {
            String key = keys().get(i);
            T after = named.get(key);
            boolean isSame = after != null
                    && isUnchanged.getOrDefault(key, created -> false).test(after);
            results.add(after == null ? null : UpdateRun.ending(format(), stored.get(i), after, isSame));
        }
        return results;
    }

    /** Writes only after all values are encoded, because a draft cannot undo a mutation. */
    @Override
    @Nullable
    Throwable apply(Draft<T> draft, DraftEntry first) {
        keys().forEach(key -> draft.check(draft.entry(key)));
        mutationIndexes.clear();
        List<Mutation> mutations;
        try {
            mutations = mutationsOf(resultsIn(draft), draft);
            format().requireWithinSizeLimit(mutations);
        } catch (Throwable e) {
            return e;
        }
        for (Mutation mutation : mutations) {
            DraftEntry entry = draft.entry(CommitOperation.keyOf(mutation));
            if (mutation instanceof Mutation.Put put) {
                draft.put(entry, put.payload(), put.lease());
            } else {
                draft.delete(entry);
            }
            mutationIndexes.add(entry.mutationIndex);
        }
        return null;
    }

    private List<Mutation> mutationsOf(List<@Nullable UpdateRun<T>> results, Draft<T> draft) {
        List<Mutation> mutations = new ArrayList<>();
        entries = new LinkedHashMap<>();
        for (int i = 0; i < results.size(); i++) {
            DraftEntry entry = draft.entry(keys().get(i));
            UpdateRun<T> run = results.get(i);
            LeaseRule rule = lease.ruleFor(entry.payload());
            if (run != null) {
                entries.put(entry.key, run.result());
                if (run.changed() != null || (assigned.contains(entry.key) && entry.isLeaseChangedBy(rule))) {
                    mutations.add(Mutation.put(entry.key, run.payload(format(), entry.payload()), rule));
                }
            } else if (entry.payload() != null) {
                mutations.add(Mutation.delete(entry.key));
            }
        }
        return mutations;
    }

    @Override
    void onCommitted(Committed committed) {
        succeed(Collections.unmodifiableMap(entries));
    }

    @Override
    List<@Nullable Change> ownChanges(Committed committed) {
        List<@Nullable Change> own = new ArrayList<>();
        for (int i = 0; !format().topic().conflated() && i < mutationIndexes.size(); i++) {
            own.add(committed.outcome(
                    mutationIndexes.get(i))); // In a conflated topic, a later write may have replaced it.
        }
        return own;
    }
}
