package io.distsync.job;

import static io.distsync.job.JobOutcome.SUCCEEDED;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.distsync.error.RejectedException;
import io.distsync.error.SyncException;
import io.distsync.lease.FencingToken;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The cases of commands, reports and input. The operator is a node that has not scheduled the job. */
public abstract class JobCommandConformance extends JobFailureConformance {

    @Test
    @DisplayName("J12: a manual run starts on a node that knows the job, and replaces no due time")
    void trigger() {
        Node worker = start(EVERY_100, OPTIONS);
        now = at(50);

        Instant due = new Node().jobs.trigger(JOB);
        settle(worker);
        moveTo(100, worker);

        assertThat(due).isEqualTo(at(50));
        assertRan(50, 100);
        assertThat(runs).extracting(JobRun::isManual).containsExactly(true, false);
    }

    @Test
    @DisplayName("J12: requests during a run share one run after it")
    void triggersDuringARun() {
        Node worker = new Node();
        Blocker blocker = startBlockedRun(worker, OPTIONS);

        worker.jobs.trigger(JOB);
        worker.jobs.trigger(JOB);
        blocker.open();
        settle(worker);

        assertThat(runs).extracting(JobRun::isManual).containsExactly(false, true);
    }

    @Test
    @DisplayName("J12: the wrong clock of an operator affects neither a manual run nor the status")
    void operatorWithAWrongClock() {
        Node worker = start(EVERY_100, OPTIONS);

        assertThat(new Node().withSkew(YEAR).status())
                .extracting(JobStatus::state, JobStatus::overdue)
                .containsExactly(JobStatus.State.WAITING, Duration.ZERO);
        new Node().withSkew(YEAR).jobs.trigger(JOB);
        settle(worker);

        assertRan(30);
    }

    @Test
    @DisplayName("J13: a pause survives a restart and allows manual runs, and its due times count as missed")
    void pauseAndResume() {
        Node operator = new Node();
        Node before = start(EVERY_100, OPTIONS);
        operator.jobs.pause(JOB);
        moveTo(100, before);
        before.jobs.close();
        Node after = start(EVERY_100, OPTIONS);
        moveTo(350, after);
        assertThat(operator.status())
                .extracting(JobStatus::state, JobStatus::overdue)
                .containsExactly(JobStatus.State.PAUSED, Duration.ZERO);

        operator.jobs.trigger(JOB);
        settle(after);
        assertRan(350);

        operator.jobs.resume(JOB);
        settle(after);
        assertRan(350, 300);
    }

    @Test
    @DisplayName("J13: a claim that reaches the store after a pause starts nothing")
    void pauseOvertakesAClaim() {
        Node worker = start(EVERY_100, OPTIONS);
        sendDelayedClaim(worker);

        new Node().jobs.pause(JOB);
        worker.connection.heal();
        settle(worker);

        assertRan();
    }

    @Test
    @DisplayName("J14: a running job cannot be deleted, and a deleted job starts again as a new one")
    void delete() {
        Node operator = new Node();
        Node worker = new Node();
        Blocker blocker = startBlockedRun(worker, CATCH_UP_ALL);
        assertThatThrownBy(() -> operator.jobs.delete(JOB)).isInstanceOf(RejectedException.class);
        assertThat(operator.status().state()).isEqualTo(JobStatus.State.RUNNING);
        operator.jobs.pause(JOB);
        blocker.open();
        moveTo(350, worker);

        operator.jobs.delete(JOB);
        settle(worker);

        assertThat(operator.jobs.history(JOB)).isEmpty();
        moveTo(400, worker);
        assertRan(100, 400);
    }

    @Test
    @DisplayName("J14: a deletion that a manual run overtakes fails, and the run keeps its claim")
    void runOvertakesADeletion() {
        Blocker blocker = new Blocker();
        Node worker = new Node().schedule(JOB, EVERY_100, OPTIONS, blocker);
        Node operator = new Node();
        operator.connection.cutAfterNextCommit();
        CompletableFuture<Void> deletion = CompletableFuture.runAsync(() -> operator.jobs.delete(JOB));
        eventually().until(() -> operator.connection.commitsSent.get() > 1);
        worker.jobs.trigger(JOB);
        blocker.awaitRun();

        operator.connection.heal();

        assertThat(deletion).failsWithin(BOUND).withThrowableThat().withCauseInstanceOf(SyncException.class);
        blocker.open();
        settle(worker);
        assertThat(operator.outcomes()).containsExactly(SUCCEEDED);
    }

    @Test
    @DisplayName("J14: a job that no node runs becomes an orphan, and an operator can delete it")
    void orphan() {
        Node node = start(EVERY_100, OPTIONS);
        moveTo(100, node);
        assertThat(node.jobs.unschedule(JOB)).isTrue();
        assertThat(node.jobs.unschedule(JOB)).isFalse();

        moveTo(499, node);
        assertThat(node.status().state()).isEqualTo(JobStatus.State.WAITING);
        moveTo(501, node);
        assertThat(node.status())
                .extracting(JobStatus::state, JobStatus::local, JobStatus::overdue)
                .containsExactly(JobStatus.State.ORPHANED, false, Duration.ofSeconds(301));

        node.jobs.delete(JOB);
        assertThat(node.jobs.status()).isEmpty();
        assertRan(100);
    }

    @Test
    @DisplayName("J14: a command for an unknown job fails and stores nothing")
    void unknownJob() {
        SyncJobs jobs = new Node().jobs;

        for (Consumer<String> command : commands(jobs)) {
            assertThatThrownBy(() -> command.accept(JOB))
                    .isInstanceOf(UnknownJobException.class)
                    .hasMessageContaining(JOB);
        }

        assertThat(jobs.fetchStatus()).isEmpty();
    }

    static List<Consumer<String>> commands(SyncJobs jobs) {
        return List.of(jobs::trigger, jobs::pause, jobs::resume, jobs::delete, jobs::history);
    }

    @Test
    @DisplayName("J15: any node reports the running attempt, the last run and the next due time")
    void status() {
        Node operator = new Node();
        Node worker = new Node();
        Blocker blocker = startBlockedRun(worker, OPTIONS);
        FencingToken token = blocker.awaitRun().token();
        assertThat(operator.status().running())
                .extracting(JobStatus.Running::due, JobStatus.Running::node, JobStatus.Running::token)
                .containsExactly(tuple(at(100), worker.name(), token));

        blocker.open();
        settle(worker);

        JobRecord last =
                new JobRecord(JOB, null, at(100), false, 1, worker.name(), at(100), at(100), SUCCEEDED, true, "");
        assertThat(operator.jobs.history(JOB)).containsExactly(last);
        assertThat(operator.status())
                .extracting(JobStatus::schedule, JobStatus::state, JobStatus::nextDue, JobStatus::last)
                .containsExactly("every 100", JobStatus.State.WAITING, at(200), last);
        assertThat(operator.status().local()).isFalse();
        assertThat(worker.status().local()).isTrue();
    }

    @Test
    @DisplayName("J15: the history keeps the last 20 items, newest first")
    void historyIsBounded() {
        Node node = start(EVERY_100, CATCH_UP_ALL);

        moveTo(2_200, node);

        assertThat(node.jobs.history(JOB))
                .extracting(JobRecord::due)
                .containsExactlyElementsOf(LongStream.range(0, 20)
                        .mapToObj(age -> at(2_200 - 100 * age))
                        .toList());
    }

    @Test
    @DisplayName("J16: each name denotes its own job, even if it is a prefix of another name")
    void names() {
        List<String> names = List.of(
                "a",
                "ab",
                "a/",
                "a/0",
                "a/0/0",
                "/",
                "a%_*",
                " ",
                "line\nbreak",
                "nul\0 half \ud83d",
                "M\u00fcller \ud83d\ude00",
                "\u20ac".repeat(500));
        Node node = new Node();
        names.forEach(name -> node.jobs.schedule(name, EVERY_100, OPTIONS, recorded(NO_WORK)));
        settle(node);
        moveTo(100, node);
        assertThat(runs).extracting(JobRun::job).containsExactlyInAnyOrderElementsOf(names);
        assertThat(node.jobs.history("a")).hasSize(1);

        node.jobs.unschedule("a");
        node.jobs.delete("a");

        List<String> others = names.stream().skip(1).sorted().toList();
        assertThat(node.jobs.fetchStatus()).extracting(JobStatus::name).containsExactlyElementsOf(others);
        for (String name : others) {
            assertThat(node.jobs.history(name)).extracting(JobRecord::job).containsExactly(name);
        }
    }

    @Test
    @DisplayName("J16: each namespace has its own jobs")
    void namespaces() {
        Node ours = start(EVERY_100, OPTIONS);
        Node theirs = new Node(builder -> builder.namespace(nodes.unique("other")));
        theirs.jobs.schedule(JOB, EVERY_100, OPTIONS, NO_WORK);
        settle(theirs);

        moveTo(100, ours, theirs);

        assertThat(ours.jobs.history(JOB)).extracting(JobRecord::node).containsExactly(ours.name());
        assertThat(theirs.jobs.history(JOB)).extracting(JobRecord::node).containsExactly(theirs.name());
    }

    @Test
    @DisplayName("J16: an invalid name or schedule fails before any request")
    void invalidJobs() {
        Node node = new Node(SyncJobs.Builder::stopped);
        SyncJobs jobs = node.jobs;
        jobs.schedule(JOB, EVERY_100, NO_WORK);

        assertInvalid(() -> jobs.schedule(JOB, EVERY_100, NO_WORK), JOB, "already scheduled");
        assertInvalid(() -> jobs.schedule("stuck", JobSchedule.of("still", time -> time), NO_WORK), "still");
        for (String name : List.of("", "x".repeat(501))) {
            assertInvalid(() -> jobs.schedule(name, EVERY_100, NO_WORK), "name of a job");
            commands(jobs).forEach(command -> assertInvalid(() -> command.accept(name), "name of a job"));
        }

        assertThat(jobs.status()).extracting(JobStatus::name).containsExactly(JOB);
        assertThat(node.connection.calls).hasValue(0);
    }

    @Test
    @DisplayName("J16: a setting outside its range fails with the value and the limit")
    void invalidSettings() {
        SyncJobs.Builder builder = SyncJobs.builder(new Node().service());

        assertInvalid(() -> JobSchedule.fixedRate(Duration.ZERO), "fixed rate", "1 ms");
        assertInvalid(() -> JobSchedule.fixedDelay(Duration.ofSeconds(Long.MAX_VALUE)), "fixed delay");
        assertInvalid(() -> JobSchedule.of("x".repeat(1_001), time -> null), "1000", "1001");
        assertInvalid(() -> EVERY_100.withInitialDelay(Duration.ofSeconds(-1)), "initial delay");
        assertInvalid(() -> OPTIONS.withCatchUp(1_001), "1000", "1001");
        assertInvalid(() -> OPTIONS.withRetries(-1), "retries", "-1");
        assertInvalid(() -> OPTIONS.withRepeats(-1), "repeats", "-1");
        assertInvalid(() -> OPTIONS.withRetryDelay(Duration.ofSeconds(-1)), "retry delay");
        assertInvalid(() -> OPTIONS.withTimeLimit(Duration.ZERO), "time limit", "1 ms");
        assertInvalid(() -> OPTIONS.withLease(Duration.ofMillis(99)), "100 ms", "99 ms");
        assertInvalid(() -> builder.concurrency(0), "concurrency", "10000");
        assertInvalid(() -> builder.maxClockSkew(Duration.ofMillis(999)), "clock skew", "999 ms");
        assertInvalid(() -> builder.stopTimeout(Duration.ofSeconds(-1)), "stop timeout");
        assertInvalid(() -> builder.namespace(""), "name");
    }

    private static void assertInvalid(ThrowingCallable call, String... parts) {
        assertThatIllegalArgumentException().isThrownBy(call).withMessageContainingAll(parts);
    }
}
