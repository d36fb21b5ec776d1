package io.distsync.job;

import static io.distsync.job.JobOutcome.FAILED;
import static io.distsync.job.JobOutcome.INTERRUPTED;
import static io.distsync.job.JobOutcome.LOST;
import static io.distsync.job.JobOutcome.MISSED;
import static io.distsync.job.JobOutcome.SKIPPED;
import static io.distsync.job.JobOutcome.SUCCEEDED;
import static io.distsync.job.JobOutcome.TIMED_OUT;
import static io.distsync.job.JobSchedule.NEVER;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.job.JobRule.Facts;
import io.distsync.job.JobRule.Transition;
import io.distsync.job.StoredJobEntry.Definition;
import io.distsync.job.StoredJobEntry.HistoryItem;
import io.distsync.job.StoredJobEntry.Progress;
import io.distsync.job.StoredJobEntry.Run;
import io.distsync.job.StoredJobEntry.State;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.tier.SlowTest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@SlowTest
class JobRuleTest {

    private static final long T = 1_700_000_000_000L;
    private static final long HOUR = 3_600_000;
    private static final JobOptions DEFAULTS = JobOptions.defaults();
    private static final JobSchedule HOURLY = JobSchedule.fixedRate(Duration.ofHours(1));

    /** One slot that a rule moves forward, registered at {@link #T}. */
    private static final class Job {

        final List<HistoryItem> history = new ArrayList<>();
        JobRule rule;
        Definition definition;
        State state = State.NEW;

        Job(JobSchedule schedule, JobOptions options) {
            rule = new JobRule(schedule, options);
            definition = rule.define(null, NEVER, T);
        }

        Facts facts() {
            return new Facts(definition, state, state.progress(), true);
        }

        long actionTime() {
            return rule.actionTime(facts());
        }

        Run start(long now) {
            apply(rule.start(facts(), "node", now, now));
            return requireNonNull(state.run());
        }

        HistoryItem end(JobOutcome outcome, long now) {
            apply(rule.end(facts(), outcome, "", now));
            return history.get(history.size() - 1);
        }

        /** Ends an attempt that starts at its action time, and returns whether its due time is finished. */
        boolean attempt(JobOutcome outcome) {
            long now = Math.max(T, actionTime());
            start(now);
            return end(outcome, now).finished();
        }

        /** Runs everything that is due, and returns the due times. */
        List<Long> drain(long now) {
            List<Long> dues = new ArrayList<>();
            while (actionTime() <= now) {
                apply(rule.start(facts(), "node", now, now));
                if (state.claimed()) {
                    dues.add(end(SUCCEEDED, now).due());
                }
            }
            return dues;
        }

        void changeTo(JobSchedule schedule, long now) {
            long formerNextDue = actionTime();
            rule = new JobRule(schedule, rule.options());
            definition = rule.define(definition, formerNextDue, now);
        }

        private void apply(Transition transition) {
            state = transition.state();
            if (transition.record() != null) {
                history.add(transition.record());
            }
        }
    }

    private static JobSchedule calendar(NavigableSet<Long> dues) {
        return JobSchedule.of("calendar", time -> {
            Long next = dues.higher(time.toEpochMilli());
            return next == null ? null : Instant.ofEpochMilli(next);
        });
    }

    @Test
    void catchUpOfCalendarEqualsEnumeration() {
        RandomTrials.run(500, random -> {
            int gap = random.of(2, 1_000, 100_000);
            TreeSet<Long> dues = new TreeSet<>(random.list(0, 60, () -> T + random.between(-gap, 60 * gap)));
            List<Long> visits = random.list(1, 8, () -> T + random.between(0, 70 * gap));
            int catchUp = random.of(0, 1, 2, 7, JobOptions.ALL);
            assertCatchUp(calendar(dues), catchUp, List.copyOf(dues.tailSet(T, false)), visits);
        });
    }

    @Test
    void catchUpOfFixedRateEqualsEnumeration() {
        RandomTrials.run(500, random -> {
            long period = random.of(1L, 7L, 60_000L, 60_001L, 100_000L);
            long first = T + random.between(0, 2 * period);
            List<Long> dues =
                    LongStream.range(0, 80).mapToObj(i -> first + i * period).toList();
            List<Long> visits = random.list(1, 8, () -> T + random.between(0, 70 * period));
            JobSchedule schedule =
                    JobSchedule.fixedRate(Duration.ofMillis(period)).withInitialDelay(Duration.ofMillis(first - T));
            assertCatchUp(schedule, random.of(0, 1, 2, 7, JobOptions.ALL), dues, visits);
        });
    }

    /** At each visit, the due times since the previous visit either run or lie in one record of missed times. */
    private static void assertCatchUp(JobSchedule schedule, int catchUp, List<Long> dues, List<Long> visits) {
        Job job = new Job(schedule, DEFAULTS.withCatchUp(catchUp));
        List<Long> open = new ArrayList<>(dues);
        for (long now : new TreeSet<>(visits)) {
            List<Long> come = open.stream().filter(due -> due <= now).toList();
            open.removeAll(come);
            List<Long> expected = come.stream()
                    .skip(Math.max(0, come.size() - Math.max(1, catchUp)))
                    .filter(due -> catchUp > 0 || now - due <= 60_000)
                    .toList();
            List<Long> missed = come.subList(0, come.size() - expected.size());
            job.history.clear();

            assertThat(job.drain(now)).isEqualTo(expected);

            assertThat(job.history)
                    .filteredOn(item -> item.outcome() == MISSED)
                    .map(item -> item.due() + " " + item.detail())
                    .isEqualTo(
                            missed.isEmpty()
                                    ? List.of()
                                    : List.of(missed.get(0) + " up to "
                                            + Instant.ofEpochMilli(missed.get(missed.size() - 1))));
            assertThat(job.actionTime()).isEqualTo(open.isEmpty() ? NEVER : open.get(0));
        }
    }

    @Test
    void yearOfMissedSecondsTakesFewCallsOfSchedule() {
        AtomicInteger calls = new AtomicInteger();
        JobSchedule eachSecond = JobSchedule.of("each second", time -> {
            calls.incrementAndGet();
            return Instant.ofEpochSecond(time.getEpochSecond() + 1);
        });
        long now = T + 365 * 24 * HOUR;

        assertThat(new Job(eachSecond, DEFAULTS).drain(now)).containsExactly(now);
        assertThat(calls).hasValueLessThan(100);
    }

    @Test
    void withoutCatchUpRunMayBeOneMinuteLate() {
        assertThat(new Job(HOURLY, DEFAULTS.withCatchUp(0)).drain(T + 60_000)).containsExactly(T);
        assertThat(new Job(HOURLY, DEFAULTS.withCatchUp(0)).drain(T + 60_001)).isEmpty();
    }

    @Test
    void fixedDelayCountsFromEndAndMissesNothing() {
        Job job = new Job(JobSchedule.fixedDelay(Duration.ofHours(1)), DEFAULTS.withCatchUp(0));

        assertThat(job.start(T + 9 * HOUR).due()).isEqualTo(T);
        job.end(FAILED, T + 10 * HOUR);

        assertThat(job.actionTime()).isEqualTo(T + 11 * HOUR);
    }

    @Test
    void fixedDelayRepeatsNoDueTimeIfClockGoesBack() {
        Job job = new Job(JobSchedule.fixedDelay(Duration.ofSeconds(1)), DEFAULTS);
        job.start(T);

        job.end(SUCCEEDED, T - 1_000);

        assertThat(job.actionTime()).isGreaterThan(T);
    }

    @Test
    void claimWaitsForItsLease() {
        Job job = new Job(HOURLY, DEFAULTS);
        job.start(T);

        assertThat(job.actionTime()).isEqualTo(NEVER);
        assertThat(job.rule.actionTime(new Facts(job.definition.withPaused(true), job.state, Progress.NONE, false)))
                .isZero();
    }

    @Test
    void retryDelayDoublesUpToOneHourWithoutOverflow() {
        Job job = new Job(HOURLY, DEFAULTS.withRetries(100).withRetryDelay(Duration.ofMillis(1)));
        for (int retry = 0; retry < 100; retry++) {
            long now = job.actionTime();
            assertThat(job.attempt(retry % 2 == 0 ? FAILED : TIMED_OUT)).isFalse();
            assertThat(job.actionTime() - now).isEqualTo((long) Math.min(HOUR, Math.pow(2, retry)));
        }
        assertThat(job.attempt(FAILED)).isTrue();
        assertThat(job.history).allMatch(item -> item.due() == T);
    }

    @Test
    void failuresLossesAndInterruptionsHaveSeparateLimits() {
        RandomTrials.run(300, random -> {
            int retries = random.below(3);
            int repeats = random.below(3);
            Job job = new Job(HOURLY, DEFAULTS.withRetries(retries).withRepeats(repeats));
            int failures = 0;
            int losses = 0;
            boolean finished = false;
            for (int attempt = 1; !finished; attempt++) {
                JobOutcome outcome = random.of(SUCCEEDED, SKIPPED, FAILED, TIMED_OUT, LOST, LOST, INTERRUPTED);
                failures += outcome == FAILED || outcome == TIMED_OUT ? 1 : 0;
                losses += outcome == LOST ? 1 : 0;
                finished = outcome == SUCCEEDED
                        || outcome == SKIPPED
                        || failures > retries
                        || losses > repeats
                        || (outcome == INTERRUPTED && repeats == 0);

                assertThat(job.attempt(outcome)).isEqualTo(finished);
                assertThat(job.history.get(attempt - 1).attempt()).isEqualTo(attempt);
                int abandoned = outcome == INTERRUPTED && finished ? 1 : 0;
                assertThat(job.state.failures()).isEqualTo(outcome == SUCCEEDED ? 0 : failures + losses + abandoned);
            }
            assertThat(job.actionTime()).isEqualTo(T + HOUR);
        });
    }

    @Test
    void requestRunsOnceDuringPauseAndReplacesNoDueTime() {
        Job job = new Job(HOURLY, DEFAULTS);
        job.definition = job.definition.withPaused(true).withRequest(T + 5).withRequest(T + 5);

        assertThat(job.drain(T + 10)).containsExactly(T + 6);
        assertThat(job.actionTime()).isEqualTo(NEVER);

        job.definition = job.definition.withPaused(false);
        assertThat(job.drain(T + 10)).containsExactly(T);
    }

    @Test
    void pauseHoldsRetryEvenAcrossManualRun() {
        Job job = new Job(HOURLY, DEFAULTS.withRetries(1));
        job.attempt(FAILED);

        job.definition = job.definition.withPaused(true);
        assertThat(job.actionTime()).isEqualTo(NEVER);

        job.definition = job.definition.withRequest(T + 1);
        assertThat(job.drain(T + HOUR / 2)).containsExactly(T + 1);

        job.definition = job.definition.withPaused(false);
        assertThat(job.drain(T + HOUR / 2)).containsExactly(T);
    }

    @Test
    void manualRunsLeaveWaitingRetryUnchanged() {
        Job job = new Job(HOURLY, DEFAULTS.withRetries(1));
        job.attempt(FAILED);
        Run waiting = job.state.run();

        for (long request = T + 1; request <= T + 3; request++) {
            job.definition = job.definition.withRequest(request);
            assertThat(job.start(request)).isEqualTo(new Run(request, true, 1, 0, 0, "node", request));
            job.end(request < T + 3 ? FAILED : SUCCEEDED, request);
        }

        assertThat(job.state.run()).isNotNull().isEqualTo(waiting);
        assertThat(job.state.postponed()).isNull();
    }

    @Test
    void interruptedRunCountsAsFailureIfNothingRepeatsIt() {
        Job job = new Job(HOURLY, DEFAULTS.withRepeats(0));

        job.attempt(INTERRUPTED);

        assertThat(job.state.failures()).isOne();
    }

    @Test
    void shorterInitialDelayAppliesToWaitingJob() {
        Job job = new Job(HOURLY.withInitialDelay(Duration.ofHours(1_000)), DEFAULTS);

        job.changeTo(HOURLY, T + 5);

        assertThat(job.actionTime()).isEqualTo(T + 5);
    }

    @Test
    void lostManualRunIsRepeatedAtOnceWhateverItsDueTime() {
        Job job = new Job(HOURLY, DEFAULTS);
        job.definition = job.definition.withRequest(T + 1_000 * HOUR);
        job.start(T);

        job.end(LOST, T + 5);

        assertThat(job.actionTime()).isEqualTo(T + 5);
    }

    @ParameterizedTest
    @CsvSource({"INTERRUPTED, 60000", "LOST, 60000", "FAILED, 660005", "TIMED_OUT, 660005"})
    void furtherAttemptIsMissedBeyondTheMaximumAge(JobOutcome outcome, long latestStart) {
        JobOptions options =
                DEFAULTS.withMaxCatchUpAge(Duration.ofMinutes(1)).withRetries(1).withRetryDelay(Duration.ofMinutes(10));
        Job timely = new Job(HOURLY, options);
        Job late = new Job(HOURLY, options);
        for (Job job : List.of(timely, late)) {
            job.start(T);
            job.end(outcome, T + 5);
        }

        assertThat(timely.drain(T + latestStart)).containsExactly(T);
        assertThat(late.drain(T + latestStart + 1)).isEmpty();
        assertThat(late.history).extracting(HistoryItem::outcome).containsExactly(outcome, JobOutcome.MISSED);
        assertThat(late.drain(T + HOUR)).containsExactly(T + HOUR);
    }

    @Test
    void manualRunAndFixedDelayAreRepeatedAtAnyAge() {
        JobOptions options = DEFAULTS.withMaxCatchUpAge(Duration.ofMinutes(1));
        Job manual = new Job(JobSchedule.manual(), options);
        manual.definition = manual.definition.withRequest(T);

        for (Job job : List.of(manual, new Job(JobSchedule.fixedDelay(Duration.ofHours(1)), options))) {
            job.attempt(LOST);
            assertThat(job.drain(T + HOUR)).containsExactly(T);
        }
    }

    @Test
    void restartKeepsDefinition() {
        Job job = new Job(HOURLY, DEFAULTS);

        assertThat(job.rule.define(job.definition, NEVER, T + HOUR)).isSameAs(job.definition);
    }

    @Test
    void changedScheduleHasNoPast() {
        Job job = new Job(HOURLY, DEFAULTS.withCatchUp(JobOptions.ALL));
        job.drain(T);

        job.changeTo(JobSchedule.fixedRate(Duration.ofSeconds(1)), T + 600_500);

        assertThat(job.actionTime()).isEqualTo(T + 601_000);
    }

    @Test
    void changedScheduleKeepsInitialDelayAndPause() {
        Job job = new Job(HOURLY.withInitialDelay(Duration.ofHours(5)), DEFAULTS);

        job.changeTo(JobSchedule.fixedRate(Duration.ofSeconds(1)).withInitialDelay(Duration.ofHours(5)), T + 1);
        assertThat(job.actionTime()).isEqualTo(T + 5 * HOUR);

        job.definition = job.definition.withPaused(true);
        job.changeTo(HOURLY, T + 2);
        assertThat(job.definition.paused()).isTrue();
    }

    @Test
    void retryIsDroppedIfAnotherNumberOfShardsHasFinishedItsDueTime() {
        Job job = new Job(HOURLY, DEFAULTS.withRetries(1));
        job.attempt(FAILED);
        Facts facts = new Facts(job.definition, job.state, new Progress(T + HOUR, T + HOUR, 0), false);
        long next = T + 2 * HOUR;

        assertThat(job.rule.actionTime(facts)).isEqualTo(next);
        assertThat(job.rule.start(facts, "node", next, next).state().run())
                .isEqualTo(new Run(next, false, 1, 0, 0, "node", next));
    }

    @Test
    void detailIsShortAndWellFormed() {
        Job job = new Job(HOURLY, DEFAULTS);
        job.start(T);

        Transition end = job.rule.end(job.facts(), FAILED, "\uD83D" + "😀".repeat(500), T);

        assertThat(requireNonNull(end.record()).detail()).isEqualTo("?" + "😀".repeat(199));
    }
}
