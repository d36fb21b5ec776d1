package io.distsync.job;

import io.distsync.backend.Change;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.FeedState;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Lease;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.job.JobFaults.Fault;
import io.distsync.job.JobFaults.Phase;
import io.distsync.version.Version;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The connection of a simulated node to the store. Each message takes a few milliseconds, unless a fault delays or drops it. */
final class SimulatedLink extends ForwardingSyncBackend {

    private static final int CLIENT_TIMEOUT_MILLIS = 1_000;

    private final JobSimulation world;
    private final SimulatedNode node;
    private final Map<Fault, Long> faultEnds = new EnumMap<>(Fault.class);
    private final List<Feed> feeds = new ArrayList<>();
    private int calls;
    private boolean clockHangs;

    SimulatedLink(JobSimulation world, SimulatedNode node) {
        super(world.store);
        this.world = world;
        this.node = node;
    }

    void suffer(Fault fault, long millis) {
        faultEnds.merge(fault, world.now() + millis, Math::max);
    }

    /** Makes the reads of the clock wait for ever. */
    void hangClock(boolean value) {
        clockHangs = value;
    }

    /** Ends the subscriptions, and starts them with a new snapshot after the delay. */
    void resubscribe(long millis) {
        feeds.forEach(feed -> feed.restart(millis));
    }

    int calls() {
        return calls;
    }

    private boolean strikes(Fault fault) {
        boolean active = faultEnds.getOrDefault(fault, 0L) > world.now();
        if (active) {
            world.faults.countHit(fault, node);
        }
        return active;
    }

    @Override
    public CompletionStage<Page> read(String topic, Selection selection) {
        return call(() -> super.read(topic, selection));
    }

    @Override
    public CompletionStage<CommitResult> commit(Commit commit) {
        boolean claims = commit.mutations().stream().anyMatch(mutation -> mutation.lease() instanceof LeaseRule.Set);
        return call(() -> super.commit(commit).thenApply(result -> {
            if (claims && result instanceof CommitResult.Committed) {
                world.faults.reach(Phase.CLAIMED, node);
            }
            return result;
        }));
    }

    @Override
    public CompletionStage<List<Lease>> keepAlive(Collection<Lease> leases) {
        return call(() -> super.keepAlive(leases));
    }

    @Override
    public CompletionStage<Optional<Instant>> readClock() {
        return clockHangs
                ? new CompletableFuture<>()
                : call(() -> CompletableFuture.completedFuture(Optional.of(world.time.instant())));
    }

    private <T> CompletionStage<T> call(Supplier<CompletionStage<T>> request) {
        CompletableFuture<T> reply = new CompletableFuture<>();
        calls++;
        node.process.after(0, () -> {
            if (strikes(Fault.STORE_RESTART)) {
                fail(reply, latency(), new BackendUnavailableException("the store is down"));
            } else if (strikes(Fault.LOST_REQUESTS)) {
                timeOut(reply);
                if (world.random.nextInt(3) == 0) { // The request arrives after its sender has given up.
                    world.after(world.between(1_000, 8_000), () -> {
                        var unused = request.get();
                    });
                }
            } else {
                world.after(latency(), () -> serve(request, reply));
            }
        });
        return reply;
    }

    /** A fault can also begin during the request. */
    private <T> void serve(Supplier<CompletionStage<T>> request, CompletableFuture<T> reply) {
        boolean lost = strikes(Fault.LOST_REPLIES);
        var unused = request.get().whenComplete((result, failure) -> {
            if (lost || strikes(Fault.LOST_REPLIES) || strikes(Fault.STORE_RESTART)) {
                timeOut(reply);
            } else if (failure != null) {
                fail(reply, latency(), failure);
            } else {
                node.process.after(latency(), () -> reply.complete(result));
            }
        });
    }

    private void timeOut(CompletableFuture<?> reply) {
        fail(reply, CLIENT_TIMEOUT_MILLIS, new OutcomeUnknownException("the store has not replied"));
    }

    private void fail(CompletableFuture<?> reply, long millis, Throwable failure) {
        node.process.after(millis, () -> reply.completeExceptionally(failure));
    }

    private long latency() {
        return world.between(1, 4);
    }

    @Override
    public Subscription follow(String topic, Version after, Scope scope, ChangeListener listener) {
        Feed feed = new Feed(topic, scope, listener);
        feeds.add(feed);
        node.process.after(latency(), () -> feed.open(after));
        return feed::close;
    }

    @Override
    public void close() {
        feeds.forEach(Feed::close);
    }

    private final class Feed implements ChangeListener {

        private final String topic;
        private final Scope scope;
        private final ChangeListener listener;
        private Subscription subscription = () -> {};
        private Version position = Version.ABSENT;
        private long lastArrival;

        Feed(String topic, Scope scope, ChangeListener listener) {
            this.topic = topic;
            this.scope = scope;
            this.listener = listener;
        }

        void open(Version after) {
            close();
            subscription = world.store.follow(topic, after, scope, this);
        }

        void restart(long millis) {
            close();
            node.process.after(millis, () -> {
                onReset(position, position);
                open(Version.ABSENT);
            });
        }

        void close() {
            subscription.close();
        }

        @Override
        public void onSnapshot(Page page) {
            position = page.head();
            deliver(() -> listener.onSnapshot(page));
        }

        @Override
        public void onChanges(List<Change> changes) {
            position = changes.get(changes.size() - 1).version();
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

        private void deliver(Runnable delivery) {
            long delay = strikes(Fault.LAGGING_FEED) ? world.between(500, 5_000) : latency();
            lastArrival = Math.max(lastArrival, world.now() + delay);
            node.process.after(lastArrival - world.now(), delivery);
        }
    }
}
