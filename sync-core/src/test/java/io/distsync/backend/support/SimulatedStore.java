package io.distsync.backend.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Change;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.History;
import io.distsync.backend.Lease;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.backend.SyncBackend;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.error.ServiceClosedException;
import io.distsync.time.VirtualTime;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Simulates a remote store in one process. Each client reaches the topic stores through its own thread. Tests can
 * inject connection faults, and the feed duplicates some messages.
 */
final class SimulatedStore {

    static final Duration SWEEP = Duration.ofMillis(500);

    // The monitor of this object guards the topics. Followers receive commits under it, in order.
    private final VirtualTime time = new VirtualTime();
    private final Map<String, SimulatedTopic> topics = new HashMap<>();
    private final Set<Client> clients = ConcurrentHashMap.newKeySet();
    private final Set<String> everUsed = new HashSet<>();
    private long highestEpoch;

    Client open() {
        Client client = new Client();
        clients.add(client);
        return client;
    }

    /** Advances the time one sweep interval at a time, so that entries expire on schedule. */
    void advance(Duration step) {
        for (Duration left = step; left.compareTo(Duration.ZERO) > 0; left = left.minus(SWEEP)) {
            time.advance(left.compareTo(SWEEP) < 0 ? left : SWEEP);
            synchronized (this) {
                topics.values().forEach(topic -> topic.sweep(now()));
                topics.values().removeIf(topic -> topic.isIdle(now()));
            }
        }
    }

    /**
     * Returns a task that rewinds each topic to its current state by replaying its calls. Followers are not notified
     * and must detect the rewind from later changes.
     */
    synchronized Runnable remember() {
        Map<String, Integer> lengths = new HashMap<>();
        topics.forEach((name, topic) -> lengths.put(name, topic.calls.size()));
        return () -> rewind(lengths);
    }

    private synchronized void rewind(Map<String, Integer> lengths) {
        lengths.forEach(
                (name, length) -> Objects.requireNonNull(topics.get(name)).rewind(length));
    }

    /** Deletes a topic without notifying its followers. */
    synchronized void lose(String name) {
        topics.remove(name);
        topic(name);
    }

    private long now() {
        return time.epochMillis();
    }

    /** Returns the topic, or creates it in a new epoch. Versions from before a loss are then too old. */
    private SimulatedTopic topic(String name) {
        return topics.computeIfAbsent(name, absent -> {
            highestEpoch = Math.max(now(), highestEpoch + 1);
            Version horizon = everUsed.add(absent) ? Version.ABSENT : new Version(highestEpoch, 0, 0);
            return new SimulatedTopic(absent, highestEpoch, horizon);
        });
    }

    private void publish(String topic, List<Change> changes) {
        clients.forEach(client -> client.receive(topic, changes));
    }

    /** A topic store with the recorded calls that produced its state. */
    private final class SimulatedTopic {

        private final String name;
        private final long epoch;
        private final Version horizon;
        private final List<Consumer<TopicStore>> calls = new ArrayList<>();
        private TopicStore store;
        private boolean replaying;

        SimulatedTopic(String name, long epoch, Version horizon) {
            this.name = name;
            this.epoch = epoch;
            this.horizon = horizon;
            this.store = newStore();
        }

        private TopicStore newStore() {
            return new TopicStore(name, epoch, horizon, changes -> {
                if (!replaying) {
                    publish(name, changes);
                }
            });
        }

        <R> R call(Function<TopicStore, R> call) {
            calls.add(it -> assertThat(call.apply(it)).isNotNull());
            return call.apply(store);
        }

        void sweep(long now) {
            if (store.nextDueMillis() <= now) {
                call(it -> it.sweep(now, TopicStore.MAX_SWEEP));
            }
        }

        boolean isIdle(long now) {
            return store.isIdle(now) && clients.stream().noneMatch(client -> client.follows(name));
        }

        void rewind(int length) {
            replaying = true;
            store = newStore();
            calls.subList(length, calls.size()).clear();
            for (Consumer<TopicStore> call : calls) {
                try {
                    call.accept(store);
                } catch (RejectedException e) {
                    assertThat(e).as("a replay repeats the original rejection").isNotNull();
                }
            }
            replaying = false;
        }
    }

    /** A client with one connection, whose thread transports requests and replies. */
    final class Client implements SyncBackend {

        private final ExecutorService wire =
                Executors.newSingleThreadExecutor(work -> new Thread(work, "distsync-simulated-wire"));
        private final Map<Follower, String> followers = new ConcurrentHashMap<>();
        private final AtomicInteger messages = new AtomicInteger();
        private volatile boolean cut;
        private volatile boolean closed;
        private volatile boolean losesNextReply;
        private volatile boolean refusesNext;

        void loseNextReply() {
            losesNextReply = true;
        }

        void refuseNext() {
            refusesNext = true;
        }

        void cut() {
            cut = true;
            followers.keySet().forEach(Follower::disconnected);
        }

        void heal() {
            cut = false;
            followers.keySet().forEach(Follower::connected);
        }

        boolean follows(String topic) {
            return followers.containsValue(topic);
        }

        /** Every third message arrives twice. */
        void receive(String topic, List<Change> changes) {
            if (!cut) {
                boolean twice = messages.incrementAndGet() % 3 == 0;
                followers.forEach((follower, followed) -> {
                    if (followed.equals(topic)) {
                        follower.live(changes);
                        if (twice) {
                            follower.live(changes);
                        }
                    }
                });
            }
        }

        @Override
        public CompletionStage<Page> read(String topic, Selection selection) {
            Limits.checkTopic(topic);
            Objects.requireNonNull(selection, "selection");
            return send(() -> topics.containsKey(topic)
                    ? topic(topic).call(atNow(store -> now -> store.read(selection, now)))
                    : new Page(Version.ABSENT, List.of(), false));
        }

        @Override
        public CompletionStage<CommitResult> commit(Commit commit) {
            Limits.checkTopic(commit.topic());
            if (commit.payloadBytes() > info().maxPayloadBytes()) {
                throw new IllegalArgumentException("payloads of a commit of topic '" + commit.topic()
                        + "' may have at most " + info().maxPayloadBytes() + " bytes");
            }
            if (refusesNext) {
                refusesNext = false;
                return CompletableFuture.failedFuture(new BackendUnavailableException("scripted rejection"));
            }
            boolean lost = losesNextReply;
            losesNextReply = false;
            CompletionStage<CommitResult> response =
                    send(() -> topic(commit.topic()).call(atNow(store -> now -> store.commit(commit, now))));
            return lost
                    ? response.thenCompose(
                            reply -> CompletableFuture.failedFuture(new OutcomeUnknownException("the reply was lost")))
                    : response;
        }

        @Override
        public CompletionStage<History> history(String topic, Version after, int limit) {
            Limits.checkTopic(topic);
            Objects.requireNonNull(after, "after");
            if (limit < 1) {
                throw new IllegalArgumentException("limit must be positive, but is " + limit);
            }
            return send(() -> topics.containsKey(topic)
                    ? topic(topic).store.history(after, limit)
                    : after.isAbsent()
                            ? new History.Changes(List.of(), Version.ABSENT)
                            : new History.Gone(Version.ABSENT, Version.ABSENT));
        }

        @Override
        public Subscription follow(String topic, Version after, Scope scope, ChangeListener listener) {
            Limits.checkTopic(topic);
            if (closed) {
                throw new ServiceClosedException("closed");
            }
            Follower follower = new Follower(
                    topic,
                    after,
                    scope,
                    listener,
                    selection -> read(topic, selection),
                    (position, limit) -> history(topic, position, limit),
                    time);
            followers.put(follower, topic);
            follower.start();
            if (!cut) {
                follower.connected();
            }
            return () -> {
                followers.remove(follower);
                follower.close();
            };
        }

        @Override
        public CompletionStage<List<Lease>> keepAlive(Collection<Lease> leases) {
            leases.forEach(lease -> Limits.checkTopic(lease.topic()));
            return send(() -> leases.stream()
                    .filter(lease -> !topics.containsKey(lease.topic())
                            || !topic(lease.topic())
                                    .call(atNow(store -> now -> store.keepAlive(lease.key(), lease.id(), now))))
                    .toList());
        }

        @Override
        public void close() {
            closed = true;
            clients.remove(this);
            followers.keySet().forEach(Follower::close);
            followers.clear();
            wire.shutdown();
        }

        /** Binds a call to the current time, so that a replay uses the same time. */
        private <R> Function<TopicStore, R> atNow(Function<TopicStore, Function<Long, R>> call) {
            long now = now();
            return store -> call.apply(store).apply(now);
        }

        private <R> CompletionStage<R> send(Supplier<R> request) {
            if (closed) {
                return CompletableFuture.failedFuture(new ServiceClosedException("closed"));
            }
            if (cut) {
                return CompletableFuture.failedFuture(new BackendUnavailableException("no connection"));
            }
            CompletableFuture<R> response = new CompletableFuture<>();
            try {
                wire.execute(() -> transport(request, response));
            } catch (RejectedExecutionException e) {
                response.completeExceptionally(new ServiceClosedException("closed", e));
            }
            return response;
        }

        private <R> void transport(Supplier<R> request, CompletableFuture<R> response) {
            R reply;
            try {
                synchronized (SimulatedStore.this) {
                    reply = request.get();
                }
            } catch (RuntimeException e) {
                response.completeExceptionally(e);
                return;
            }
            response.complete(reply);
        }
    }
}
