package io.distsync.internal.write;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Divides a batch by its keys before it is drafted.
 *
 * @param chains the groups whose functions must first run, each in a {@link FunctionChain}
 * @param postponed the writes that wait for the next batch, because a chain would hold up an earlier write that is ready
 */
record KeyGroups<T>(List<List<WriteOperation<T, ?>>> chains, List<WriteOperation<T, ?>> postponed) {

    /** The writes of a key so far. */
    private static final class Group<T> {
        final List<WriteOperation<T, ?>> writes = new ArrayList<>(2);
        boolean needsRun;
    }

    /** Returns {@code null} if the batch can be drafted as it is. */
    static <T> @Nullable KeyGroups<T> of(List<WriteOperation<T, ?>> batch, EntryCache cache, TurnKeeper<T> turns) {
        if (batch.size() > 1) {
            for (int i = 0; i < batch.size(); i++) {
                if (mayLeave(batch.get(i))) {
                    return divide(batch, cache, turns);
                }
            }
            return null;
        }
        WriteOperation<T, ?> only = batch.get(0);
        return mayLeave(only) && !((FunctionOperation<T, ?>) only).hasRunOn(cache, Set.of()) && !turns.hasTurn(only)
                ? new KeyGroups<>(List.of(batch), List.of())
                : null;
    }

    /** Prepares the runs of the chains. Returns {@code false} if a function must first wait for memory. */
    boolean tryCarryEntries(EntryCache cache) {
        boolean hasMemory = true;
        for (List<WriteOperation<T, ?>> chain : chains) {
            for (int i = 0; i < chain.size(); i++) {
                if (chain.get(i) instanceof FunctionOperation<T, ?> function && !function.tryCarryEntries(cache)) {
                    hasMemory = false;
                }
            }
        }
        return hasMemory;
    }

    private static boolean mayLeave(WriteOperation<?, ?> write) {
        return write instanceof FunctionOperation<?, ?> function && function.mayLeaveBatch();
    }

    private static <T> @Nullable KeyGroups<T> divide(
            List<WriteOperation<T, ?>> batch, EntryCache cache, TurnKeeper<T> turns) {
        Group<T> ready = new Group<>();
        Group<T> postponed = new Group<>();
        List<List<WriteOperation<T, ?>>> chains = new ArrayList<>();
        Map<String, Group<T>> byKey = new HashMap<>();
        boolean[] stays = stayingWrites(batch, turns);
        for (int i = 0; i < batch.size(); i++) {
            WriteOperation<T, ?> write = batch.get(i);
            Group<T> earlier = null;
            boolean isDivided = false;
            boolean followsRun = false;
            for (String key : write.keys()) {
                Group<T> group = byKey.get(key);
                if (group != null) {
                    isDivided |= earlier != null && earlier != group;
                    followsRun |= group.needsRun || group == postponed;
                    earlier = group;
                }
            }
            FunctionOperation<T, ?> function = write instanceof FunctionOperation<T, ?> same ? same : null;
            boolean needsRun = followsRun || (function != null && !function.hasRunOn(cache, byKey.keySet()));
            Group<T> own;
            if (stays[i] || (function != null && !needsRun)) {
                own = ready;
            } else if (isDivided || earlier == ready) {
                own = needsRun ? postponed : ready;
            } else {
                own = earlier == null ? new Group<>() : earlier;
                if (needsRun && !own.needsRun && own != postponed) {
                    own.needsRun = true;
                    chains.add(own.writes);
                }
            }
            own.writes.add(write);
            write.setRunsInDraft(stays[i]);
            write.keys().forEach(key -> byKey.put(key, own));
        }
        return chains.isEmpty() && postponed.writes.isEmpty() ? null : new KeyGroups<>(chains, postponed.writes);
    }

    /** No call may overtake an asynchronous write, and a turn is short. The writes that precede either on a key therefore stay too. */
    private static <T> boolean[] stayingWrites(List<WriteOperation<T, ?>> batch, TurnKeeper<T> turns) {
        boolean[] stays = new boolean[batch.size()];
        Set<String> keys = new HashSet<>(Set.of(""));
        for (int i = batch.size() - 1; i >= 0; i--) {
            WriteOperation<T, ?> write = batch.get(i);
            stays[i] = !write.isBlocking()
                    || turns.hasTurn(write)
                    || write.keys().stream().anyMatch(keys::contains);
            if (stays[i]) {
                keys.addAll(write.keys());
            }
        }
        return stays;
    }
}
