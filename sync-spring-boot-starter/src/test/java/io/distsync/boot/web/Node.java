package io.distsync.boot.web;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Change;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.Commit;
import io.distsync.backend.FeedState;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.History;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.backend.SyncBackend;
import io.distsync.version.Version;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** A node on a shared store. It counts its requests, and the test can hold back its feed. */
final class Node extends ForwardingSyncBackend {

    final AtomicInteger follows = new AtomicInteger();
    final AtomicInteger reads = new AtomicInteger();
    final SyncService service;

    private final Queue<Runnable> held = new ConcurrentLinkedQueue<>();
    private final List<Feed> feeds = new CopyOnWriteArrayList<>();
    private volatile SyncBackend store;
    private volatile boolean holding;

    /** The buffer of the node holds 256 commits. */
    Node(SyncBackend store) {
        super(store);
        this.store = store;
        service = SyncService.builder(this).listenerBuffer(256).build();
    }

    void hold() {
        holding = true;
    }

    void release() {
        holding = false;
        for (Runnable event = held.poll(); event != null; event = held.poll()) {
            event.run();
        }
    }

    void report(FeedState state) {
        feeds.forEach(feed -> feed.listener.onState(state));
    }

    /** Moves the reads and subscriptions to a store with another history. */
    void failOver(SyncBackend replacement) {
        store = replacement;
        for (Feed feed : feeds) {
            feed.subscription.close();
            feed.onState(FeedState.RESYNCING);
            feed.onReset(Version.ABSENT, Version.ABSENT);
            feed.subscription = store.follow(feed.topic, Version.ABSENT, feed.scope, feed);
        }
    }

    void storeUndecodable(Topic<?> topic, String key) {
        Version head = super.read(topic.name(), Selection.none())
                .toCompletableFuture()
                .join()
                .head();
        commit(new Commit(
                        topic.name(),
                        new RequestId(UUID.randomUUID().getMostSignificantBits(), 1),
                        head,
                        List.of(),
                        List.of(Mutation.put(key, Payload.ofBytes(new byte[] {'?'}))),
                        Selection.none(),
                        topic.options()))
                .toCompletableFuture()
                .join();
    }

    @Override
    public CompletionStage<Page> read(String topic, Selection selection) {
        reads.incrementAndGet();
        return store.read(topic, selection);
    }

    @Override
    public CompletionStage<History> history(String topic, Version after, int limit) {
        reads.incrementAndGet();
        return store.history(topic, after, limit);
    }

    @Override
    public Subscription follow(String topic, Version after, Scope scope, ChangeListener listener) {
        follows.incrementAndGet();
        Feed feed = new Feed(topic, scope, listener);
        feeds.add(feed);
        feed.subscription = store.follow(topic, after, scope, feed);
        return () -> {
            feed.subscription.close();
            feeds.remove(feed);
        };
    }

    int subscriptions() {
        return feeds.size();
    }

    private final class Feed implements ChangeListener {

        final String topic;
        final Scope scope;
        final ChangeListener listener;
        Subscription subscription = () -> {};

        Feed(String topic, Scope scope, ChangeListener listener) {
            this.topic = topic;
            this.scope = scope;
            this.listener = listener;
        }

        @Override
        public void onSnapshot(Page page) {
            pass(() -> listener.onSnapshot(page));
        }

        @Override
        public void onChanges(List<Change> changes) {
            pass(() -> listener.onChanges(changes));
        }

        @Override
        public void onReset(Version from, Version to) {
            pass(() -> listener.onReset(from, to));
        }

        @Override
        public void onState(FeedState state) {
            pass(() -> listener.onState(state));
        }
    }

    private void pass(Runnable event) {
        if (holding) {
            held.add(event);
        } else {
            event.run();
        }
    }

    /** Leaves the shared store open. */
    @Override
    public void close() {
        service.close();
    }
}
