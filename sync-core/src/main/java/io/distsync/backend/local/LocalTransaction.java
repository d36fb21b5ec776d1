package io.distsync.backend.local;

import io.distsync.backend.BackendTransaction;
import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Entry;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.support.TopicStore;
import io.distsync.error.RejectedException;
import io.distsync.internal.backend.Transfers;
import io.distsync.internal.concurrent.LockedTopics.Lock;
import io.distsync.internal.concurrent.Randomness;
import io.distsync.time.TimeSource;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A transaction of a {@link LocalSyncBackend}, for tests of code that uses joined commits. {@link #afterCommit} applies its
 * commits to the store, one after the other, and {@link #close} discards them. It copies each topic that it uses, so it suits
 * only small topics.
 *
 * <p>An ordinary write that has found its topic locked precedes the next transaction, which waits for it for less than a second.
 */
public final class LocalTransaction implements BackendTransaction, AutoCloseable {

    /*
     * A TopicStore is deterministic, and a locked topic does not change. The transaction therefore runs its steps on a copy,
     * and obtains the same versions when it repeats them on the original.
     */

    private record Step(String topic, Function<TopicStore, ?> action) {

        void repeatOn(TopicStore store) {
            var unused = action.apply(store);
        }
    }

    private final BiConsumer<String, Consumer<TopicStore>> originals;
    private final TransactionLocks locks;
    private final ConsistentSnapshots snapshots;
    private final TimeSource time;
    private final List<Lock> held = new ArrayList<>();
    private final List<Step> steps = new ArrayList<>();
    private final Map<String, TopicStore> copies = new HashMap<>();

    /** @param originals runs an action under the monitor of a topic */
    LocalTransaction(
            BiConsumer<String, Consumer<TopicStore>> originals,
            TransactionLocks locks,
            ConsistentSnapshots snapshots,
            TimeSource time) {
        this.originals = originals;
        this.locks = locks;
        this.snapshots = snapshots;
        this.time = time;
    }

    @Override
    public void lock(Collection<String> topics) {
        topics.stream().sorted().forEach(topic -> acquire(Lock.head(topic)));
    }

    @Override
    public Page read(String topic, Selection selection) {
        long now = time.epochMillis();
        return held.contains(Lock.head(topic))
                ? run(topic, store -> store.read(selection, now))
                : copyOf(topic).read(selection, now);
    }

    @Override
    public CommitResult commit(Commit commit) {
        acquire(Lock.head(commit.topic()));
        for (Check check : commit.checks()) {
            if (check instanceof Check.Fence fence) {
                acquire(Lock.fence(commit.topic(), fence.name()));
            }
        }
        TopicStore current = copyOf(commit.topic());
        commit.mutations().forEach(mutation -> requireNoRenewableLease(current, mutation, commit.checks()));
        List<Mutation> mutations = (isEncoded(commit) ? Transfers.commit(commit) : commit).mutations();
        long now = time.epochMillis();
        return run(
                commit.topic(),
                store -> store.commit(
                        new Commit(
                                commit.topic(),
                                commit.request(),
                                store.head(),
                                commit.checks(),
                                mutations,
                                commit.selection(),
                                commit.options(),
                                commit.headers()),
                        now));
    }

    /** A service that encodes its values expects to read them back from their bytes, as from a database. */
    private static boolean isEncoded(Commit commit) {
        return commit.mutations().stream()
                .map(Mutation::payload)
                .allMatch(payload -> payload == null || payload.knownSize() >= 0);
    }

    /** Applies the rule of a database, so that a test fails where production would. */
    private static void requireNoRenewableLease(TopicStore store, Mutation mutation, List<Check> checks) {
        // A commit that expects an absent entry conflicts with a stored one, and therefore never writes it.
        boolean creates = mutation instanceof Mutation.PutSequential || checks.contains(Check.absent(keyOf(mutation)));
        Entry stored = creates ? null : store.find(keyOf(mutation));
        String storedLease = stored == null ? null : stored.leaseId();
        if (isRenewable(mutation.lease()) || (storedLease != null && isRenewable(new LeaseRule.Set(storedLease, 1)))) {
            throw new RejectedException(
                    "a transaction cannot write an entry of topic '" + store.topic() + "' that has a renewable lease");
        }
    }

    private static boolean isRenewable(LeaseRule rule) {
        return rule instanceof LeaseRule.Set lease && !lease.isFixed();
    }

    private static String keyOf(Mutation mutation) {
        if (mutation instanceof Mutation.Put put) {
            return put.key();
        }
        return mutation instanceof Mutation.Add add ? add.key() : ((Mutation.Delete) mutation).key();
    }

    @Override
    public @Nullable Version raiseFence(String topic, String name, Version token) {
        acquire(Lock.fence(topic, name));
        RequestId request = new RequestId(Randomness.current().nextLong(), 1);
        CommitResult result = run(
                topic,
                store -> store.commit(
                        new Commit(
                                topic,
                                request,
                                store.head(),
                                List.of(Check.fence(name, token)),
                                List.of(),
                                Selection.none(),
                                store.image().options()),
                        0));
        return result instanceof CommitResult.Conflict conflict
                ? conflict.failed().get(0).fence()
                : null;
    }

    /** Creates a savepoint, and returns the action that rolls back to it. */
    public Runnable savepoint() {
        int stepCount = steps.size();
        int lockCount = held.size();
        return () -> retainFirst(stepCount, lockCount);
    }

    /** Applies the commits and releases the locks. */
    @Override
    public void afterCommit() {
        try {
            snapshots.together(() -> steps.forEach(step -> originals.accept(step.topic(), step::repeatOn)));
        } finally {
            close();
        }
    }

    /** Discards the commits that were not applied, and releases the locks. */
    @Override
    public void close() {
        retainFirst(0, 0);
    }

    private void retainFirst(int stepCount, int lockCount) {
        copies.clear();
        while (steps.size() > stepCount) {
            steps.remove(steps.size() - 1);
        }
        while (held.size() > lockCount) {
            locks.release(held.remove(held.size() - 1));
        }
    }

    private void acquire(Lock lock) {
        if (!held.contains(lock)) {
            locks.acquire(lock);
            held.add(lock);
            copies.remove(lock.topic());
        }
    }

    private <R> R run(String topic, Function<TopicStore, R> action) {
        TopicStore copy = copyOf(topic);
        copies.remove(topic); // A rejected commit may have expired entries of the copy.
        R result = action.apply(copy);
        steps.add(new Step(topic, action));
        if (held.contains(Lock.head(topic))) {
            copies.put(topic, copy);
        }
        return result;
    }

    /** Returns the topic with the steps of this transaction. Only the copy of a locked topic remains valid. */
    private TopicStore copyOf(String topic) {
        TopicStore known = copies.get(topic);
        if (known != null) {
            return known;
        }
        List<TopicStore> restored = new ArrayList<>();
        originals.accept(topic, original -> restored.add(TopicStore.restore(original.image(), changes -> {})));
        TopicStore copy = restored.get(0);
        steps.stream().filter(step -> step.topic().equals(topic)).forEach(step -> step.repeatOn(copy));
        return copy;
    }
}
