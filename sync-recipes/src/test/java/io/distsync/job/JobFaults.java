package io.distsync.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.LeaseRule;
import io.distsync.simulation.ClusterFault;
import io.distsync.simulation.Fault;
import io.distsync.simulation.SimulatedNode;
import io.distsync.simulation.Simulation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Injects faults into a simulation. Each fault waits until an attempt reaches a certain phase, and then strikes its node. */
final class JobFaults {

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

    private final Simulation world;
    private final JobLedger ledger;
    private final List<Strike> plan = new ArrayList<>();
    private final Map<Fault, Integer> hits = new HashMap<>();
    private final Set<Fault> uncounted = new HashSet<>();
    private @Nullable Strike armed;
    private long armedMillis;

    JobFaults(Simulation world, JobLedger ledger) {
        this.world = world;
        this.ledger = ledger;
        world.onEffect(this::countHit);
    }

    /** Makes each claim of the node reach {@link Phase#CLAIMED}. */
    void watchClaims(SimulatedNode node) {
        node.link.onApplied(commit -> {
            if (commit.mutations().stream().anyMatch(mutation -> mutation.lease() instanceof LeaseRule.Set)) {
                reach(Phase.CLAIMED, node);
            }
        });
    }

    /** Injects each fault in each phase equally often, in a random order. Faults overlap. Returns after the last one has struck. */
    void inject(int count, List<Fault> faults, Set<Phase> phases) {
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
            if (!(strike.fault() instanceof ClusterFault common && common.needsMessage())) {
                countHit(strike.fault(), node);
            }
            strike.fault().strike(world, node, armedMillis);
        }
    }

    /** Counts the latest fault of this kind once, if it has an effect on a node while the store shows an attempt of that node. */
    private void countHit(Fault fault, SimulatedNode node) {
        if (ledger.hasClaim(node.name) && !node.process.isDead() && uncounted.remove(fault)) {
            hits.merge(fault, 1, Integer::sum);
        }
    }
}
