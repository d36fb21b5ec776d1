package io.distsync.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.job.JobFaults.Fault;
import io.distsync.job.JobFaults.Phase;
import io.distsync.job.JobLedger.Account;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Three nodes run a job each second under 200 faults, in virtual time. {@link JobLedger} checks each call and each commit. The
 * properties {@code sync.test.seed} and {@code sync.test.jobs.seeds} set the first seed and the number of seeds.
 */
class JobModelTest {

    static final JobSchedule EACH_SECOND = JobSchedule.of(
            "each second", time -> time.truncatedTo(ChronoUnit.SECONDS).plusSeconds(1));

    /** Options that give up no due time. */
    static final JobOptions PERSISTENT = JobOptions.defaults()
            .withCatchUp(JobOptions.ALL)
            .withRepeats(1_000)
            .withRetries(1_000)
            .withRetryDelay(Duration.ofMillis(10))
            .withTimeLimit(Duration.ofSeconds(6))
            .withLease(Duration.ofSeconds(3));

    private static final int FAULTS = 200;
    private static final Set<Fault> WITHOUT_SHARDS = EnumSet.complementOf(EnumSet.of(Fault.HAND_OVER));
    private static final Set<Phase> WITHOUT_TRANSACTION = EnumSet.of(Phase.CLAIMED, Phase.WORKING, Phase.WORKED);

    static LongStream seeds() {
        long first = Long.getLong("sync.test.seed", 1);
        return LongStream.range(first, first + Long.getLong("sync.test.jobs.seeds", 1));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void eachDueTimeIsFinishedOnce(long seed) {
        try (JobSimulation world = new JobSimulation(seed)) {
            world.startThree(node -> node.jobs.schedule("job", EACH_SECOND, PERSISTENT, node.erratic()));
            Account job = world.ledger.of("job");

            assertCompleteAfterFaults(world, List.of(job), WITHOUT_SHARDS, WITHOUT_TRANSACTION);

            assertThat(job.outcomes()).contains(JobOutcome.LOST, JobOutcome.FAILED, JobOutcome.INTERRUPTED);
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void eachDueTimeHasOneRowIfItsTransactionFinishesIt(long seed) {
        try (JobSimulation world = new JobSimulation(seed)) {
            world.startThree(node -> node.jobs.schedule("job", EACH_SECOND, PERSISTENT, node.inserting()));
            Account job = world.ledger.of("job");

            assertCompleteAfterFaults(world, List.of(job), WITHOUT_SHARDS, EnumSet.allOf(Phase.class));

            world.runUntil(() -> job.hasFinished(job.rows.get(job.rows.size() - 1)), 60_000);
            assertThat(job.rows).isEqualTo(job.succeeded());
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void eachShardFinishesEachDueTimeOnce(long seed) {
        try (JobSimulation world = new JobSimulation(seed)) {
            SimulatedShards shards = new SimulatedShards(world, 3);
            world.faults.onHandOver(shards::handOver);
            world.startThree(node -> node.jobs.scheduleForEachShard(
                    "job", shards.groupOf(node), EACH_SECOND, PERSISTENT, node.erratic()));
            List<Account> slots = IntStream.range(0, 3)
                    .mapToObj(index -> world.ledger.of(new Slot("job", 3, index)))
                    .toList();

            assertCompleteAfterFaults(world, slots, EnumSet.allOf(Fault.class), WITHOUT_TRANSACTION);

            assertThat(slots)
                    .flatMap(slot -> slot.history)
                    .anyMatch(item -> item.detail().equals("the shard is lost"));
        }
    }

    private static void assertCompleteAfterFaults(
            JobSimulation world, List<Account> slots, Set<Fault> faults, Set<Phase> phases) {
        long start = world.now();
        world.faults.inject(FAULTS, faults, phases);
        long end = world.now() + 20_000;
        world.runUntil(() -> slots.stream().allMatch(slot -> slot.hasFinished(end)), 900_000);
        slots.forEach(slot -> slot.assertEachSecondSucceeded(start, end));
    }
}
