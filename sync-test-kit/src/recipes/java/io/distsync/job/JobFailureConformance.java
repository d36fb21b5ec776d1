package io.distsync.job;

import static io.distsync.job.JobOutcome.INTERRUPTED;
import static io.distsync.job.JobOutcome.LOST;
import static io.distsync.job.JobOutcome.MISSED;
import static io.distsync.job.JobOutcome.SKIPPED;
import static io.distsync.job.JobOutcome.SUCCEEDED;
import static io.distsync.job.JobOutcome.TIMED_OUT;
import static io.distsync.testsupport.prerequisite.Prerequisite.LOSE_TOPIC;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.distsync.testsupport.prerequisite.Needs;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The cases in which an attempt does not simply return: crashes, exceptions, time limits and shutdowns. */
public abstract class JobFailureConformance extends JobScheduleConformance {

    private static final Duration LIMIT = Duration.ofMinutes(1);

    private static final JobTask FAILING = run -> {
        throw new IllegalStateException("the printer is on fire");
    };

    @Test
    @DisplayName("J6: another node repeats a crashed run with the same due time before any later one")
    void crashedRunIsRepeated() {
        Node crashing = new Node();
        startBlockedRun(crashing, OPTIONS);
        Node survivor = start(EVERY_100, OPTIONS);
        moveTo(200, survivor);

        crash(crashing);

        eventually().untilAsserted(() -> assertRan(100, 100, 200));
        settle(survivor);
        assertThat(runs).extracting(JobRun::attempt).containsExactly(1, 2, 1);
        assertThat(survivor.jobs.history(JOB))
                .extracting(JobRecord::outcome, JobRecord::node, JobRecord::finished)
                .containsExactly(
                        tuple(SUCCEEDED, survivor.name(), true),
                        tuple(SUCCEEDED, survivor.name(), true),
                        tuple(LOST, crashing.name(), false));
    }

    @Test
    @DisplayName("J6: a run that crashes each node ends at the bound of its repeats")
    void repeatsAreBounded() {
        JobOptions options = OPTIONS.withRepeats(1);
        Node first = new Node();
        startBlockedRun(first, options);
        Blocker repeat = new Blocker();
        Node second = new Node().schedule(JOB, EVERY_100, options, repeat);
        crash(first);
        repeat.awaitRun();
        Node third = start(EVERY_100, options);

        crash(second);

        eventually().until(() -> third.outcomes().size() >= 2);
        moveTo(200, third);
        assertRan(100, 100, 200);
        assertThat(third.outcomes()).containsExactly(LOST, LOST, SUCCEEDED);
    }

    @Test
    @DisplayName("J6: without repeats, a crashed run is recorded and does not run again")
    void withoutRepeats() {
        JobOptions options = OPTIONS.withRepeats(0).withRetries(3);
        Node crashing = new Node();
        startBlockedRun(crashing, options);
        Node survivor = start(EVERY_100, options);

        crash(crashing);

        eventually().until(() -> survivor.outcomes().contains(LOST));
        moveTo(200, survivor);
        assertRan(100, 200);
    }

    @Test
    @DisplayName("J6: a live node renews its lease, so a run may take longer")
    void leaseIsRenewed() {
        Node node = new Node();
        Blocker blocker = startBlockedRun(node, OPTIONS);
        Node other = start(EVERY_100, OPTIONS);

        nodes.advance(Duration.ofMinutes(6));
        timers.advance(Duration.ofMinutes(5));
        eventually().until(() -> node.connection.renewalsEnded.get() > 0);
        nodes.advance(Duration.ofMinutes(6));
        settle(other);
        blocker.open();
        settle(node, other);

        assertThat(other.outcomes()).containsExactly(SUCCEEDED);
    }

    @Test
    @DisplayName("J7: a cut-off attempt is invalid and interrupted before its lease expires in the store")
    void attemptIsInvalidFirst() {
        Node node = new Node();
        Blocker blocker = startBlockedRun(node, OPTIONS);
        Node other = start(EVERY_100, OPTIONS);
        assertThat(blocker.awaitRun().isValid()).isTrue();

        node.connection.cut();
        timers.advance(LEASE);

        assertThat(blocker.awaitRun().isValid()).isFalse();
        blocker.awaitInterrupt();
        settle(other);
        assertRan(100);

        node.connection.heal();
        blocker.open();
        settle(node, other);
        assertThat(other.outcomes()).containsExactly(LOST, SUCCEEDED);
    }

    @Test
    @DisplayName("J7: a success that reaches the store after the next attempt has started finishes nothing")
    void lateFinish() {
        Node old = new Node();
        Blocker first = startBlockedRun(old, OPTIONS);
        Blocker second = new Blocker();
        Node successor = new Node().schedule(JOB, EVERY_100, OPTIONS, second);
        int commits = old.connection.commitsSent.get();
        old.connection.cut();
        first.open();
        eventually().until(() -> old.connection.commitsSent.get() > commits);
        nodes.advance(LEASE.plusSeconds(1));
        JobRun repeat = second.awaitRun();

        old.connection.heal();
        settle(old);

        assertThat(old.outcomes()).containsExactly(LOST);
        assertThat(old.status().running()).extracting(JobStatus.Running::token).containsExactly(repeat.token());
        second.open();
        settle(successor);
        assertThat(old.outcomes()).containsExactly(LOST, SUCCEEDED);
    }

    @Test
    @DisplayName("J8: by default an exception finishes the due time, and a success resets the count of failures")
    void exceptionEndsTheRun() {
        Node node = new Node().schedule(JOB, EVERY_100, OPTIONS, run -> (runs.size() < 3 ? FAILING : NO_WORK).run(run));

        moveTo(100, node);
        moveTo(200, node);
        assertThat(node.status().failures()).isEqualTo(2);
        assertThat(node.jobs.history(JOB))
                .allMatch(record -> record.finished() && record.detail().contains("the printer is on fire"));

        moveTo(300, node);
        assertRan(100, 200, 300);
        assertThat(node.status().failures()).isZero();
    }

    @Test
    @DisplayName("J8: the delay of a retry doubles and survives a restart, and later due times wait")
    void retries() {
        JobOptions options = OPTIONS.withRetries(2).withRetryDelay(Duration.ofSeconds(40));
        Node first = new Node().schedule(JOB, EVERY_100, options, FAILING);
        moveTo(100, first);
        first.jobs.close();
        Node second = new Node().schedule(JOB, EVERY_100, options, FAILING);

        moveTo(139, second);
        assertRan(100);
        moveTo(140, second);
        moveTo(219, second);
        assertRan(100, 100);
        moveTo(220, second);

        assertRan(100, 100, 100, 200);
        assertThat(runs).extracting(JobRun::attempt).containsExactly(1, 2, 3, 1);
    }

    @Test
    @DisplayName("J8: a skipped run is finished and is not retried")
    void skip() {
        JobOptions options = OPTIONS.withRetries(1).withRetryDelay(Duration.ZERO);
        Node node = new Node().schedule(JOB, EVERY_100, options, run -> run.skip("a holiday"));

        moveTo(100, node);

        assertThat(node.jobs.history(JOB))
                .extracting(JobRecord::outcome, JobRecord::detail, JobRecord::finished)
                .containsExactly(tuple(SKIPPED, "a holiday", true));
    }

    @Test
    @DisplayName("J9: at the time limit an attempt is invalid and interrupted, and its return is no success")
    void timeLimit() {
        Node node = new Node();
        Blocker blocker = startBlockedRun(node, OPTIONS.withTimeLimit(LIMIT));
        timers.advance(LIMIT.dividedBy(2));
        assertThat(blocker.awaitRun().isValid()).isTrue();

        timers.advance(LIMIT.dividedBy(2));

        assertThat(blocker.awaitRun().isValid()).isFalse();
        blocker.awaitInterrupt();
        blocker.open();
        settle(node);
        assertThat(node.outcomes()).containsExactly(TIMED_OUT);
    }

    @Test
    @DisplayName("J9: if a task ignores the interrupt, another node continues one lease after the time limit")
    void timeLimitIsIgnored() {
        JobOptions options = OPTIONS.withTimeLimit(LIMIT).withRetries(1).withRetryDelay(Duration.ZERO);
        Node stuck = new Node();
        Blocker blocker = startBlockedRun(stuck, options);
        Node other = start(EVERY_100, options);
        timers.advance(LIMIT);
        blocker.awaitInterrupt();
        settle(other);
        assertRan(100);
        other.jobs.unschedule(JOB); // The next step of the timers must not reach the limit of a retry.

        timers.advance(LEASE);

        awaitWithTimers(() -> other.outcomes().contains(TIMED_OUT));
        assertThat(stuck.status().state()).isEqualTo(JobStatus.State.RUNNING);
        assertThat(stuck.status().problem()).contains("still runs", "the time limit");
        assertThat(other.jobs.history(JOB).get(0).detail()).endsWith("the task has not returned");
        now = at(1_000);
        other.schedule(JOB, EVERY_100, options, NO_WORK);
        assertRan(100, 100, 1_000);
        blocker.open();
        settle(stuck, other);
        assertThat(other.outcomes()).containsExactly(TIMED_OUT, SUCCEEDED, MISSED, SUCCEEDED);
        assertThat(stuck.status().problem()).isNull();
    }

    @Test
    @DisplayName("J10: a shutdown lets a run end in time, and starts no further run until the next start")
    void runEndsInTime() {
        Node node = new Node(builder -> builder.stopTimeout(LIMIT));
        Blocker blocker = startBlockedRun(node, OPTIONS);

        CompletableFuture<Void> stopped = node.jobs.stop();
        now = at(200);
        assertThat(node.status().state()).isEqualTo(JobStatus.State.RUNNING);
        assertThat(stopped).isNotDone();
        blocker.open();

        assertThat(stopped).succeedsWithin(BOUND);
        settle(node);
        assertThat(node.outcomes()).containsExactly(SUCCEEDED);
        node.jobs.start();
        settle(node);
        assertRan(100, 200);
    }

    @Test
    @DisplayName("J10: another node repeats an interrupted run without waiting for the lease")
    void runIsInterrupted() {
        Node leaving = new Node(builder -> builder.stopTimeout(Duration.ZERO));
        Blocker blocker = startBlockedRun(leaving, OPTIONS);
        Node other = start(EVERY_100, OPTIONS);

        CompletableFuture<Void> stopped = leaving.jobs.stop();
        awaitWithTimers(() -> !blocker.awaitRun().isValid());
        blocker.awaitInterrupt();
        blocker.open();

        assertThat(stopped).succeedsWithin(BOUND);
        settle(other);
        assertRan(100, 100);
        assertThat(other.outcomes()).containsExactly(INTERRUPTED, SUCCEEDED);
    }

    @Test
    @DisplayName("J10: a shutdown abandons a task that ignores the interrupt, and the run is repeated after the lease")
    void runIsAbandoned() {
        Node leaving = new Node(builder -> builder.stopTimeout(Duration.ZERO));
        Blocker blocker = startBlockedRun(leaving, OPTIONS);
        Node other = start(EVERY_100, OPTIONS);

        CompletableFuture<Void> closed = CompletableFuture.runAsync(leaving.jobs::close);
        awaitWithTimers(() -> !blocker.awaitRun().isValid());
        timers.advance(Duration.ofSeconds(5));
        awaitWithTimers(closed::isDone);
        settle(other);
        assertRan(100);

        nodes.advance(LEASE.plusSeconds(1));
        eventually().untilAsserted(() -> assertRan(100, 100));
    }

    @Test
    @DisplayName("J10: a task can close its own jobs, and its run still succeeds")
    void taskClosesTheJobs() {
        Node node = new Node(builder -> builder.stopTimeout(LEASE));
        node.schedule(JOB, EVERY_100, OPTIONS, run -> node.jobs.close());
        Node observer = new Node();

        now = at(100);
        node.lookAtClock();

        awaitWithTimers(() -> !observer.outcomes().isEmpty());
        assertThat(observer.outcomes()).containsExactly(SUCCEEDED);
    }

    @Test
    @DisplayName("J11: after the store has lost its data, the job continues with the next due time")
    @Needs(LOSE_TOPIC)
    void storeLosesItsData() {
        Node node = start(EVERY_100, CATCH_UP_ALL);
        moveTo(150, node);

        nodes.loseEverything("sync.jobs:" + nodes.unique("jobs"));
        now = at(250);
        node.lookAtClock();

        awaitWithTimers(() -> dueTimes(JOB).contains(at(200)));
        moveTo(300, node);
        assertThat(dueTimes(JOB)).containsOnly(at(100), at(200), at(300)).isSorted();
    }

    @Test
    @DisplayName("J11: a running node restores a lost pause, also of a job that it has not scheduled")
    @Needs(LOSE_TOPIC)
    void pauseSurvivesLossOfData() {
        Node node = start(EVERY_100, CATCH_UP_ALL).schedule("foreign", EVERY_100, OPTIONS, NO_WORK);
        node.jobs.unschedule("foreign");
        moveTo(150, node);
        node.jobs.pause(JOB);
        node.jobs.pause("foreign");
        moveTo(250, node);

        nodes.loseEverything("sync.jobs:" + nodes.unique("jobs"));

        Node observer = new Node();
        awaitWithTimers(() -> observer.jobs.fetchStatus().size() == 2);
        moveTo(350, node);
        assertThat(observer.jobs.fetchStatus()).allMatch(job -> job.state() == JobStatus.State.PAUSED);
        assertRan(100);
        node.jobs.resume(JOB);
        settle(node);
        assertRan(100, 200, 300);
    }

    @Test
    @DisplayName("J11: a lost pause returns although a new node has stored the job first")
    @Needs(LOSE_TOPIC)
    void pauseSurvivesEarlierRegistration() {
        Node witness = start(EVERY_100, OPTIONS);
        witness.jobs.pause(JOB);
        assertThat(witness.jobs.stop()).succeedsWithin(BOUND);
        nodes.loseEverything("sync.jobs:" + nodes.unique("jobs"));
        now = at(50);
        Node fresh = start(EVERY_100, OPTIONS);

        witness.jobs.start();

        awaitWithTimers(() -> fresh.status().state() == JobStatus.State.PAUSED);
    }

    @Test
    @DisplayName("J12: a manual job runs only on request, and a later schedule has no past")
    void manualJob() {
        Node node = start(JobSchedule.manual(), CATCH_UP_ALL);
        moveTo(950, node);
        node.jobs.trigger(JOB);
        settle(node);
        assertThat(node.status().nextDue()).isNull();

        node.jobs.unschedule(JOB);
        moveTo(1_000, node.schedule(JOB, EVERY_100, CATCH_UP_ALL, NO_WORK));

        assertRan(950, 1_000);
    }

    @Test
    @DisplayName("J21: a node that is not ready starts only the runs that it requests itself, and uses up no others")
    void nodeThatIsNotReady() {
        Node node = new Node(SyncJobs.Builder::stopped);
        node.jobs.startOnRequest();
        node.schedule(JOB, EVERY_100, OPTIONS, NO_WORK).schedule("remote", JobSchedule.manual(), OPTIONS, NO_WORK);
        moveTo(150, node);

        new Node().jobs.trigger("remote");
        node.jobs.trigger(JOB);
        settle(node);
        assertThat(runs).extracting(JobRun::job, JobRun::isManual).containsExactly(tuple(JOB, true));

        node.jobs.start();
        settle(node);
        assertThat(dueTimes(JOB)).containsExactly(at(150), at(100));
        assertThat(dueTimes("remote")).hasSize(1);
    }
}
