package io.distsync.election;

import io.distsync.simulation.Holders;
import io.distsync.simulation.SimulatedNode;
import io.distsync.simulation.Simulation;
import io.distsync.simulation.Workload;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Each node of a simulation stands in one election. A leader writes to a guarded topic, and resigns after a random time. */
public final class ElectionWorkload implements Workload {

    private static final String NAME = "main";
    private static final String TOPIC = "election:" + NAME;
    private static final Duration LEASE = Duration.ofSeconds(3);

    private final Simulation world;
    private final Holders leaders;
    private long healthySince = Long.MAX_VALUE;
    private long lastElected;
    private boolean stopped;

    public ElectionWorkload(Simulation world) {
        this.world = world;
        this.leaders = new Holders(world, TOPIC, "E1", "E2");
    }

    @Override
    public void start(SimulatedNode node) {
        Contestant contestant = new Contestant(node);
        contestant.candidacy = SyncElections.builder(node.service)
                .defaults(CandidateOptions.defaults().withLease(LEASE))
                .time(world.time)
                .scheduler(node.process)
                .callbackPool(node.process.threads())
                .build()
                .join(NAME, contestant);
    }

    private final class Contestant implements LeadershipListener {

        private final SimulatedNode node;
        private @Nullable Candidacy candidacy;
        private @Nullable LeaderTerm current;

        Contestant(SimulatedNode node) {
            this.node = node;
        }

        @Override
        public void elected(LeaderTerm term) {
            check(current == null, "E3: the former term was not revoked");
            current = term;
            lastElected = world.now();
            leaders.onAcquired(node, term);
            node.process.after(world.between(1, 4_000), () -> {
                leaders.writeGuarded(node, term);
                if (!stopped && term.isValid()) {
                    Objects.requireNonNull(candidacy).resign();
                }
            });
        }

        @Override
        public void revoked(LeaderTerm term, RevocationReason reason) {
            world.log.note(TOPIC, node.name, "loses token %s: %s", term.token().version(), reason);
            check(term.equals(current) && !term.isValid(), "E3: the revoked term is valid, or not the current one");
            check(
                    world.now() < healthySince || reason == RevocationReason.RESIGNED,
                    "E8: the term is lost on a healthy store");
            current = null;
        }

        private void check(boolean holds, String problem) {
            world.check(holds, TOPIC, node.name, problem);
        }
    }

    @Override
    public void expectProgress() {
        healthySince = world.now();
    }

    @Override
    public void checkProgressAndStop() {
        stopped = true;
        world.check(lastElected >= healthySince, TOPIC, "test", "E15: the election stalls on a healthy store");
    }

    @Override
    public void checkAtRest() {
        world.check(leaders.hasValidHolder(), TOPIC, "test", "E15: the election has no leader");
    }
}
