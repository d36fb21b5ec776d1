package io.distsync.job;

import static io.distsync.job.JobOutcome.MISSED;
import static io.distsync.job.JobOutcome.SUCCEEDED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The cases that determine which due times run: schedules, missed runs and clocks. */
public abstract class JobScheduleConformance extends JobTestBase {

    static final Duration YEAR = Duration.ofDays(365);

    @Test
    @DisplayName("J1: three nodes run each due time of a calendar once, and none early")
    void eachDueTimeRunsOnce() {
        Node[] all = {start(EVERY_100, OPTIONS), start(EVERY_100, OPTIONS), start(EVERY_100, OPTIONS)};
        moveTo(99, all);
        assertRan();

        LongStream.of(100, 200, 300, 400, 499).forEach(second -> moveTo(second, all));

        assertRan(100, 200, 300, 400);
        assertThat(runs).allMatch(run -> run.attempt() == 1 && !run.isManual() && !run.isValid());
        assertThat(all[0].outcomes()).containsExactly(SUCCEEDED, SUCCEEDED, SUCCEEDED, SUCCEEDED);
    }

    @Test
    @DisplayName("J1: a claim that reaches the store after the due time has finished starts nothing")
    void lateClaim() {
        Node slow = start(EVERY_100, OPTIONS);
        sendDelayedClaim(slow);
        Node fast = start(EVERY_100, OPTIONS);
        assertRan(100);

        slow.connection.heal();
        settle(slow, fast);

        assertRan(100);
    }

    /** Returns at second 100, when the node has sent a claim that its connection holds back. */
    void sendDelayedClaim(Node node) {
        int before = node.connection.commitsSent.get();
        node.connection.cut();
        now = at(100);
        node.lookAtClock();
        awaitWithTimers(() -> node.connection.commitsSent.get() > before);
    }

    @Test
    @DisplayName("J1: a run that outlasts its period delays the next one on all nodes")
    void longRun() {
        Node busy = new Node();
        Blocker blocker = startBlockedRun(busy, CATCH_UP_ALL);
        Node other = start(EVERY_100, CATCH_UP_ALL);
        moveTo(310, other);
        assertRan(100);

        blocker.open();
        settle(busy, other);

        assertRan(100, 200, 300);
    }

    @Test
    @DisplayName("J2: the timer of a node starts a run")
    void timerStartsTheRun() {
        start(EVERY_100, OPTIONS);

        passTimeUntil(100);

        awaitWithTimers(() -> !runs.isEmpty());
        assertRan(100);
    }

    @Test
    @DisplayName("J2: a fixed rate counts from the first node, however late a run or another node starts")
    void fixedRate() {
        JobSchedule rate = JobSchedule.fixedRate(Duration.ofSeconds(100));
        Node first = start(rate, OPTIONS);
        moveTo(170, first);
        first.jobs.close();

        Node second = start(rate, OPTIONS);
        moveTo(229, second);
        assertRan(30, 130);

        moveTo(230, second);
        assertRan(30, 130, 230);
    }

    @Test
    @DisplayName("J2: a fixed delay counts from the end of the previous run on any node, and misses no run")
    void fixedDelay() {
        JobSchedule delay = JobSchedule.fixedDelay(Duration.ofSeconds(100));
        JobOptions options = OPTIONS.withCatchUp(0);
        Node first = new Node().schedule(JOB, delay, options, run -> passTimeUntil(75));
        first.jobs.close();

        Node[] others = {start(delay, options), start(delay, options)};
        moveTo(174, others);
        assertRan(30);

        moveTo(900, others);
        moveTo(999, others);
        assertRan(30, 175);

        moveTo(1_000, others);
        assertRan(30, 175, 1_000);
    }

    @Test
    @DisplayName("J2: an initial delay postpones only the first run in the life of the job")
    void initialDelay() {
        JobSchedule rate = JobSchedule.fixedRate(Duration.ofSeconds(100)).withInitialDelay(Duration.ofSeconds(500));
        Node first = start(rate, OPTIONS);
        moveTo(529, first);
        first.jobs.close();
        assertRan();

        moveTo(530, start(rate, OPTIONS));

        assertRan(530);
    }

    @Test
    @DisplayName("J2: a calendar without a further due time ends the runs")
    void calendarEnds() {
        Node node = start(JobSchedule.of("once", time -> time.isBefore(at(100)) ? at(100) : null), OPTIONS);

        moveTo(500, node);
        moveTo(900, node);

        assertRan(100);
        assertThat(node.status().nextDue()).isNull();
    }

    @Test
    @DisplayName("J3: after all nodes were down over three due times, each option makes up the latest ones in order")
    void catchUp() {
        Consumer<Node> scheduleAll = node -> node.schedule(JOB, EVERY_100, OPTIONS, NO_WORK)
                .schedule("none", EVERY_100, OPTIONS.withCatchUp(0), NO_WORK)
                .schedule("two", EVERY_100, OPTIONS.withCatchUp(2), NO_WORK)
                .schedule("all", EVERY_100, CATCH_UP_ALL, NO_WORK);
        Node before = new Node();
        scheduleAll.accept(before);
        before.jobs.close();

        now = at(361);
        Node after = new Node();
        scheduleAll.accept(after);

        assertThat(dueTimes("none")).isEmpty();
        assertThat(dueTimes(JOB)).containsExactly(at(300));
        assertThat(dueTimes("two")).containsExactly(at(200), at(300));
        assertThat(dueTimes("all")).containsExactly(at(100), at(200), at(300));
        assertThat(after.jobs.history(JOB))
                .extracting(JobRecord::outcome, JobRecord::due)
                .containsExactly(tuple(SUCCEEDED, at(300)), tuple(MISSED, at(100)));
    }

    @Test
    @DisplayName("J25: a due time beyond the maximum age is missed, whatever the catch-up allows")
    void maxCatchUpAge() {
        Node node = new Node()
                .schedule(JOB, EVERY_100, OPTIONS.withMaxCatchUpAge(Duration.ofSeconds(49)), NO_WORK)
                .schedule("all", EVERY_100, CATCH_UP_ALL.withMaxCatchUpAge(Duration.ofSeconds(150)), NO_WORK);

        moveTo(450, node);
        moveTo(500, node);

        assertThat(dueTimes("all")).containsExactly(at(300), at(400), at(500));
        assertThat(dueTimes(JOB)).containsExactly(at(500));
        assertThat(node.outcomes()).containsExactly(MISSED, SUCCEEDED);
    }

    List<Instant> dueTimes(String job) {
        return runs.stream()
                .filter(run -> run.job().equals(job))
                .map(JobRun::due)
                .toList();
    }

    @Test
    @DisplayName("J3: without catch-up, the latest due time runs if it is at most a minute late")
    void withoutCatchUp() {
        Node node = start(EVERY_100, OPTIONS.withCatchUp(0));

        LongStream.of(360, 461, 500).forEach(second -> moveTo(second, node));

        assertRan(300, 500);
        assertThat(node.outcomes()).containsExactly(MISSED, SUCCEEDED, MISSED, SUCCEEDED);
    }

    @Test
    @DisplayName("J4: a new job has no past")
    void newJob() {
        now = at(950);
        Node node = start(EVERY_100, CATCH_UP_ALL);
        assertThat(node.jobs.history(JOB)).isEmpty();

        moveTo(1_000, node);

        assertRan(1_000);
    }

    @Test
    @DisplayName("J4: during a rolling upgrade, the new calendar has no past and no due time runs twice")
    void changedCalendar() {
        Node old = start(every(300), CATCH_UP_ALL);
        moveTo(550, old);

        Node upgraded = start(EVERY_100, CATCH_UP_ALL);
        settle(old, upgraded);
        assertRan(300);

        moveTo(600, old, upgraded);
        moveTo(700, old, upgraded);
        old.jobs.close();
        moveTo(800, upgraded);
        assertRan(300, 600, 700, 800);
    }

    @Test
    @DisplayName("J4: a shorter fixed rate makes up none of its due times before the change")
    void changedRate() {
        start(JobSchedule.fixedRate(Duration.ofSeconds(1_000)), CATCH_UP_ALL)
                .jobs
                .close();
        now = at(550);

        Node upgraded = start(JobSchedule.fixedRate(Duration.ofSeconds(100)), CATCH_UP_ALL);
        moveTo(649, upgraded);

        assertThat(dueTimes(JOB)).hasSize(2).last().matches(due -> !due.isBefore(at(550)));
    }

    @Test
    @DisplayName("J4: a shorter fixed delay has no due time before the change")
    void changedDelay() {
        start(JobSchedule.fixedDelay(Duration.ofSeconds(1_000)), OPTIONS).jobs.close();
        now = at(550);

        start(JobSchedule.fixedDelay(Duration.ofSeconds(100)), OPTIONS);

        assertRan(30, 550);
    }

    @Test
    @DisplayName("J4: a due time that falls into the deployment of a new schedule is not forgotten")
    void changedScheduleAfterAMissedRun() {
        start(every(300), OPTIONS).jobs.close();
        now = at(350);

        start(every(320), OPTIONS);

        assertRan(320);
    }

    @Test
    @DisplayName("J5: nodes whose clocks are a year ahead or behind start no run and do not silence the job")
    void clockIsAYearOff() {
        Node ahead = new Node().withSkew(YEAR);
        Node behind = new Node().withSkew(YEAR.negated());
        for (Node wrong : List.of(ahead, behind)) {
            wrong.jobs.schedule(JOB, EVERY_100, CATCH_UP_ALL, recorded(NO_WORK));
            awaitWithTimers(() -> wrong.status().problem() != null);
        }
        assertThat(ahead.status().problem()).contains("ahead");
        assertThat(behind.status().problem()).contains("behind");

        Node right = start(EVERY_100, CATCH_UP_ALL);
        timers.advance(Duration.ofMinutes(1));
        moveTo(200, right);

        assertRan(100, 200);
        assertThat(right.jobs.history(JOB)).extracting(JobRecord::node).containsOnly(right.name());
    }

    @Test
    @DisplayName("J5: a node whose clock jumps a year ahead waits, and continues when the clock is right again")
    void clockJumps() {
        Node node = start(EVERY_100, OPTIONS);

        node.withSkew(YEAR).lookAtClock();
        awaitWithTimers(() -> node.status().problem() != null);
        assertRan();

        node.withSkew(Duration.ZERO);
        timers.advance(Duration.ofMinutes(1));
        moveTo(100, node);
        assertRan(100);
        assertThat(node.status().problem()).isNull();
    }

    @Test
    @DisplayName("J5: nodes whose clocks are five seconds apart run nothing early and nothing twice")
    void clocksAreSecondsApart() {
        Node ahead = new Node().withSkew(Duration.ofSeconds(5)).schedule(JOB, EVERY_100, OPTIONS, NO_WORK);
        Node behind = new Node().withSkew(Duration.ofSeconds(-5)).schedule(JOB, EVERY_100, OPTIONS, NO_WORK);
        moveTo(97, ahead, behind);
        assertRan();

        moveTo(100, ahead, behind);
        assertRan(100);

        moveTo(105, ahead, behind);
        assertRan(100);
    }

    @Test
    @DisplayName("J5: if the store has no clock, skew makes a run early but never double")
    void storeWithoutClock() {
        storeHasClock = false;
        Node ahead = new Node().withSkew(Duration.ofSeconds(5)).schedule(JOB, EVERY_100, OPTIONS, NO_WORK);
        Node right = start(EVERY_100, OPTIONS);

        moveTo(95, ahead, right);
        assertRan(100);

        moveTo(100, ahead, right);
        assertRan(100);
    }
}
