package io.distsync.example;

import io.distsync.backend.BackendInfo;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.History;
import io.distsync.backend.Lease;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.support.AbstractSyncBackend;
import io.distsync.backend.support.Epochs;
import io.distsync.backend.support.Follower;
import io.distsync.backend.support.SubscriberIndex;
import io.distsync.backend.support.TopicStore;
import io.distsync.backend.support.TopicStores;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongFunction;

/** A complete backend. It keeps its topics in memory under one lock, and its feed carries only heads. */
final class ExampleBackend extends AbstractSyncBackend {

    private record Head(String topic, Version version) {}

    private static final Duration SWEEP = Duration.ofMillis(500);

    private final TimeSource time;
    private final Scheduler scheduler;
    private final Map<String, SubscriberIndex> subscribers = new ConcurrentHashMap<>();
    private final Queue<Head> feed = new ConcurrentLinkedQueue<>();
    private final TopicStores topics = new TopicStores(
            Epochs.NONE,
            (topic, changes) ->
                    feed.add(new Head(topic, changes.get(changes.size() - 1).version())));

    /** Creates a backend that closes the scheduler when it is closed. */
    ExampleBackend(TimeSource time, Scheduler scheduler) {
        super(BackendInfo.of("example"), scheduler);
        this.time = time;
        this.scheduler = scheduler;
        scheduler.schedule(this::sweep, SWEEP);
    }

    @Override
    protected CompletionStage<Page> doRead(String topic, Selection selection) {
        return atomically(now -> {
            TopicStore store = topics.find(topic);
            return store == null ? Page.NOTHING : store.read(selection, now);
        });
    }

    @Override
    protected CompletionStage<CommitResult> doCommit(Commit commit) {
        return atomically(now -> {
            TopicStore store = topics.open(commit.topic(), now);
            CommitResult result = store.commit(commit, now);
            topics.track(store);
            return result;
        });
    }

    @Override
    protected CompletionStage<History> doHistory(String topic, Version after, int limit) {
        return atomically(now -> {
            TopicStore store = topics.find(topic);
            return store == null ? History.ofAbsentTopic(after) : store.history(after, limit);
        });
    }

    @Override
    protected CompletionStage<List<Lease>> doKeepAlive(List<Lease> leases) {
        return atomically(
                now -> leases.stream().filter(lease -> !renew(lease, now)).toList());
    }

    private boolean renew(Lease lease, long now) {
        TopicStore store = topics.find(lease.topic());
        return store != null && store.keepAlive(lease.key(), lease.id(), now);
    }

    @Override
    protected Runnable attach(String topic, Scope scope, Follower follower) {
        synchronized (topics) {
            subscribers.computeIfAbsent(topic, absent -> new SubscriberIndex()).add(follower, scope);
        }
        follower.connected();
        follower.start();
        return () -> {
            synchronized (topics) {
                subscribers.computeIfPresent(topic, (name, index) -> {
                    index.remove(follower, scope);
                    return index.isEmpty() ? null : index;
                });
            }
        };
    }

    @Override
    protected void doClose() {
        scheduler.close();
    }

    private void sweep() {
        synchronized (topics) {
            long now = time.epochMillis();
            for (TopicStore store : topics.timed()) {
                store.sweep(now, Integer.MAX_VALUE);
                topics.track(store);
                if (!subscribers.containsKey(store.topic())) {
                    topics.dropIfIdle(store, now);
                }
            }
        }
        announceHeads();
        scheduler.schedule(this::sweep, SWEEP);
    }

    private <R> CompletionStage<R> atomically(LongFunction<R> operation) {
        try {
            synchronized (topics) {
                return CompletableFuture.completedFuture(operation.apply(time.epochMillis()));
            }
        } finally {
            announceHeads();
        }
    }

    /** Runs outside the calls of the topic stores, because a follower reads the log when it receives a head. */
    private void announceHeads() {
        for (Head head = feed.poll(); head != null; head = feed.poll()) {
            Version version = head.version();
            SubscriberIndex index = subscribers.get(head.topic());
            if (index != null) {
                index.forEach(follower -> follower.head(version));
            }
        }
    }
}
