package io.distsync.backend.faults;

import static io.distsync.backend.faults.JobCluster.NODES;
import static io.distsync.backend.faults.JobNodeProcess.JOB;
import static io.distsync.backend.faults.JobNodeProcess.LEASE;
import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.JobJournal.Event;
import io.distsync.backend.faults.JobNodeProcess.Application;
import io.distsync.backend.faults.JobProbe.Point;
import io.distsync.lease.FencingToken;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a job each second on three processes, injects faults and applies the {@link JobChecker}. After the faults, all nodes are
 * down over three due times, a node starts with a clock that is a year ahead, and a rolling upgrade changes the schedule.
 *
 * <p>{@code -Dsync.test.jobs.faults=200} sets the number of faults, and {@code -Dsync.test.faults.seed=<seed>} their order. The
 * seed does not determine the interleaving of the processes.
 */
final class JobFaultScenario {

    private static final Logger log = LoggerFactory.getLogger(JobFaultScenario.class);

    private static final int FAULTS = Integer.getInteger("sync.test.jobs.faults", 6);
    private static final int MAX_REPORTED = 10;
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration UPGRADED_PERIOD = Duration.ofMillis(700);
    private static final Duration SKEW = Duration.ofSeconds(5);
    private static final int MAX_DELAY_NANOS = 30_000_000;

    /** The part of the scenario that depends on the store. */
    interface Subject {

        /** Returns the arguments of {@link Application#open} for a node, or for the warm-up of a spare with another name. */
        List<String> arguments(String node);

        /** Stops the store and starts it with all its data. The given node must stay alive. */
        void restartStore(JobFaultScenario scenario, String survivor);

        default Class<? extends Application> application() {
            return Application.class;
        }

        /** Returns the targets that the faults of each kind take in turn. */
        default List<Target> targets() {
            return Target.OF_A_PLAIN_JOB;
        }

        /** Checks the effects of a job, given the token that has finished each due time. */
        default void verify(String job, NavigableMap<Long, FencingToken> finished) {}
    }

    enum Aim {
        /** The fault hits the attempt while it is held. */
        HELD,
        /** The fault races with the rest of the attempt, with its record in the store and with the next claim. */
        RELEASED,
        /** The fault hits one of the other nodes. */
        BYSTANDER
    }

    record Target(String job, Point point, Aim aim) {

        static final List<Target> OF_A_PLAIN_JOB = List.of(
                new Target(JOB, Point.WORKING, Aim.HELD),
                new Target(JOB, Point.WORKING, Aim.RELEASED),
                new Target(JOB, Point.WORKING, Aim.HELD),
                new Target(JOB, Point.WORKING, Aim.RELEASED),
                new Target(JOB, Point.WORKING, Aim.HELD),
                new Target(JOB, Point.WORKING, Aim.BYSTANDER));
    }

    private enum Fault {
        KILL,
        PAUSE,
        STORE_RESTART,
        CLOCK_JUMP,
        ROLLING_RESTART
    }

    private final Subject subject;
    private final JobCluster cluster;
    private final Random random;
    private final List<String> jobs;
    private final List<Duration> clockOffsets = new ArrayList<>(List.of(SKEW.negated(), Duration.ZERO, SKEW));
    private final Map<Fault, Integer> injected = new EnumMap<>(Fault.class);
    private Duration period = PERIOD;
    private int forcedRepeats;

    private JobFaultScenario(Subject subject, JobCluster cluster, long seed) {
        this.subject = subject;
        this.cluster = cluster;
        this.random = new Random(seed);
        this.jobs = subject.targets().stream().map(Target::job).distinct().toList();
    }

    static void run(Subject subject) {
        long seed = FaultTestBase.seeds().get(0);
        long begin = System.nanoTime();
        try (JobCluster cluster = new JobCluster(subject.application(), subject::arguments)) {
            String result = new JobFaultScenario(subject, cluster, seed).run();
            log.info(
                    "Seed {}, {} s: {}",
                    seed,
                    Duration.ofNanos(System.nanoTime() - begin).toSeconds(),
                    result);
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
        }
    }

    private String run() {
        start(NODES);
        rotateClocks();
        plan().forEach(this::inject);
        NODES.forEach(node -> cluster.setClock(node, Duration.ZERO));
        killAllOverThreeDueTimes();
        startWithOneClockAYearAhead();
        upgradeSchedule();
        return verify();
    }

    /** Most faults are pauses, because they need no new process. In a short run, the upgrade is the only rolling restart. */
    private List<Fault> plan() {
        List<Fault> faults = new ArrayList<>(nCopies(Math.max(1, FAULTS * 3 / 20), Fault.KILL));
        faults.addAll(nCopies(Math.max(1, FAULTS / 10), Fault.CLOCK_JUMP));
        faults.addAll(nCopies(Math.max(1, FAULTS / 16), Fault.STORE_RESTART));
        faults.addAll(nCopies(FAULTS / 40, Fault.ROLLING_RESTART));
        faults.addAll(nCopies(Math.max(1, FAULTS - faults.size()), Fault.PAUSE));
        Collections.shuffle(faults, random);
        return faults;
    }

    private void inject(Fault fault) {
        int earlier = injected.merge(fault, 1, Integer::sum) - 1;
        Target target = subject.targets().get(earlier % subject.targets().size());
        String node = aim(target);
        log.debug("{} hits {} at {}", fault, cluster.id(node), target);
        switch (fault) {
            case KILL -> killAndStart(List.of(node));
            case PAUSE -> pauseBeyondTheLease(node);
            case STORE_RESTART -> subject.restartStore(this, node);
            case CLOCK_JUMP -> rotateClocks();
            case ROLLING_RESTART -> {
                restart(node);
                JobCluster.except(node).forEach(this::restart);
            }
        }
        NODES.forEach(cluster::release);
        if ((fault == Fault.KILL || fault == Fault.PAUSE)
                && target.aim() == Aim.HELD
                && target.point() != Point.AFTER_COMMIT) {
            forcedRepeats++;
        }
        if (random.nextBoolean()) { // The other faults hit the jobs while they catch up.
            awaitDueTimeAfter(System.currentTimeMillis() - PERIOD.toMillis());
        }
    }

    /** Waits for a run, and returns the node that the fault must hit at once. */
    private String aim(Target target) {
        String running = cluster.hold(target.job(), target.point());
        if (target.aim() != Aim.HELD) {
            cluster.release(running);
            LockSupport.parkNanos(random.nextInt(MAX_DELAY_NANOS));
        }
        return target.aim() == Aim.BYSTANDER ? JobCluster.except(running).get(random.nextInt(2)) : running;
    }

    void killAndStart(List<String> nodes) {
        cluster.kill(nodes);
        start(nodes);
    }

    private void restart(String node) {
        cluster.shutDown(node);
        start(List.of(node));
    }

    private void start(List<String> nodes) {
        cluster.start(nodes);
        nodes.forEach(node -> cluster.schedule(node, period));
    }

    private void pauseBeyondTheLease(String node) {
        cluster.pause(node);
        long paused = System.nanoTime();
        awaitEachJob("another node continues", start -> start.nanos() > paused && !isOn(node, start));
        cluster.await("the lease has elapsed", () -> System.nanoTime() - paused > LEASE.toNanos());
        cluster.resume(node);
    }

    /** Makes each clock jump, and keeps the clocks five seconds apart. */
    private void rotateClocks() {
        Collections.rotate(clockOffsets, 1 + random.nextInt(2));
        NODES.forEach(node -> cluster.setClock(node, clockOffsets.get(NODES.indexOf(node))));
    }

    private void killAllOverThreeDueTimes() {
        cluster.hold(JOB, Point.WORKING);
        cluster.kill(NODES);
        forcedRepeats++;
        long end = System.currentTimeMillis() + 3 * PERIOD.toMillis();
        cluster.await("three due times have passed", () -> System.currentTimeMillis() > end);
    }

    /** At first, only the node with the wrong clock has the jobs, so no other node can take the overdue runs from it. */
    private void startWithOneClockAYearAhead() {
        String wrong = NODES.get(random.nextInt(NODES.size()));
        cluster.start(NODES);
        cluster.setClock(wrong, Duration.ofDays(365));
        cluster.schedule(wrong, period);
        cluster.awaitRefusal(wrong);
        JobCluster.except(wrong).forEach(node -> cluster.schedule(node, period));
        awaitDueTimeAfter(System.currentTimeMillis());
        assertThat(cluster.journal().hasStart(start -> isOn(wrong, start)))
                .as("the node whose clock is a year ahead has run a job")
                .isFalse();
        cluster.setClock(wrong, Duration.ZERO);
    }

    /** Shuts the first node down during a run, and lets both schedules run before the other nodes follow. */
    private void upgradeSchedule() {
        period = UPGRADED_PERIOD;
        String first = cluster.hold(JOB, Point.WORKING);
        restart(first);
        forcedRepeats++;
        awaitEachJob("the new schedule runs", start -> start.due() % PERIOD.toMillis() != 0);
        long mixed = System.currentTimeMillis();
        awaitEachJob("the old schedule runs", start -> start.due() > mixed && start.due() % period.toMillis() != 0);
        JobCluster.except(first).forEach(this::restart);
    }

    private boolean isOn(String node, Event event) {
        return event.node().equals(cluster.id(node));
    }

    private void awaitDueTimeAfter(long time) {
        awaitEachJob("a due time after " + time + " starts", start -> start.due() > time);
    }

    private void awaitEachJob(String description, Predicate<Event> condition) {
        for (String job : jobs) {
            cluster.awaitStart(job + ": " + description, start -> start.job().equals(job) && condition.test(start));
        }
    }

    private String verify() {
        long until = System.currentTimeMillis();
        awaitDueTimeAfter(until + period.toMillis());
        List<JobLogEntry> stored = cluster.end();
        StringBuilder result = new StringBuilder("faults " + injected);
        long repeats = 0;
        for (String job : jobs) {
            JobChecker checker = new JobChecker(job, stored, cluster.journal(), until);
            assertThat(checker.violations().stream().limit(MAX_REPORTED))
                    .as(
                            "the first of %d violations in job %s",
                            checker.violations().size(), job)
                    .isEmpty();
            subject.verify(job, checker.finished());
            repeats += checker.repeats();
            result.append("; %s: %d due times, %d repeats"
                    .formatted(job, checker.finished().size(), checker.repeats()));
        }
        assertThat(repeats).as("repeated runs").isGreaterThanOrEqualTo(forcedRepeats);
        return result + "; " + forcedRepeats + " repeats were forced";
    }
}
