package io.distsync.internal.write;

import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.internal.backend.LeaseChoice;
import io.distsync.internal.call.TopicClient;
import io.distsync.internal.context.TopicFormat;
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

/** Creates, changes, removes or leaves several entries together, as a function decides. The commit checks all of them. */
final class UpdateAll<T> extends Write<Map<String, T>> {

    private final TopicFormat<T> format;
    private final Consumer<Map<String, T>> function;
    private final LeaseChoice lease;

    UpdateAll(TopicClient<T> client, List<String> keys, Consumer<Map<String, T>> function, LeaseChoice lease) {
        super(client, "update", keys, keys.size());
        this.format = client.format();
        this.function = Objects.requireNonNull(function, "function");
        this.lease = lease;
        this.hasFunction = true;
        this.dependsOnLease = lease.onReplace() instanceof LeaseRule.None;
    }

    /** Returns the distinct keys, or throws if a commit cannot have them. */
    static List<String> checkKeys(TopicClient<?> client, Collection<String> keys) {
        Set<String> distinct = new LinkedHashSet<>(Objects.requireNonNull(keys, "keys"));
        if (distinct.size() > Limits.MAX_MUTATIONS) {
            throw new IllegalArgumentException(
                    "updateAll takes at most " + Limits.MAX_MUTATIONS + " keys, but has " + distinct.size());
        }
        distinct.forEach(key -> Limits.checkKey(Objects.requireNonNull(key, "key")));
        client.requireOpen();
        return List.copyOf(distinct);
    }

    /** Runs the function once more, as {@link UpdateRun#orRemoval} does, if it may have failed on an immutable value of this node. */
    @Override
    Plan<Map<String, T>> planFrom(List<Guess> guesses) {
        Map<String, T> before = new LinkedHashMap<>();
        for (int i = 0; i < guesses.size(); i++) {
            Payload payload = guesses.get(i).payload();
            if (payload != null) {
                before.put(keys.get(i), payload.value(format));
            }
        }
        try {
            return runOn(before, guesses);
        } catch (UnsupportedOperationException e) {
            Map<String, T> copies = new LinkedHashMap<>();
            boolean mayHelp = false;
            for (Map.Entry<String, T> entry : before.entrySet()) {
                boolean isShared = Mutability.isImmutable(entry.getValue());
                Payload stored = guesses.get(keys.indexOf(entry.getKey())).payload();
                T copy = isShared || stored == null ? format.decodedCopy(entry.getValue()) : stored.value(format);
                copies.put(entry.getKey(), copy);
                mayHelp |= isShared && !Mutability.isImmutable(copy);
            }
            if (!mayHelp) {
                throw e;
            }
            return runOn(copies, guesses);
        }
    }

    /** A key that the function has only read keeps its lease. The encoding stops at the size limit of a commit. */
    private Plan<Map<String, T>> runOn(Map<String, T> before, List<Guess> guesses) {
        Map<String, Predicate<T>> isUnchanged = new HashMap<>();
        before.forEach((key, value) -> isUnchanged.put(key, UpdateRun.unchangedFrom(value)));
        NamedEntries<T> named = new NamedEntries<>(format.givenName(), keys, before);
        var unused = FunctionCaller.call(
                client(),
                same -> {
                    function.accept(same);
                    return same;
                },
                named);
        Map<String, T> entries = new LinkedHashMap<>();
        List<Mutation> mutations = new ArrayList<>();
        long bytes = 0;
        for (int i = 0; i < guesses.size(); i++) {
            String key = keys.get(i);
            Payload stored = guesses.get(i).payload();
            T after = named.get(key);
            if (after != null) {
                entries.put(key, after);
                boolean isSame = isUnchanged.getOrDefault(key, created -> false).test(after);
                UpdateRun<T> run = UpdateRun.ending(format, stored, after, isSame);
                LeaseRule rule = lease.ruleFor(stored);
                if (run.changed() != null
                        || (named.assigned().contains(key) && guesses.get(i).isLeaseChangedBy(rule))) {
                    Payload payload = run.payload(format, stored);
                    bytes = format.addWithinSizeLimit(bytes, payload);
                    mutations.add(Mutation.put(key, payload, rule));
                }
            } else if (stored != null) {
                mutations.add(Mutation.delete(key));
            }
        }
        return new Plan<>(List.of(), mutations, applied -> Collections.unmodifiableMap(entries));
    }
}
