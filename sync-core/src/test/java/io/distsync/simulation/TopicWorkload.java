package io.distsync.simulation;

import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.simulation.SimulatedFeed.Counts;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/** The writers and the observers of one topic. Observers close and open again at random, until the store is healthy. */
abstract class TopicWorkload implements Workload {

    final Simulation world;
    final Topic<Value> topic;
    final WriteLedger ledger;
    final Journal journal;

    private final List<Observer> observers = new ArrayList<>();
    private final Map<SimulatedNode, Counts> countsWhenHealthy = new HashMap<>();
    private Version headWhenHealthy = Version.ABSENT;
    private boolean healthy;
    private boolean stopped;

    TopicWorkload(Simulation world, String name) {
        this.world = world;
        this.topic = Topic.of(name, Value.class).withInitial(() -> Value.INITIAL);
        this.ledger = new WriteLedger(world, name);
        this.journal = world.store.journal(name);
    }

    /** Checks what a node has read while the store was healthy and made the given number of changes. */
    abstract void checkReads(SimulatedNode node, Counts counts, int changes);

    final boolean isHealthy() {
        return healthy;
    }

    final boolean isStopped() {
        return stopped;
    }

    final void observe(SimulatedNode node, Supplier<Observer> opening) {
        Observer observer = opening.get();
        observers.add(observer);
        node.process.after(world.between(1_000, 60_000), () -> {
            if (!healthy && observer.tryClose()) {
                observe(node, opening);
            }
        });
    }

    /** Makes a write, and checks that the views of its node show it from the acknowledgement on. */
    final CompletableFuture<?> write(
            SimulatedNode node, String key, LongFunction<CompletableFuture<Versioned<Value>>> call) {
        return ledger.write(node, key, call).thenAccept(result -> {
            if (result != null) {
                checkShowsOwnWrite(node, key, result.version());
                node.process.after(world.between(1, 500), () -> checkShowsOwnWrite(node, key, result.version()));
            }
        });
    }

    private void checkShowsOwnWrite(SimulatedNode node, String key, Version written) {
        for (Observer observer : observers) {
            if (observer.node == node && observer.isOpen()) {
                observer.checkShowsOwnWrite(key, written);
            }
        }
    }

    @Override
    public final void expectProgress() {
        healthy = true;
        ledger.expectSuccess();
        headWhenHealthy = journal.head();
        world.nodes.forEach(node -> countsWhenHealthy.put(node, counts(node)));
    }

    @Override
    public final void checkProgressAndStop() {
        stopped = true;
        int changes = journal.after(headWhenHealthy).size();
        world.check(changes > 0, topic.name(), "store", "S38: a healthy store receives no write");
        observers.stream().filter(Observer::isOpen).forEach(observer -> observer.checkHasReached(headWhenHealthy));
        observers.forEach(Observer::hurry);
        for (SimulatedNode node : world.nodes) {
            checkReads(node, counts(node).since(countsWhenHealthy.getOrDefault(node, Counts.NONE)), changes);
        }
    }

    @Override
    public final void checkAtRest() {
        ledger.checkAllEnded();
        observers.stream().filter(Observer::isOpen).forEach(Observer::checkAtRest);
    }

    private Counts counts(SimulatedNode node) {
        return node.link.feed(topic.name()).counts();
    }

    final void check(boolean holds, SimulatedNode node, String problem, Object... arguments) {
        world.check(holds, topic.name(), node.name, problem, arguments);
    }
}
