package io.distsync.job;

import static io.distsync.job.JobWorkload.EACH_SECOND;
import static io.distsync.job.JobWorkload.PERSISTENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.job.JobFaults.Phase;
import io.distsync.job.JobLedger.Account;
import io.distsync.simulation.ClusterFault;
import io.distsync.simulation.Fault;
import io.distsync.simulation.Simulation;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.SlowTest;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Three nodes run a job each second in a {@link Simulation} whose 200 faults aim at the phases of an attempt. {@link JobLedger} checks each call and each commit. The
 * properties {@code sync.test.seed} and {@code sync.test.jobs.seeds} set the first seed and the number of seeds.
 */
@SlowTest
@FullBuildTest
class JobModelTest {

    private static final int FAULTS = 200;
    private static final List<Fault> WITHOUT_LOSS =
            List.copyOf(EnumSet.complementOf(EnumSet.of(ClusterFault.LOST_COMMITS)));
    private static final Set<Phase> WITHOUT_TRANSACTION = EnumSet.of(Phase.CLAIMED, Phase.WORKING, Phase.WORKED);

    static LongStream seeds() {
        long first = Long.getLong("sync.test.seed", 1);
        return LongStream.range(first, first + Long.getLong("sync.test.jobs.seeds", 1));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void eachDueTimeIsFinishedOnce(long seed) {
        try (Simulation world = new Simulation(seed)) {
            JobWorkload workload = new JobWorkload(world);
            world.startThree(node -> workload.on(node)
                    .jobs
                    .schedule("job", EACH_SECOND, PERSISTENT, workload.on(node).erratic()));
            Account job = workload.ledger.of("job");

            assertCompleteAfterFaults(world, workload, List.of(job), WITHOUT_LOSS, WITHOUT_TRANSACTION);

            assertThat(job.outcomes()).contains(JobOutcome.LOST, JobOutcome.FAILED, JobOutcome.INTERRUPTED);
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void eachDueTimeHasOneRowIfItsTransactionFinishesIt(long seed) {
        try (Simulation world = new Simulation(seed)) {
            JobWorkload workload = new JobWorkload(world);
            world.startThree(node -> workload.on(node)
                    .jobs
                    .schedule("job", EACH_SECOND, PERSISTENT, workload.on(node).inserting()));
            Account job = workload.ledger.of("job");

            assertCompleteAfterFaults(world, workload, List.of(job), WITHOUT_LOSS, EnumSet.allOf(Phase.class));

            world.runUntil(() -> job.hasFinished(job.rows.get(job.rows.size() - 1)), 60_000);
            assertThat(job.rows).isEqualTo(job.succeeded());
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void eachShardFinishesEachDueTimeOnce(long seed) {
        try (Simulation world = new Simulation(seed)) {
            JobWorkload workload = new JobWorkload(world);
            SimulatedShards shards = new SimulatedShards(world, 3);
            List<Fault> faults = new ArrayList<>(WITHOUT_LOSS);
            faults.add((same, node, millis) -> shards.handOver(node));
            world.startThree(node -> workload.on(node)
                    .jobs
                    .scheduleForEachShard(
                            "job",
                            shards.groupOf(node),
                            EACH_SECOND,
                            PERSISTENT,
                            workload.on(node).erratic()));
            List<Account> slots = IntStream.range(0, 3)
                    .mapToObj(index -> workload.ledger.of(new Slot("job", 3, index)))
                    .toList();

            assertCompleteAfterFaults(world, workload, slots, faults, WITHOUT_TRANSACTION);

            assertThat(slots)
                    .flatMap(slot -> slot.history)
                    .anyMatch(item -> item.detail().equals("the shard is lost"));
        }
    }

    private static void assertCompleteAfterFaults(
            Simulation world, JobWorkload workload, List<Account> slots, List<Fault> faults, Set<Phase> phases) {
        long start = world.now();
        workload.faults.inject(FAULTS, faults, phases);
        long end = world.now() + 20_000;
        world.runUntil(() -> slots.stream().allMatch(slot -> slot.hasFinished(end)), 900_000);
        slots.forEach(slot -> slot.assertEachSecondSucceeded(start, end));
    }
}
