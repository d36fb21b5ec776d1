package io.distsync.job;

import static io.distsync.job.JobOutcome.INTERRUPTED;
import static io.distsync.job.JobOutcome.LOST;
import static io.distsync.job.JobOutcome.MISSED;
import static io.distsync.job.JobOutcome.SUCCEEDED;
import static io.distsync.job.JobOutcome.TIMED_OUT;
import static io.distsync.job.JobWorkload.EACH_SECOND;
import static io.distsync.job.JobWorkload.PERSISTENT;
import static io.distsync.simulation.ClusterFault.YEAR_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.job.JobFaults.Phase;
import io.distsync.job.JobLedger.Account;
import io.distsync.job.JobLedger.Call;
import io.distsync.simulation.ClusterFault;
import io.distsync.simulation.SimulatedNode;
import io.distsync.simulation.Simulation;
import io.distsync.testsupport.tier.SlowTest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Single situations of a cluster, in virtual time. {@link JobLedger} also checks the general guarantees in each of them. */
@SlowTest
class JobScenariosTest {

    /** The time for a few messages. */
    private static final long PROMPT_MILLIS = 30;

    private final Simulation world = new Simulation(Long.getLong("sync.test.seed", 1));
    private final JobWorkload workload = new JobWorkload(world);
    private final long start = world.now();
    private final Account job = workload.ledger.of("job");

    @AfterEach
    void checkGuarantees() {
        world.close();
    }

    private Consumer<SimulatedNode> running(JobSchedule schedule, JobOptions options, long workMillis) {
        return node -> workload.on(node)
                .jobs
                .schedule("job", schedule, options, workload.on(node).working(workMillis));
    }

    /** Returns a calendar with the multiples of the period, counted from the start of the test. */
    private JobSchedule every(int seconds) {
        long period = seconds * 1_000L;
        return JobSchedule.of(
                "every " + seconds,
                time -> Instant.ofEpochMilli(
                        start + (Math.floorDiv(time.toEpochMilli() - start, period) + 1) * period));
    }

    private List<Long> atSeconds(long... seconds) {
        return Arrays.stream(seconds).mapToObj(second -> start + second * 1_000).toList();
    }

    @Test
    void rollingUpgradeRunsBothSchedulesAndThenOnlyTheNewOne() {
        world.startThree(running(every(10), PERSISTENT, 50));
        Consumer<SimulatedNode> upgraded = running(every(4), PERSISTENT, 50);

        world.run(25_000);
        for (String name : List.of("a", "b", "c")) {
            world.shutDown(world.node(name), 500, upgraded);
            world.run(10_000);
        }
        world.run(6_000);

        assertThat(job.succeeded()).isEqualTo(atSeconds(10, 20, 28, 30, 32, 36, 40, 44, 48, 52, 56, 60));
    }

    @Test
    void changedScheduleCatchesUpInPlaceOfMissedDueTime() {
        SimulatedNode old = world.start("a", running(every(10), JobOptions.defaults(), 50));
        world.run(11_000);

        world.replace(old, 14_000, running(every(7), JobOptions.defaults(), 50));
        world.run(18_000);

        assertThat(job.succeeded()).isEqualTo(atSeconds(10, 21, 28));
    }

    @Test
    void changedScheduleCatchesUpInPlaceOfClaimThatIsGivenUp() {
        SimulatedNode old = world.start("a", running(every(10), PERSISTENT, 50));
        workload.faults.arm(ClusterFault.LOST_REPLIES, Phase.CLAIMED, 1_500);
        world.run(10_100);

        world.start("b", running(every(7), PERSISTENT, 50));
        var unused = workload.on(old).jobs.stop();
        world.run(5_500);

        assertThat(job.succeeded()).isEqualTo(atSeconds(7, 14));
        assertThat(job.calls).allMatch(call -> call.run().attempt() == 1);
    }

    @Test
    void rollingUpgradeToShardsStartsNoRunEarly() {
        SimulatedNode old = world.start("a", running(every(60), PERSISTENT, 50));
        world.run(1_000);
        SimulatedShards shards = new SimulatedShards(world, 1);
        world.nodes.remove(old);
        SimulatedNode upgraded = world.start(
                "b",
                node -> workload.on(node)
                        .jobs
                        .scheduleForEachShard(
                                "job",
                                shards.groupOf(node),
                                every(60),
                                PERSISTENT,
                                workload.on(node).working(50)));
        upgraded.skewMillis = -5_000;

        world.run(70_000);
        old.kill();
        world.run(60_000);

        assertThat(job.succeeded()).isEqualTo(atSeconds(60));
        assertThat(workload.ledger.of(new Slot("job", 1, 0)).succeeded()).isEqualTo(atSeconds(120));
    }

    @ParameterizedTest
    @CsvSource({"0, 300 1500", "1, 300 1200 1500", "2, 300 900 1200 1500", "2147483647, 300 600 900 1200 1500"})
    void catchUpDecidesAfterAllNodesWereDownOverThreeDueTimes(int catchUp, String seconds) {
        world.startThree(running(every(300), JobOptions.defaults().withCatchUp(catchUp), 50));
        world.run(310_000);

        world.nodes.forEach(node -> world.replace(node, 1_000_000, node.application));
        world.run(1_200_000);

        long[] expected =
                Arrays.stream(seconds.split(" ")).mapToLong(Long::parseLong).toArray();
        assertThat(job.succeeded()).isEqualTo(atSeconds(expected));
        assertThat(job.outcomes()).filteredOn(MISSED::equals).hasSize(catchUp == JobOptions.ALL ? 0 : 1);
    }

    @Test
    void nodeThatStartsOneYearAheadWritesNothingUntilItsClockIsRight() {
        SimulatedNode ahead = world.start("a", node -> {
            node.skewMillis = YEAR_MILLIS;
            running(EACH_SECOND, PERSISTENT, 50).accept(node);
        });
        world.run(5_500);
        assertThat(job.calls).isEmpty();
        assertThat(workload.on(ahead).jobs.status().get(0).problem()).contains("ahead of");

        ahead.skewMillis = 0;
        world.run(15_000);

        job.assertEachSecondSucceeded(start, world.now());
        assertThat(workload.on(ahead).jobs.status().get(0).problem()).isNull();
    }

    /** Covers the first comparison, the registration, the claim, the task and the record, and the wait that follows. */
    static LongStream momentsOfJump() {
        return LongStream.concat(LongStream.range(0, 50), LongStream.of(500, 1_000, 1_003, 1_010));
    }

    @ParameterizedTest
    @MethodSource("momentsOfJump")
    void jumpOfOneYearSilencesNoJob(long moment) {
        Consumer<SimulatedNode> application = node -> {
            running(EACH_SECOND, PERSISTENT, 10).accept(node);
            workload.on(node)
                    .jobs
                    .schedule(
                            "delay",
                            JobSchedule.fixedDelay(Duration.ofSeconds(1)),
                            workload.on(node).working(10));
        };
        SimulatedNode jumping = world.start("a", application);
        world.after(moment, () -> jumping.skewMillis = YEAR_MILLIS);
        world.run(2_000);

        world.start("b", application);
        world.run(2_500);

        Account delay = workload.ledger.of("delay");
        assertThat(delay.calls).filteredOn(call -> call.node() != jumping).hasSizeBetween(2, 3);
        assertThat(job.succeeded()).isIn(atSeconds(1, 2, 3, 4), atSeconds(3, 4));
    }

    @Test
    void shutdownWaitsForShortRun() {
        world.startThree(running(every(10), PERSISTENT, JobNode.STOP_TIMEOUT.toMillis() / 2));
        SimulatedNode first = awaitFirstCall();

        world.shutDown(first, 60_000, first.application);
        world.run(1_000);

        assertThat(first.process.isDead()).isTrue();
        assertThat(job.outcomes()).containsExactly(SUCCEEDED);
    }

    @Test
    void shutdownHandsLongRunOverWithoutWaitingForItsLease() {
        world.startThree(running(every(10), JobOptions.defaults(), 5_000));
        SimulatedNode first = awaitFirstCall();

        world.shutDown(first, 60_000, first.application);
        world.run(6_000);

        assertThat(job.outcomes()).containsExactly(INTERRUPTED, SUCCEEDED);
        assertThat(job.calls).extracting(Call::due).isEqualTo(atSeconds(10, 10));
    }

    @Test
    void interruptedRunIsNotRepeatedBeyondTheMaximumAge() {
        world.start("a", running(every(60), JobOptions.defaults().withMaxCatchUpAge(Duration.ofSeconds(20)), 5_000));
        SimulatedNode node = awaitFirstCall();

        world.shutDown(node, 30_000, node.application);
        world.run(70_000);

        assertThat(job.outcomes()).containsExactly(INTERRUPTED, MISSED, SUCCEEDED);
        assertThat(job.calls).extracting(Call::due).isEqualTo(atSeconds(60, 120));
    }

    @Test
    void crashIsRepeatedOnlyAsOftenAsAllowed() {
        world.startThree(running(every(60), PERSISTENT.withRepeats(1), 1_000));

        for (int crashes = 0; crashes < 2; crashes++) {
            int before = crashes;
            world.runUntil(() -> job.calls.size() > before, 70_000);
            job.calls.get(crashes).node().kill();
        }
        world.run(60_000);

        assertThat(job.outcomes()).containsExactly(LOST, LOST, SUCCEEDED);
        assertThat(job.succeeded()).isEqualTo(atSeconds(120));
    }

    @Test
    void otherNodeContinuesIfTaskIgnoresItsTimeLimit() {
        JobOptions options = PERSISTENT.withTimeLimit(Duration.ofSeconds(1));
        world.start(
                "a",
                node -> workload.on(node).jobs.schedule("job", every(60), options, run -> {
                    workload.ledger.onStart(run, node);
                    node.process.sleep(3_600_000);
                }));
        awaitFirstCall();

        world.start("b", running(every(60), options, 50));
        world.run(5_000);

        assertThat(job.outcomes()).containsExactly(TIMED_OUT, SUCCEEDED);
    }

    @ParameterizedTest
    @CsvSource({"60, 0, 360", "86400, 0, 3600", "60, 5000, 5001"})
    void taskThatHangsIsReportedUntilItReturns(long delaySeconds, long limitSeconds, long reportedAfterSeconds) {
        JobOptions unlimited = JobOptions.defaults().withLease(Duration.ofHours(1));
        JobOptions options = limitSeconds == 0 ? unlimited : unlimited.withTimeLimit(Duration.ofSeconds(limitSeconds));
        SimulatedNode hanging = world.start(
                "a",
                node -> workload.on(node)
                        .jobs
                        .schedule("job", JobSchedule.fixedDelay(Duration.ofSeconds(delaySeconds)), options, run -> {
                            workload.ledger.onStart(run, node);
                            node.process.sleep(reportedAfterSeconds * 1_000 + 5_000);
                            workload.ledger.onWorked(run);
                        }));

        world.run(reportedAfterSeconds * 1_000 - 500);
        assertThat(workload.on(hanging).jobs.status().get(0).problem()).isNull();
        world.run(1_000);
        assertThat(workload.on(hanging).jobs.status().get(0).problem()).startsWith("its task for");
        world.run(5_000);
        assertThat(workload.on(hanging).jobs.status().get(0).problem()).isNull();
    }

    @Test
    void onlyLateRunIsLogged() {
        SimulatedNode node = world.start("a", running(every(300), JobOptions.defaults(), 50));
        world.run(310_000);
        world.replace(node, 400_000, node.application);

        world.run(600_000);

        assertThat(job.succeeded()).isEqualTo(atSeconds(300, 600, 900));
        assertThat(world.warnings).singleElement().asString().contains("late");
    }

    private SimulatedNode awaitFirstCall() {
        world.runUntil(() -> !job.calls.isEmpty(), 70_000);
        return job.calls.get(0).node();
    }

    @Test
    void fixedDelayHoldsAcrossSkewedNodes() {
        world.startThree(running(JobSchedule.fixedDelay(Duration.ofSeconds(20)), PERSISTENT, 2_000));
        world.node("a").skewMillis = 5_000;
        world.node("b").skewMillis = -5_000;
        List<String> turns = List.of("a", "b", "a", "c", "b", "c", "a");

        for (String turn : turns) {
            world.nodes.forEach(node -> {
                var unused = workload.on(node).jobs.stop();
            });
            workload.on(world.node(turn)).jobs.start();
            int before = job.history.size();
            world.runUntil(() -> job.history.size() > before, 60_000);
        }

        assertThat(job.calls).extracting(call -> call.node().name).isEqualTo(turns);
        for (int i = 1; i < turns.size(); i++) {
            long pause = job.calls.get(i).startMillis() - job.calls.get(i - 1).startMillis() - 2_000;
            long expected = turns.get(i).equals("b") ? 25_000 : 20_000; // A node waits for its own clock too.
            assertThat(pause).isBetween(expected - PROMPT_MILLIS, expected + PROMPT_MILLIS);
        }
    }

    @Test
    void killAfterCommitOfTransactionRepeatsNothing() {
        world.startThree(node -> workload.on(node)
                .jobs
                .schedule("job", every(60), PERSISTENT, workload.on(node).inserting()));
        workload.faults.arm(ClusterFault.KILL, Phase.WORKED, 60_000);

        world.run(90_000);

        assertThat(job.calls.get(job.calls.size() - 1).node().process.isDead()).isTrue();
        assertThat(job.rows).isEqualTo(atSeconds(60)).isEqualTo(job.succeeded());
        assertThat(job.outcomes()).doesNotContain(LOST);
    }

    @Test
    void lateFinishRollsBack() {
        world.startThree(node -> workload.on(node)
                .jobs
                .schedule("job", every(60), PERSISTENT, workload.on(node).inserting()));
        workload.faults.arm(ClusterFault.PAUSE, Phase.FINISHING, 10_000);

        world.run(90_000);

        assertThat(workload.ledger.lateFinishes()).isOne();
        assertThat(job.rows).isEqualTo(atSeconds(60)).isEqualTo(job.succeeded());
    }

    @Test
    void unansweredReadOfClockIsReportedAndRepeated() {
        SimulatedNode node = world.start("a", running(EACH_SECOND, PERSISTENT, 10));
        node.link.hangClock(true);
        world.run(7_000);
        assertThat(workload.on(node).jobs.status().get(0).problem()).contains("cannot read the clock");

        node.link.hangClock(false);
        world.run(10_500);

        job.assertEachSecondSucceeded(start, world.now());
    }

    @Test
    void runStartsPromptly() {
        world.startThree(running(every(100), PERSISTENT, 10));

        world.run(1_001_000);

        assertThat(job.calls)
                .hasSize(10)
                .allSatisfy(call -> assertThat(call.startMillis() - call.due()).isBetween(0L, PROMPT_MILLIS));
    }

    @Test
    void manyJobsRegisterWithoutTimeoutsAndThenCauseNoTraffic() {
        SimulatedNode node = world.start(
                "a",
                started -> IntStream.range(0, 1_500)
                        .forEach(index -> workload.on(started)
                                .jobs
                                .schedule(
                                        "job" + index,
                                        every(86_400),
                                        workload.on(started).working(10))));
        world.run(60_000);
        int calls = node.link.calls();

        world.run(3_600_000);

        assertThat(world.warnings).isEmpty();
        assertThat(calls).isGreaterThan(1_500);
        assertThat(node.link.calls()).isEqualTo(calls);
        assertThat(node.process.pendingTimers()).isLessThan(5);
    }

    @Test
    void runCostsTwoCommitsAndAtMostOneConflictOnEachOtherNode() {
        world.startThree(node -> IntStream.range(0, 100)
                .forEach(index -> workload.on(node)
                        .jobs
                        .schedule("job" + index, every(30), workload.on(node).working(10))));
        world.run(29_000);
        int before = calls();

        world.run(5_000);

        assertThat(calls() - before).isBetween(200, 400);
        assertThat(IntStream.range(0, 100))
                .allMatch(index -> workload.ledger.of("job" + index).succeeded().equals(atSeconds(30)));
    }

    private int calls() {
        return world.nodes.stream().mapToInt(node -> node.link.calls()).sum();
    }

    @Test
    void frozenTransactionDelaysNoOtherJob() {
        world.startThree(node -> {
            workload.on(node)
                    .jobs
                    .schedule("frozen", every(10), PERSISTENT, workload.on(node).inserting());
            running(EACH_SECOND, PERSISTENT, 10).accept(node);
        });
        workload.faults.arm(ClusterFault.PAUSE, Phase.FINISHED, 120_000);

        world.run(150_500);

        assertThat(workload.ledger.of("frozen").rows).hasSizeGreaterThan(13).doesNotHaveDuplicates();
        assertThat(job.calls).hasSize(150).allMatch(call -> call.startMillis() - call.due() < 100);
    }

    @Test
    void seedDeterminesHistory() {
        List<Object> histories = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            try (Simulation other = new Simulation(7)) {
                JobWorkload jobs = new JobWorkload(other);
                other.startThree(node -> jobs.on(node)
                        .jobs
                        .schedule("job", EACH_SECOND, PERSISTENT, jobs.on(node).erratic()));
                jobs.faults.arm(ClusterFault.KILL, Phase.WORKING, 1_000);
                other.run(20_000);
                histories.add(jobs.ledger.of("job").history);
            }
        }
        assertThat(histories.get(0)).isEqualTo(histories.get(1));
    }
}
