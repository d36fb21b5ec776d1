package io.distsync;

import io.distsync.backend.BackendInfo;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Entry;
import io.distsync.backend.FeedState;
import io.distsync.backend.History;
import io.distsync.backend.Lease;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.backend.SyncBackend;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.time.TimeSource;
import io.distsync.version.Version;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One node's connection to a store, with fault injection. A test can lose, hold, duplicate or reject commits, delay
 * feeds and break the connection. Payloads cross the connection as bytes.
 */
final class ScriptedBackend implements SyncBackend {

    private final SyncBackend store;
    private final int maxPayloadBytes;
    private final Deque<Fault> script = new ArrayDeque<>();
    private final AtomicInteger reads = new AtomicInteger();
    private final List<Commit> attempts = new CopyOnWriteArrayList<>();
    private final Set<ScriptedFeed> feeds = ConcurrentHashMap.newKeySet();
    private Fault defaultFault = Fault.pass();
    private boolean cut;
    private volatile @Nullable Instant cutSince;
    private boolean held;

    ScriptedBackend(SyncBackend store, int maxPayloadBytes) {
        this.store = store;
        this.maxPayloadBytes = maxPayloadBytes;
    }

    // --- the script -------------------------------------------------------------------------------------------------

    /** Applies one fault to each of the next commits, in order. */
    synchronized void next(Fault... faults) {
        script.addAll(List.of(faults));
    }

    /** Applies the fault to all further commits. */
    synchronized void always(Fault fault) {
        script.clear();
        defaultFault = fault;
    }

    /** Returns the attempted commits, including retries. */
    List<Commit> attempts() {
        return List.copyOf(attempts);
    }

    /** Returns the number of attempted reads. */
    int reads() {
        return reads.get();
    }

    /** Breaks the connection. Operations fail, and feeds stop and report that they are stale. */
    synchronized void cut() {
        if (!cut) {
            cut = true;
            cutSince = TimeSource.system().instant();
            feeds.forEach(ScriptedFeed::cut);
        }
    }

    /** Restores the connection. Feeds resume at their last position. */
    synchronized void heal() {
        if (cut) {
            cut = false;
            cutSince = null;
            feeds.forEach(ScriptedFeed::connect);
        }
    }

    /** Buffers the events of all feeds instead of delivering them. */
    synchronized void holdFeeds() {
        held = true;
        feeds.forEach(feed -> feed.hold(true));
    }

    /** Delivers the buffered events and stops buffering. */
    synchronized void releaseFeeds() {
        held = false;
        feeds.forEach(feed -> feed.hold(false));
    }

    /** Delivers one buffered event of each feed. */
    void releaseOne() {
        feeds.forEach(ScriptedFeed::deliverOne);
    }

    /** Intercepts a commit between the node and the store. */
    interface Fault {

        CompletionStage<CommitResult> intercept(Commit commit, Function<Commit, CompletionStage<CommitResult>> store);

        /** Forwards the commit unchanged. */
        static Fault pass() {
            return (commit, store) -> store.apply(commit);
        }

        /** Fails without sending the commit. */
        static Fault unavailable() {
            return (commit, store) ->
                    CompletableFuture.failedFuture(new BackendUnavailableException("scripted: not connected"));
        }

        /** Loses the commit before it reaches the store. */
        static Fault requestLost() {
            return (commit, store) -> unknown();
        }

        /** Applies the commit and loses the reply. */
        static Fault replyLost() {
            return (commit, store) -> store.apply(commit).thenCompose(result -> unknown());
        }

        /** Runs the event before the given fault. */
        static Fault after(Runnable event, Fault then) {
            return (commit, store) -> {
                event.run();
                return then.intercept(commit, store);
            };
        }

        /** Runs the event after the given fault, before the node sees the reply. */
        static Fault followedBy(Fault first, Runnable event) {
            return (commit, store) -> {
                CompletionStage<CommitResult> stage = first.intercept(commit, store);
                event.run();
                return stage;
            };
        }

        /** Delivers the commit twice and returns the second reply. */
        static Fault duplicated() {
            return (commit, store) -> store.apply(commit).thenCompose(result -> store.apply(commit));
        }

        /** Replies that the commit is older than the store's request memory. */
        static Fault tooOld() {
            return (commit, store) -> store.apply(new Commit(
                            commit.topic(),
                            commit.request(),
                            commit.known(),
                            List.of(),
                            List.of(),
                            Selection.none(),
                            commit.options()))
                    .thenApply(result -> new CommitResult.TooOld(result.head()));
        }

        /** Delivers the commit and its reply on the given executor. */
        static Fault over(Executor wire, Fault then) {
            return (commit, store) -> CompletableFuture.supplyAsync(() -> then.intercept(commit, store), wire)
                    .thenCompose(Function.identity());
        }

        /** Fails the commit with the given exception. */
        static Fault refused(RuntimeException reason) {
            return (commit, store) -> CompletableFuture.failedFuture(reason);
        }

        private static CompletionStage<CommitResult> unknown() {
            return CompletableFuture.failedFuture(new OutcomeUnknownException("scripted: no reply"));
        }
    }

    /** Holds a commit before it reaches the store, until the test releases it. */
    static final class Held implements Fault {

        private final Fault then;
        private final Gate arrival = new Gate();
        private final CompletableFuture<Void> released = new CompletableFuture<>();

        Held() {
            this(Fault.pass());
        }

        Held(Fault then) {
            this.then = then;
        }

        @Override
        public CompletionStage<CommitResult> intercept(
                Commit commit, Function<Commit, CompletionStage<CommitResult>> store) {
            CompletionStage<CommitResult> stage = released.thenCompose(go -> then.intercept(commit, store));
            arrival.open();
            return stage;
        }

        void awaitArrival() {
            arrival.pass();
        }

        void release() {
            released.complete(null);
        }
    }

    /** Reports an unknown outcome immediately, and delivers the commit when the test calls {@link #arrive}. */
    static final class Delayed implements Fault {

        private final CompletableFuture<Supplier<CompletionStage<CommitResult>>> delivery = new CompletableFuture<>();

        @Override
        public CompletionStage<CommitResult> intercept(
                Commit commit, Function<Commit, CompletionStage<CommitResult>> store) {
            delivery.complete(() -> store.apply(commit));
            return Fault.unknown();
        }

        /** Delivers the commit and returns the store's reply. */
        CommitResult arrive() {
            return Nodes.join(Nodes.join(delivery).get());
        }
    }

    // --- the backend ------------------------------------------------------------------------------------------------

    @Override
    public CompletionStage<CommitResult> commit(Commit commit) {
        attempts.add(commit);
        Fault fault;
        synchronized (this) {
            if (cut) {
                return unavailable();
            }
            Fault scripted = script.poll();
            fault = scripted == null ? defaultFault : scripted;
        }
        return fault.intercept(encoded(commit), store::commit);
    }

    @Override
    public CompletionStage<Page> read(String topic, Selection selection) {
        reads.incrementAndGet();
        return isCut() ? unavailable() : store.read(topic, selection).thenApply(ScriptedBackend::serialized);
    }

    @Override
    public CompletionStage<History> history(String topic, Version after, int limit) {
        return isCut() ? unavailable() : store.history(topic, after, limit);
    }

    @Override
    public CompletionStage<List<Lease>> keepAlive(Collection<Lease> leases) {
        return isCut() ? unavailable() : store.keepAlive(leases);
    }

    @Override
    public Subscription follow(String topic, Version after, Scope scope, ChangeListener listener) {
        ScriptedFeed feed = new ScriptedFeed(store, topic, after, scope, listener, feeds::remove);
        synchronized (this) {
            feeds.add(feed);
            feed.hold(held);
            if (cut) {
                feed.report(FeedState.STALE);
            } else {
                feed.connect();
            }
        }
        return feed;
    }

    @Override
    public BackendInfo info() {
        return new BackendInfo("scripted", true, maxPayloadBytes, cutSince, Map.of());
    }

    @Override
    public void close() {
        feeds.forEach(ScriptedFeed::close);
    }

    int openFeeds() {
        return feeds.size();
    }

    private synchronized boolean isCut() {
        return cut;
    }

    private static <T> CompletionStage<T> unavailable() {
        return CompletableFuture.failedFuture(new BackendUnavailableException("scripted: not connected"));
    }

    private static Commit encoded(Commit commit) {
        List<Mutation> mutations = new ArrayList<>();
        for (Mutation mutation : commit.mutations()) {
            if (mutation instanceof Mutation.Put put) {
                mutations.add(Mutation.put(put.key(), serialized(put.payload()), put.lease()));
            } else if (mutation instanceof Mutation.PutSequential put) {
                mutations.add(Mutation.putSequential(put.prefix(), serialized(put.payload()), put.lease()));
            } else {
                mutations.add(mutation);
            }
        }
        return new Commit(
                commit.topic(),
                commit.request(),
                commit.known(),
                commit.checks(),
                mutations,
                commit.selection(),
                commit.options(),
                commit.headers());
    }

    static Page serialized(Page page) {
        List<Entry> entries = page.entries().stream()
                .map(entry -> new Entry(entry.key(), serialized(entry.payload()), entry.version(), entry.leaseId()))
                .toList();
        return new Page(page.head(), entries, page.more());
    }

    private static Payload serialized(Payload payload) {
        return Payload.ofBytes(payload.bytes());
    }
}
