package io.distsync;

import io.distsync.backend.BackendInfo;
import io.distsync.backend.Change;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.FeedState;
import io.distsync.backend.History;
import io.distsync.backend.Lease;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.backend.support.AbstractSyncBackend;
import io.distsync.backend.support.Follower;
import io.distsync.time.VirtualTime;
import io.distsync.version.Version;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Reaches a local store as a remote one: a test can count the reads, and delay or interrupt the feed. Unlike a wrapper around
 * the listeners, this backend acts before the {@link Follower}, so the views of a topic share one feed.
 */
public final class RemoteBackend extends AbstractSyncBackend {

    private final LocalSyncBackend store;
    private final List<Follower> followers = new CopyOnWriteArrayList<>();
    private final Queue<Runnable> held = new ConcurrentLinkedQueue<>();
    private final AtomicInteger entriesRead = new AtomicInteger();
    private final AtomicInteger changesRead = new AtomicInteger();
    private volatile Runnable betweenPages = () -> {};
    private volatile boolean holding;

    /** Connects to a store, which the caller closes. */
    public RemoteBackend(LocalSyncBackend store) {
        super(BackendInfo.of("remote"), new VirtualTime());
        this.store = store;
    }

    public void holdFeed() {
        holding = true;
    }

    public void releaseFeed() {
        holding = false;
        for (Runnable commit = held.poll(); commit != null; commit = held.poll()) {
            commit.run();
        }
    }

    /** Disconnects the feed during the writes. */
    public void miss(Runnable writes) {
        followers.forEach(Follower::disconnected);
        holdFeed();
        writes.run();
        held.clear();
        releaseFeed();
        followers.forEach(Follower::connected);
    }

    /** Runs the action before each page of a load but the first. */
    void betweenPages(Runnable action) {
        betweenPages = action;
    }

    int entriesRead() {
        return entriesRead.get();
    }

    /** Returns the number of changes that the node has read from the log. */
    public int changesRead() {
        return changesRead.get();
    }

    /** Writes the same text to each key in one commit, as another node. The empty key is the state. */
    public void write(Topic<?> topic, List<String> keys, String json) {
        Payload payload = Payload.ofBytes(json.getBytes(StandardCharsets.UTF_8));
        commitAsRival(topic, keys.stream().map(key -> Mutation.put(key, payload)));
    }

    /** Removes the keys in one commit, as another node. */
    public void remove(Topic<?> topic, List<String> keys) {
        commitAsRival(topic, keys.stream().map(Mutation::delete));
    }

    private void commitAsRival(Topic<?> topic, Stream<Mutation> mutations) {
        RequestId request = new RequestId(ThreadLocalRandom.current().nextLong(), 1);
        Nodes.join(store.commit(new Commit(
                topic.name(),
                request,
                headOf(topic.name()),
                List.of(),
                mutations.toList(),
                Selection.none(),
                topic.options())));
    }

    private Version headOf(String topic) {
        return Nodes.join(store.read(topic, Selection.none())).head();
    }

    @Override
    protected CompletionStage<Page> doRead(String topic, Selection selection) {
        if (selection instanceof Selection.Range range && range.after() != null) {
            betweenPages.run();
        }
        return store.read(topic, selection).thenApply(page -> {
            entriesRead.addAndGet(page.entries().size());
            return ScriptedBackend.serialized(page);
        });
    }

    @Override
    protected CompletionStage<History> doHistory(String topic, Version after, int limit) {
        return store.history(topic, after, limit).thenApply(page -> {
            changesRead.addAndGet(
                    page instanceof History.Changes found ? found.changes().size() : 0);
            return page;
        });
    }

    @Override
    protected Runnable attach(String topic, Scope scope, Follower follower) {
        Subscription feed = store.follow(topic, headOf(topic), Scope.log(), new ChangeListener() {
            @Override
            public void onChanges(List<Change> changes) {
                if (holding) {
                    held.add(() -> follower.live(changes));
                } else {
                    follower.live(changes);
                }
            }

            @Override
            public void onSnapshot(Page page) {}

            @Override
            public void onReset(Version from, Version to) {}

            @Override
            public void onState(FeedState state) {}
        });
        followers.add(follower);
        follower.connected();
        follower.start();
        return feed::close;
    }

    @Override
    protected CompletionStage<CommitResult> doCommit(Commit commit) {
        return store.commit(commit);
    }

    @Override
    protected CompletionStage<List<Lease>> doKeepAlive(List<Lease> leases) {
        return store.keepAlive(leases);
    }

    @Override
    protected void doClose() {}
}
