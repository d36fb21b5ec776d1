package io.distsync.simulation;

import static io.distsync.simulation.ClusterFault.LOST_REPLIES;
import static io.distsync.simulation.ClusterFault.LOST_REQUESTS;
import static io.distsync.simulation.ClusterFault.SLOW_REPLIES;

import io.distsync.backend.BackendInfo;
import io.distsync.backend.Change;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.History;
import io.distsync.backend.Lease;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.Turns;
import io.distsync.backend.support.AbstractSyncBackend;
import io.distsync.backend.support.AbstractTurns;
import io.distsync.backend.support.Follower;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.SyncException;
import io.distsync.internal.backend.Transfers;
import io.distsync.version.Version;
import java.time.Instant;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The backend of a simulated node. Each request and reply takes a random time, unless a fault delays or drops it. */
public final class SimulatedLink extends AbstractSyncBackend {

    /** A lost request can still arrive within this time, after its sender has given up. */
    static final int LATE_REQUEST_MILLIS = 5_000;

    private static final int CLIENT_TIMEOUT_MILLIS = 1_000;

    private final Simulation world;
    private final SimulatedNode node;
    private final SimulatedProcess process;
    private final RemoteTurns turns;
    private final Map<ClusterFault, Long> faultEnds = new EnumMap<>(ClusterFault.class);
    private final Map<String, SimulatedFeed> feeds = new TreeMap<>();
    private Consumer<Commit> onApplied = commit -> {};
    private boolean connected = true;
    private long unreachableUntil;

    /** Counts the broken connections. A message belongs to the connection on which it was sent. */
    private int connection;

    private int calls;
    private int pendingChecks;
    private long distanceMillis;
    private long commitDelayMillis;
    private Predicate<String> isStalled = topic -> false;
    private long stalledUntil;
    private boolean clockHangs;
    private boolean readsForFollower;

    SimulatedLink(Simulation world, SimulatedNode node, SimulatedProcess process) {
        super(BackendInfo.of("simulated"), process);
        this.world = world;
        this.node = node;
        this.process = process;
        this.turns = new RemoteTurns();
        world.store.links.add(this);
        if (!world.store.isUp()) {
            disconnect(0);
        }
    }

    // --- faults -----------------------------------------------------------------------------------------------------

    void suffer(ClusterFault fault, long millis) {
        faultEnds.merge(fault, world.now() + millis, Math::max);
    }

    /** Returns whether the fault affects the current message. */
    boolean strikes(ClusterFault fault) {
        boolean active = faultEnds.getOrDefault(fault, 0L) > world.now();
        if (active) {
            world.reportEffect(fault, node);
        }
        return active;
    }

    /** Breaks the connection. The node connects again after the given time, once the store is up. */
    void disconnect(long millis) {
        unreachableUntil = Math.max(unreachableUntil, world.now() + millis);
        connection++;
        if (connected) {
            connected = false;
            feeds.values().forEach(SimulatedFeed::disconnect);
            reconnect();
        }
    }

    private void reconnect() {
        process.after(world.between(20, 100), () -> {
            if (world.now() < unreachableUntil || !world.store.isUp()) {
                reconnect();
            } else {
                connected = true;
                feeds.values().forEach(SimulatedFeed::subscribe);
            }
        });
    }

    /** Stops the messages to a dead process. */
    void abandon() {
        world.store.links.remove(this);
    }

    boolean isConnected() {
        return connected;
    }

    /** Makes the reads of the clock wait for ever. */
    public void hangClock(boolean value) {
        clockHangs = value;
    }

    /** Sets an action for the moment at which the store has applied a commit of this node, and the reply has not left yet. */
    public void onApplied(Consumer<Commit> action) {
        onApplied = action;
    }

    /** Adds a constant time to each round trip. */
    void setDistance(long millis) {
        distanceMillis = millis;
    }

    /** Delays the reply to each commit, as the wait for a silent broker does. */
    void setCommitDelay(long millis) {
        commitDelayMillis = millis;
    }

    /** Holds back the replies to the calls of some topics, as a hung server of a cluster does. */
    void stall(Predicate<String> topics, long millis) {
        isStalled = topics;
        stalledUntil = Math.max(stalledUntil, world.now() + millis);
    }

    private long stallMillis(String topic) {
        return isStalled.test(topic) ? Math.max(0, stalledUntil - world.now()) : 0;
    }

    private <T> CompletionStage<T> delay(T reply, long millis) {
        CompletableFuture<T> delayed = new CompletableFuture<>();
        if (millis == 0) {
            delayed.complete(reply);
        } else {
            process.after(millis, () -> delayed.complete(reply));
        }
        return delayed;
    }

    /** Returns the number of requests. */
    public int calls() {
        return calls;
    }

    // --- requests ---------------------------------------------------------------------------------------------------

    @Override
    protected <R> CompletionStage<R> readForFollower(Supplier<CompletionStage<R>> read) {
        readsForFollower = true;
        try {
            return read.get();
        } finally {
            readsForFollower = false;
        }
    }

    @Override
    protected CompletionStage<Page> doRead(String topic, Selection selection) {
        if (!readsForFollower) {
            return call(world.store.unitsOfRead(topic, selection), () -> readForCaller(topic, selection))
                    .thenCompose(page -> delay(page, stallMillis(topic)));
        }
        if (!(selection instanceof Selection.Range range)) {
            return call(() -> feed(topic).countRead(selection, world.store.read(topic, selection)));
        }
        Selection page = new Selection.Range(range.prefix(), range.after(), pageSize(range.limit()), range.order());
        return call(() -> feed(topic).countRead(page, world.store.read(topic, page)))
                .thenCompose(this::afterTransfer);
    }

    private Page readForCaller(String topic, Selection selection) {
        if (selection instanceof Selection.Keys named) {
            onRequest(topic, named.keys());
        }
        return world.store.read(topic, selection);
    }

    private void onRequest(String topic, Collection<String> keys) {
        SimulatedFeed feed = feeds.get(topic);
        if (feed != null) {
            feed.onRequest(keys);
        }
    }

    /** Only a page with a successor is full. */
    private CompletionStage<Page> afterTransfer(Page page) {
        CompletableFuture<Page> transferred = new CompletableFuture<>();
        process.after(page.more() ? world.sizes.pageMillis() : 0, () -> transferred.complete(page));
        return transferred;
    }

    @Override
    protected CompletionStage<History> doHistory(String topic, Version after, int limit) {
        return readsForFollower
                ? call(() -> feed(topic).countRead(after, world.store.history(topic, after, pageSize(limit))))
                        .thenApply(feed(topic)::onReply)
                : call(() -> world.store.history(topic, after, limit));
    }

    @Override
    public CompletionStage<Void> catchUp(String topic) {
        pendingChecks++;
        return super.catchUp(topic).thenRun(() -> pendingChecks--);
    }

    /** Returns whether a check for a holder has not ended yet. */
    public boolean isCatchingUp() {
        return pendingChecks > 0;
    }

    private int pageSize(int requested) {
        return Math.min(requested, world.sizes.pageSize());
    }

    @Override
    protected CompletionStage<CommitResult> doCommit(Commit commit) {
        Commit encoded = Transfers.commit(commit);
        return call(1 + encoded.mutations().size() + encoded.payloadBytes() / 1_000, () -> apply(encoded))
                .thenCompose(reply -> delay(reply, commitDelayMillis + stallMillis(commit.topic())))
                .thenApply(reply -> {
                    turns.onReply(commit, reply.contendedKeys());
                    return reply.result();
                });
    }

    private record CommitReply(CommitResult result, List<String> contendedKeys) {}

    private CommitReply apply(Commit commit) {
        CommitResult result = world.store.commit(commit);
        onRequest(commit.topic(), commit.keys());
        if (result instanceof CommitResult.Committed) {
            onApplied.accept(commit);
        }
        return new CommitReply(
                result,
                commit.keys().stream()
                        .filter(key -> world.store.turns.isContended(commit.topic(), key))
                        .toList());
    }

    @Override
    protected CompletionStage<List<Lease>> doKeepAlive(List<Lease> leases) {
        return call(() -> world.store.keepAlive(leases));
    }

    @Override
    protected CompletionStage<Optional<Instant>> doReadClock() {
        return clockHangs ? new CompletableFuture<>() : call(() -> Optional.of(world.time.instant()));
    }

    @Override
    public Optional<Turns> turns() {
        return Optional.of(turns);
    }

    private <T> CompletionStage<T> call(Supplier<T> request) {
        return call(1, request);
    }

    private <T> CompletionStage<T> call(long units, Supplier<T> request) {
        CompletableFuture<T> reply = new CompletableFuture<>();
        calls++;
        int sentOn = connection;
        if (!connected || process.isDead()) {
            process.after(0, () -> reply.completeExceptionally(new BackendUnavailableException("not connected")));
        } else if (strikes(LOST_REQUESTS)) {
            timeOut(reply);
            if (world.random.nextInt(3) == 0) {
                send(
                        world.between(CLIENT_TIMEOUT_MILLIS, LATE_REQUEST_MILLIS),
                        units,
                        request,
                        new CompletableFuture<>(),
                        sentOn);
            }
        } else {
            send(world.latency() + distanceMillis, units, request, reply, sentOn);
        }
        return reply;
    }

    /** The store serves a request also after its connection has broken or its sender has died, but not after a restart. */
    private <T> void send(long millis, long units, Supplier<T> request, CompletableFuture<T> reply, int sentOn) {
        int restarts = world.store.restarts();
        world.after(
                millis,
                () -> world.store.enqueue(units, () -> {
                    if (world.store.restarts() != restarts) {
                        timeOut(reply);
                        return;
                    }
                    boolean lost = strikes(LOST_REPLIES);
                    boolean slow = strikes(SLOW_REPLIES);
                    Runnable completion = serve(request, reply); // A fault can also begin during the request.
                    if (lost || strikes(LOST_REPLIES) || connection != sentOn) {
                        timeOut(reply);
                    } else {
                        process.after(slow ? world.between(1, CLIENT_TIMEOUT_MILLIS) : world.latency(), completion);
                    }
                }));
    }

    private static <T> Runnable serve(Supplier<T> request, CompletableFuture<T> reply) {
        try {
            T result = request.get();
            return () -> reply.complete(result);
        } catch (SyncException e) {
            return () -> reply.completeExceptionally(e);
        }
    }

    private void timeOut(CompletableFuture<?> reply) {
        process.after(
                CLIENT_TIMEOUT_MILLIS,
                () -> reply.completeExceptionally(new OutcomeUnknownException("the store has not replied")));
    }

    // --- subscriptions ----------------------------------------------------------------------------------------------

    @Override
    protected Runnable attach(String topic, Scope scope, Follower follower) {
        return feed(topic).attach(follower, scope);
    }

    SimulatedFeed feed(String topic) {
        return feeds.computeIfAbsent(topic, absent -> new SimulatedFeed(world, node, topic));
    }

    List<SimulatedFeed> feeds() {
        return List.copyOf(feeds.values());
    }

    void publish(String topic, List<Change> commit) {
        SimulatedFeed feed = feeds.get(topic);
        if (feed != null) {
            feed.publish(commit);
        }
    }

    void announceTurn(Turns.Place place) {
        if (connected && !strikes(LOST_REPLIES)) {
            process.after(world.latency(), () -> turns.onAnnouncement(place));
        }
    }

    @Override
    protected void doClose() {}

    private final class RemoteTurns extends AbstractTurns {

        RemoteTurns() {
            super(process);
        }

        @Override
        protected CompletionStage<Optional<Page>> doRequest(Place place) {
            return call(() -> {
                if (!world.store.turns.request(place)) {
                    return Optional.empty();
                }
                world.log.note(place.topic(), node.name, "has the turn for %s", place.keys());
                return Optional.of(readForCaller(place.topic(), Selection.keys(place.keys())));
            });
        }

        @Override
        public void leave(Place place) {
            var unused = call(() -> {
                world.store.turns.leave(place);
                return place;
            });
        }

        void onReply(Commit commit, List<String> contendedKeys) {
            recordContention(commit, contendedKeys);
        }

        void onAnnouncement(Place place) {
            wake(place.id(), null);
        }
    }
}
