package io.distsync.simulation;

import io.distsync.DistributedSync;
import io.distsync.Topic;
import io.distsync.backend.Change;
import io.distsync.simulation.SimulatedFeed.Counts;
import io.distsync.version.Version;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The writers and the observers of one topic. Observers close and open again at random, until the store is healthy. */
abstract class TopicWorkload implements Workload {

    private static final int MAX_OBSERVER_MILLIS = 30_000;

    /** Covers a load, but not the timeout that ends the waits of a listener. */
    private static final int BRIEF_OBSERVER_MILLIS = 4_500;

    /** Brief observers open in this part of the healthy time, so that they close within it. */
    private static final int HEALTHY_OPENING_MILLIS = 3_000;

    final Simulation world;
    final Topic<Value> topic;
    final WriteLedger ledger;
    final Journal journal;

    private final Map<SimulatedNode, NodeViews> observers = new LinkedHashMap<>();
    private final Map<SimulatedNode, Counts> countsWhenHealthy = new HashMap<>();
    private final Map<Version, Long> storedAtMillis = new HashMap<>();
    private int observerCount;
    private int momentWhenHealthy;
    private long healthySinceMillis = Long.MAX_VALUE;
    private boolean stopped;

    TopicWorkload(Simulation world, String name) {
        this.world = world;
        this.topic = Topic.of(name, Value.class).withInitial(() -> Value.INITIAL);
        this.ledger = new WriteLedger(world, name, this::onAcknowledged);
        this.journal = world.store.journal(name);
        journal.observe(change -> storedAtMillis.put(change.version(), world.now()));
    }

    /** Checks what a node has read while the store was healthy and made the given number of changes. */
    abstract void checkReads(SimulatedNode node, Counts counts, int changes);

    /** May open an observer of a key for which the node has just received a result. */
    @Nullable
    Observer anyBriefObserver(SimulatedNode node, String key) {
        return null;
    }

    final boolean isHealthy() {
        return healthySinceMillis != Long.MAX_VALUE;
    }

    final long healthySinceMillis() {
        return healthySinceMillis;
    }

    final boolean isStopped() {
        return stopped;
    }

    final int nextObserverNumber() {
        return ++observerCount;
    }

    final long storedAtMillis(Change change) {
        return Objects.requireNonNull(storedAtMillis.get(change.version()));
    }

    /** Opens an observer, and replaces it from time to time. Half of the replacements follow a result, which the feed may still lack. */
    final void observe(SimulatedNode node, Supplier<Observer> opening) {
        NodeViews views = viewsOf(node);
        Observer observer = opening.get();
        views.add(observer);
        Runnable replacement = () -> {
            if (!isHealthy() && views.tryClose(observer)) {
                observe(node, opening);
            }
        };
        node.process.after(
                world.between(1_000, MAX_OBSERVER_MILLIS),
                world.random.nextBoolean() ? replacement : () -> views.afterNextResult(replacement));
    }

    final NodeViews viewsOf(SimulatedNode node) {
        return observers.computeIfAbsent(node, started -> new NodeViews(this, node));
    }

    /** Checks the views of the node, and sometimes adds an observer, which then begins ahead of the feed. */
    final void onAcknowledged(SimulatedNode node, String key, int moment) {
        NodeViews views = viewsOf(node);
        views.onResult(key, moment);
        Observer brief = world.now() - HEALTHY_OPENING_MILLIS > healthySinceMillis ? null : anyBriefObserver(node, key);
        if (brief != null) {
            views.add(brief);
            boolean mustStart = isHealthy();
            node.process.after(mustStart ? BRIEF_OBSERVER_MILLIS : world.between(1, BRIEF_OBSERVER_MILLIS), () -> {
                if (mustStart) {
                    brief.checkHasReached(moment);
                }
                views.tryClose(brief);
            });
        }
    }

    /** Opens a handle on an entry, or on the state if the key is empty. */
    final CompletableFuture<DistributedSync<Value>> openHandle(SimulatedNode node, String key) {
        return key.isEmpty()
                ? node.service.syncAsync(topic)
                : node.service.map(topic).syncAsync(key);
    }

    @Override
    public final void expectProgress() {
        healthySinceMillis = world.now();
        ledger.expectSuccess();
        momentWhenHealthy = journal.now();
        List<SimulatedNode> nodes = List.copyOf(world.nodes);
        // The first read of an observer that has just opened is still on its way.
        world.after(
                world.sizes.latencyMillis() + 1,
                () -> nodes.forEach(node -> countsWhenHealthy.put(node, counts(node))));
    }

    @Override
    public final void checkProgressAndStop() {
        stopped = true;
        int changes = journal.now() - momentWhenHealthy;
        world.check(changes > 0, topic.name(), "store", "S38: a healthy store receives no write");
        openObservers().forEach(observer -> observer.checkHasReached(momentWhenHealthy));
        for (SimulatedNode node : world.nodes) {
            checkReads(node, counts(node).since(countsWhenHealthy.getOrDefault(node, Counts.NONE)), changes);
        }
    }

    @Override
    public final void checkAtRest() {
        ledger.checkAllEnded();
        openObservers().forEach(Observer::checkAtRest);
    }

    final Stream<Observer> openObservers() {
        return observers.values().stream()
                .flatMap(ofNode -> ofNode.open.stream())
                .filter(Observer::isOpen);
    }

    private Counts counts(SimulatedNode node) {
        return node.link.feed(topic.name()).counts();
    }

    final void check(boolean holds, SimulatedNode node, String problem, Object... arguments) {
        world.check(holds, topic.name(), node.name, problem, arguments);
    }
}
