package io.distsync.simulation;

import io.distsync.Topic;
import io.distsync.simulation.SimulatedFeed.Counts;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The writers and the observers of one topic. Observers close and open again at random, until the store is healthy. */
abstract class TopicWorkload implements Workload {

    private static final int MAX_OBSERVER_MILLIS = 30_000;

    /** The open observers of one node, and the head at its start. */
    private record Observers(List<Observer> open, Version headAtStart) {}

    final Simulation world;
    final Topic<Value> topic;
    final WriteLedger ledger;
    final Journal journal;

    private final Map<SimulatedNode, Observers> observers = new LinkedHashMap<>();
    private final Map<SimulatedNode, Counts> countsWhenHealthy = new HashMap<>();
    private int observerCount;
    private int momentWhenHealthy;
    private long healthySinceMillis = Long.MAX_VALUE;
    private boolean stopped;

    TopicWorkload(Simulation world, String name) {
        this.world = world;
        this.topic = Topic.of(name, Value.class).withInitial(() -> Value.INITIAL);
        this.ledger = new WriteLedger(world, name, this::onAcknowledged);
        this.journal = world.store.journal(name);
    }

    /** Checks what a node has read while the store was healthy and made the given number of changes. */
    abstract void checkReads(SimulatedNode node, Counts counts, int changes);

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

    /** Opens an observer, and replaces it from time to time. */
    final void observe(SimulatedNode node, Supplier<Observer> opening) {
        List<Observer> open = observersOf(node).open();
        Observer observer = opening.get();
        open.add(observer);
        node.process.after(world.between(1_000, MAX_OBSERVER_MILLIS), () -> {
            if (!isHealthy() && observer.tryClose()) {
                open.remove(observer);
                observe(node, opening);
            }
        });
    }

    private Observers observersOf(SimulatedNode node) {
        return observers.computeIfAbsent(node, started -> {
            List<Observer> open = new ArrayList<>();
            node.process.afterEachTask(() -> checkNewlyCurrentViews(open));
            return new Observers(open, journal.head());
        });
    }

    private static void checkNewlyCurrentViews(List<Observer> open) {
        for (int i = 0; i < open.size(); i++) {
            if (open.get(i) instanceof ViewObserver view && view.isOpen()) {
                view.checkIfNewlyCurrent();
            }
        }
    }

    /** Returns a version that the node's view of the whole topic has reached, or will reach with its first page. */
    final Version positionOf(SimulatedNode node) {
        Version position = observersOf(node).headAtStart();
        for (Observer observer : observersOf(node).open()) {
            if (observer instanceof ReplicaObserver replica
                    && replica.position().isNewerThan(position)) {
                position = replica.position();
            }
        }
        return position;
    }

    /** Checks that the views of a node show its write from the acknowledgement on. */
    private void onAcknowledged(SimulatedNode node, String key, int moment) {
        checkShowsOwnWrite(node, key, moment);
        node.process.after(world.between(1, 500), () -> checkShowsOwnWrite(node, key, moment));
    }

    private void checkShowsOwnWrite(SimulatedNode node, String key, int moment) {
        for (Observer observer : observersOf(node).open()) {
            if (observer instanceof ViewObserver view) {
                view.checkShowsOwnWrite(key, moment);
            }
        }
    }

    @Override
    public final void expectProgress() {
        healthySinceMillis = world.now();
        ledger.expectSuccess();
        momentWhenHealthy = journal.now();
        world.nodes.forEach(node -> countsWhenHealthy.put(node, counts(node)));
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

    private Stream<Observer> openObservers() {
        return observers.values().stream()
                .flatMap(ofNode -> ofNode.open().stream())
                .filter(Observer::isOpen);
    }

    private Counts counts(SimulatedNode node) {
        return node.link.feed(topic.name()).counts();
    }

    final void check(boolean holds, SimulatedNode node, String problem, Object... arguments) {
        world.check(holds, topic.name(), node.name, problem, arguments);
    }
}
