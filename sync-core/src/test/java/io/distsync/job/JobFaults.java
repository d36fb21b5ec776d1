package io.distsync.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Injects faults into a simulation. Each fault waits until an attempt reaches a certain phase, and then strikes its node. */
final class JobFaults {

    static final long YEAR_MILLIS = 365 * 86_400_000L;

    enum Fault {
        KILL,
        PAUSE,
        STORE_RESTART,
        LOST_REPLIES,
        LOST_REQUESTS,
        LAGGING_FEED,
        ROLLING_RESTART,
        SKEW,
        YEAR_AHEAD,
        HAND_OVER
    }

    enum Phase {
        /** The store has applied the claim, and the reply is on its way. */
        CLAIMED,
        WORKING,
        /** The attempt has passed its own validity check, and its fence is on the way to the store. */
        FINISHING,
        /** The transaction holds the fence, and has not committed. */
        FINISHED,
        /** The work is done or committed, and the outcome is not recorded. */
        WORKED
    }

    private record Strike(Fault fault, Phase phase) {}

    private final JobSimulation world;
    private final List<Strike> plan = new ArrayList<>();
    private final Map<Fault, Integer> hits = new EnumMap<>(Fault.class);
    private final Set<Fault> uncounted = new HashSet<>();
    private Consumer<SimulatedNode> handOver = node -> {};
    private @Nullable Strike armed;
    private long armedMillis;

    JobFaults(JobSimulation world) {
        this.world = world;
    }

    void onHandOver(Consumer<SimulatedNode> action) {
        handOver = action;
    }

    /** Injects each fault in each phase equally often, in a random order. Faults overlap. Returns after the last one has struck. */
    void inject(int count, Set<Fault> faults, Set<Phase> phases) {
        while (plan.size() < count) {
            faults.forEach(fault -> phases.forEach(phase -> plan.add(new Strike(fault, phase))));
        }
        Collections.shuffle(plan, world.random);
        while (!plan.isEmpty()) {
            world.run(world.between(0, 6_000));
            Strike next = plan.remove(plan.size() - 1);
            arm(next.fault(), next.phase(), world.between(500, 7_000));
            world.runUntil(() -> armed == null, 120_000);
        }
        assertThat(faults)
                .as("faults that have often hit a running attempt: %s", hits)
                .allMatch(fault -> hits.getOrDefault(fault, 0) >= count / faults.size() / 2);
    }

    /** Lets a fault of this duration strike the next attempt that reaches the phase. */
    void arm(Fault fault, Phase phase, long millis) {
        armed = new Strike(fault, phase);
        armedMillis = millis;
    }

    void reach(Phase phase, SimulatedNode node) {
        Strike strike = armed;
        if (strike != null && strike.phase() == phase) {
            armed = null;
            uncounted.add(strike.fault());
            strike(strike.fault(), node, armedMillis);
        }
    }

    /** Counts the latest fault of this kind once, if it has an effect on a node while the store shows an attempt of that node. */
    void countHit(Fault fault, SimulatedNode node) {
        if (world.ledger.hasClaim(node.name) && !node.process.isDead() && uncounted.remove(fault)) {
            hits.merge(fault, 1, Integer::sum);
        }
    }

    private void strike(Fault fault, SimulatedNode node, long millis) {
        switch (fault) {
            case KILL -> hit(fault, node, () -> world.replace(node, millis, node.application));
            case PAUSE -> hit(fault, node, () -> node.process.pause(millis + 1_000));
            case STORE_RESTART -> restartStore(millis / 2);
            case LOST_REPLIES, LOST_REQUESTS -> node.link.suffer(fault, millis);
            case LAGGING_FEED -> world.nodes.forEach(each -> each.link.suffer(fault, millis));
            case ROLLING_RESTART -> hit(fault, node, () -> restartAll(node));
            case SKEW -> hit(fault, node, () -> skew(node));
            case YEAR_AHEAD -> hit(fault, node, () -> jumpAhead(node, millis));
            case HAND_OVER -> hit(fault, node, () -> handOver.accept(node));
        }
    }

    private void hit(Fault fault, SimulatedNode node, Runnable effect) {
        countHit(fault, node);
        effect.run();
    }

    private void restartStore(long millis) {
        world.storeRestarts++;
        for (SimulatedNode node : world.nodes) {
            node.link.suffer(Fault.STORE_RESTART, millis);
            node.link.resubscribe(millis);
        }
    }

    private void restartAll(SimulatedNode first) {
        world.shutDown(first, 500, first.application);
        long delay = 0;
        for (SimulatedNode other : world.nodes) {
            if (other != first) {
                delay += 1_000;
                world.after(delay, () -> world.shutDown(world.node(other.name), 500, other.application));
            }
        }
    }

    /** Sets the clock of the node 5 seconds apart from the others. */
    private void skew(SimulatedNode node) {
        world.nodes.forEach(each -> each.skewMillis = 0);
        node.skewMillis = world.random.nextBoolean() ? 5_000 : -5_000;
    }

    private void jumpAhead(SimulatedNode node, long millis) {
        node.skewMillis = YEAR_MILLIS;
        world.after(millis, () -> world.node(node.name).skewMillis = 0);
    }
}
