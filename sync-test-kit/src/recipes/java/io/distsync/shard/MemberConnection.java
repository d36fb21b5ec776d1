package io.distsync.shard;

import io.distsync.backend.Change;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.FeedState;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Lease;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.RequestId;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.backend.SyncBackend;
import io.distsync.error.BackendUnavailableException;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** A node's connection to any store. It counts calls, and injects faults into the topics of shard groups. */
final class MemberConnection extends ForwardingSyncBackend {

    /* Threads. The monitor orders the deliveries of the feed. All other fields are atomic or volatile. */

    private final Set<RequestId> commits = ConcurrentHashMap.newKeySet();
    private final Set<RequestId> applied = ConcurrentHashMap.newKeySet();
    private final Set<RequestId> conflicts = ConcurrentHashMap.newKeySet();
    private final Set<RequestId> undecided = ConcurrentHashMap.newKeySet();
    private final AtomicInteger renewals = new AtomicInteger();
    private final AtomicInteger reads = new AtomicInteger();
    private final List<Runnable> heldDeliveries = new ArrayList<>();
    private final List<ChangeListener> listeners = new CopyOnWriteArrayList<>();
    private boolean feedHeld;
    private volatile boolean cut;
    private volatile Function<Commit, CompletionStage<CommitResult>> interceptor = this::send;

    MemberConnection(SyncBackend backend) {
        super(backend);
    }

    static boolean writes(Commit commit, String keyPrefix) {
        return commit.mutations().stream()
                .anyMatch(mutation ->
                        mutation instanceof Mutation.Put put && put.key().startsWith(keyPrefix));
    }

    int commits() {
        return commits.size();
    }

    /** Excludes attempts that ended without a decision, because the service repeats them under a new request id. */
    int distinctCommits() {
        return commits.size() - undecided.size();
    }

    int applied() {
        return applied.size();
    }

    int conflicts() {
        return conflicts.size();
    }

    int renewals() {
        return renewals.get();
    }

    int reads() {
        return reads.get();
    }

    void intercept(Function<Commit, CompletionStage<CommitResult>> value) {
        interceptor = value;
    }

    /** Cuts the member off. The application's topics stay reachable. */
    void cut() {
        cut = true;
        holdFeed();
    }

    synchronized void holdFeed() {
        feedHeld = true;
    }

    /** Delivers a snapshot ahead of the held feed. */
    synchronized void injectSnapshot(Page page) {
        listeners.forEach(listener -> listener.onSnapshot(page));
    }

    synchronized void heal() {
        cut = false;
        interceptor = this::send;
        while (!heldDeliveries.isEmpty()) {
            heldDeliveries.remove(0).run();
        }
        feedHeld = false;
    }

    @Override
    public CompletionStage<CommitResult> commit(Commit commit) {
        return cut && commit.topic().startsWith("shards:") ? unavailable() : interceptor.apply(commit);
    }

    CompletionStage<CommitResult> send(Commit commit) {
        commits.add(commit.request());
        undecided.remove(commit.request());
        return super.commit(commit).whenComplete((result, failure) -> {
            if (result instanceof CommitResult.Conflict) {
                conflicts.add(commit.request());
            } else if (result instanceof CommitResult.Committed) {
                applied.add(commit.request());
            } else {
                undecided.add(commit.request());
            }
        });
    }

    @Override
    public CompletionStage<Page> read(String topic, Selection selection) {
        reads.incrementAndGet();
        return super.read(topic, selection);
    }

    @Override
    public CompletionStage<List<Lease>> keepAlive(Collection<Lease> leases) {
        renewals.addAndGet(leases.size());
        return cut ? unavailable() : super.keepAlive(leases);
    }

    private static <T> CompletionStage<T> unavailable() {
        return CompletableFuture.failedFuture(new BackendUnavailableException("the member is cut off"));
    }

    @Override
    public Subscription follow(String topic, Version after, Scope scope, ChangeListener listener) {
        listeners.add(listener);
        return super.follow(topic, after, scope, new ChangeListener() {
            @Override
            public void onSnapshot(Page page) {
                deliver(() -> listener.onSnapshot(page));
            }

            @Override
            public void onChanges(List<Change> changes) {
                deliver(() -> listener.onChanges(changes));
            }

            @Override
            public void onReset(Version from, Version to) {
                deliver(() -> listener.onReset(from, to));
            }

            @Override
            public void onState(FeedState state) {
                deliver(() -> listener.onState(state));
            }
        });
    }

    private synchronized void deliver(Runnable delivery) {
        if (feedHeld) {
            heldDeliveries.add(delivery);
        } else {
            delivery.run();
        }
    }
}
