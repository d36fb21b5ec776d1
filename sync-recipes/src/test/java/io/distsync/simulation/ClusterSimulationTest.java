package io.distsync.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.election.ElectionWorkload;
import io.distsync.job.JobWorkload;
import io.distsync.lock.HolderReadWorkload;
import io.distsync.lock.LockWorkload;
import io.distsync.simulation.SimulationLog.Line;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs all workloads together: under random faults, then on a healthy store that a new node joins, and then without traffic. The
 * properties {@code sync.test.seed} and {@code sync.test.simulation.seeds} set the first seed and the number of seeds.
 */
@TestInstance(Lifecycle.PER_CLASS)
class ClusterSimulationTest {

    private static final int FIXED_SEEDS = 12;
    private static final long FIRST_SEED = Long.getLong("sync.test.seed", 1);

    private static final long FAULTY_MILLIS = 30_000;
    private static final long MAX_FAULT_MILLIS = 6_000;

    /** A loss is the cheapest way to reset a view, because a trim needs hundreds of writes. */
    private static final int WEIGHT_OF_LOST_COMMITS = 5;

    /** Covers a request that arrives late, and the lease that it creates. */
    private static final long RECOVERY_MILLIS = SimulatedLink.LATE_REQUEST_MILLIS + 5_000;

    private static final long HEALTHY_MILLIS = 8_000;

    /** Covers the expiry of all entries, and the slowest listener with a full buffer. */
    private static final long REST_MILLIS = 300_000;

    private final Set<Situation> unreached = EnumSet.allOf(Situation.class);
    private int passedSeeds;

    /** Both tests use this run. */
    private @Nullable Simulation firstRun;

    static LongStream seeds() {
        return LongStream.range(FIRST_SEED, FIRST_SEED + Long.getLong("sync.test.simulation.seeds", FIXED_SEEDS));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void clusterKeepsItsGuarantees(long seed) {
        Simulation world = seed == FIRST_SEED ? firstRun() : simulate(seed);
        unreached.removeAll(world.reached);
        passedSeeds++;
    }

    /** A run of fewer seeds repeats a failure, and need not reach everything. */
    @AfterAll
    void seedsReachEachSituation() {
        if (passedSeeds >= FIXED_SEEDS) {
            assertThat(unreached).as("situations that no seed reaches").isEmpty();
        }
    }

    @Test
    void seedDeterminesHistory() {
        List<Line> first = firstRun().log.lines();
        List<Line> second = simulate(FIRST_SEED).log.lines();

        assertThat(first).hasSizeGreaterThan(1_000);
        for (int i = 0; i < Math.min(first.size(), second.size()); i++) {
            assertThat(second.get(i)).isEqualTo(first.get(i));
        }
        assertThat(second.size()).isEqualTo(first.size());
    }

    private Simulation firstRun() {
        if (firstRun == null) {
            firstRun = simulate(FIRST_SEED);
        }
        return firstRun;
    }

    static Simulation simulate(long seed) {
        try (Simulation world = new Simulation(seed, random -> Sizes.draw(seed, random))) {
            List<Workload> workloads = List.of(
                    new StateWorkload(world),
                    new MapWorkload(world),
                    new OpeningWorkload(world),
                    new UndecodableWorkload(world),
                    new LockWorkload(world),
                    new HolderReadWorkload(world),
                    new ElectionWorkload(world),
                    new JobWorkload(world),
                    new TransferWorkload(world));
            Consumer<SimulatedNode> application = node -> workloads.forEach(workload -> workload.start(node));
            for (int i = 0; i < world.sizes.nodes(); i++) {
                world.start(String.valueOf((char) ('a' + i)), application);
            }

            injectFaults(world);
            world.run(MAX_FAULT_MILLIS + RECOVERY_MILLIS);

            world.log.note("", "test", "expects progress");
            workloads.forEach(Workload::expectProgress);
            world.start("new", application);
            world.run(HEALTHY_MILLIS);

            world.log.note("", "test", "stops the traffic");
            workloads.forEach(Workload::checkProgressAndStop);
            world.run(REST_MILLIS);

            checkNothingIsRead(world);
            workloads.forEach(Workload::checkAtRest);
            return world;
        }
    }

    /** A run omits each kind of fault at random, because a frequent fault can hide the effects of another one. */
    private static void injectFaults(Simulation world) {
        List<ClusterFault> faults = new ArrayList<>();
        for (ClusterFault fault : ClusterFault.values()) {
            if (fault != ClusterFault.LOST_COMMITS && world.random.nextInt(3) > 0) {
                faults.add(fault);
            }
        }
        if (world.sizes.losesCommits()) {
            faults.addAll(Collections.nCopies(WEIGHT_OF_LOST_COMMITS, ClusterFault.LOST_COMMITS));
        }
        long end = world.now() + FAULTY_MILLIS;
        long maxPauseMillis = world.between(1_000, 4_000);
        while (world.now() < end && !faults.isEmpty()) {
            world.run(world.between(0, maxPauseMillis));
            ClusterFault fault = faults.get(world.random.nextInt(faults.size()));
            fault.strike(world, world.anyNode(), world.between(100, MAX_FAULT_MILLIS));
        }
    }

    private static void checkNothingIsRead(Simulation world) {
        for (SimulatedNode node : world.nodes) {
            for (SimulatedFeed feed : node.link.feeds()) {
                int reads = feed.counts().reads();
                world.after(
                        RECOVERY_MILLIS,
                        () -> world.check(
                                feed.counts().reads() == reads,
                                feed.topic,
                                node.name,
                                "a subscription reads although nothing has changed"));
            }
        }
        world.run(RECOVERY_MILLIS);
    }
}
