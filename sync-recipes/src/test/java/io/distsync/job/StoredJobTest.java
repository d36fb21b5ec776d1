package io.distsync.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.job.StoredJobEntry.Definition;
import io.distsync.job.StoredJobEntry.Progress;
import io.distsync.job.StoredJobEntry.Run;
import io.distsync.job.StoredJobEntry.State;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoredJobTest {

    private static final Slot WHOLE = new Slot("job", 0, 0);

    private long revision;

    private StoredJob defined() {
        StoredJob job = new StoredJob("job");
        job.setDefinition(new Definition("schedule", 5, 10, false, 0), nextVersion());
        return job;
    }

    private Version nextVersion() {
        return new Version(1, ++revision, 0);
    }

    private static State finished(long due, @Nullable Run run) {
        return new State(new Progress(due, 0, 0), run, null, "schedule", due + (run == null ? 10 : 20), 0, 0);
    }

    @Test
    void slotContinuesFromProgressThatHoldsForAllItsKeys() {
        RandomTrials.run(300, random -> {
            StoredJob job = defined();
            Map<Slot, Long> dues = new HashMap<>();
            for (int step = random.count(1, 60); step > 0; step--) {
                int shards = random.of(0, 1, 2, 3);
                Slot slot = new Slot("job", shards, random.below(Math.max(1, shards)));
                long others = IntStream.rangeClosed(0, 3)
                        .filter(count -> count != shards)
                        .mapToLong(count -> slowest(dues, count))
                        .max()
                        .orElseThrow();

                assertThat(job.facts(slot).progress().due()).isEqualTo(Math.max(others, dues.getOrDefault(slot, 0L)));

                Long due = random.orNull(() -> random.between(1L, 100L));
                dues.compute(slot, (key, former) -> due);
                job.setState(slot, due == null ? null : finished(due, null), nextVersion());
            }
        });
    }

    private static long slowest(Map<Slot, Long> dues, int shards) {
        return IntStream.range(0, Math.max(1, shards))
                .mapToLong(index -> dues.getOrDefault(new Slot("job", shards, index), 0L))
                .min()
                .orElseThrow();
    }

    @Test
    void lengthenedRateIsNotOverdueForNodesWithoutTheJob() {
        StoredJob job = defined();
        job.setState(WHOLE, finished(100, null), nextVersion());
        JobRule slower = new JobRule(JobSchedule.fixedRate(Duration.ofSeconds(1)), JobOptions.defaults());

        job.setDefinition(job.redefine(slower, 105), nextVersion());

        assertThat(StoredJob.storedNextDue(job.facts(WHOLE))).isEqualTo(1_100);
    }

    @Test
    void scheduleThatReturnsIsNotOverdueForNodesWithoutTheJob() {
        StoredJob job = defined();
        job.setState(WHOLE, finished(100, null), nextVersion());

        job.setDefinition(new Definition("schedule", 905, 910, false, 0), nextVersion());

        assertThat(job.firstUnfinishedDue()).isEqualTo(910);
    }

    @ParameterizedTest
    @CsvSource({
        "resumed, 2, 5, false",
        "restored and resumed, 2, 100, false",
        "created again, 2, 150, true",
        "rewound, 0, 5, true"
    })
    void pauseIsLostUnlessItWasResumed(String event, long epoch, long since, boolean lost) {
        StoredJob former = defined();
        former.setState(WHOLE, finished(100, null), nextVersion());
        former.setDefinition(new Definition("schedule", 5, 10, true, 0), nextVersion());
        StoredJob current = new StoredJob("job");
        current.setDefinition(new Definition("schedule", since, 10, false, 0), new Version(epoch, 1, 0));
        LostPauses pauses = new LostPauses();

        pauses.suspect(List.of(former));
        pauses.compare(current);

        assertThat(pauses.contains("job")).as(event).isEqualTo(lost);
    }

    @Test
    void currentSlotsFollowLatestWrite() {
        StoredJob job = defined();
        assertThat(job.currentSlots()).containsExactly(WHOLE);

        job.setState(new Slot("job", 3, 1), finished(10, null), nextVersion());
        job.setState(new Slot("job", 2, 1), finished(10, null), nextVersion());

        assertThat(job.currentSlots()).containsExactly(new Slot("job", 2, 0), new Slot("job", 2, 1));
    }

    @Test
    void firstUnfinishedDueTimeIncludesScheduledRun() {
        StoredJob job = defined();
        assertThat(job.firstUnfinishedDue()).isEqualTo(10);

        job.setState(WHOLE, finished(10, new Run(20, false, 1, 0, 0, "node", 21)), nextVersion());
        assertThat(job.firstUnfinishedDue()).isEqualTo(20);

        job.setState(WHOLE, finished(10, new Run(12, true, 1, 0, 0, "node", 21)), nextVersion());
        assertThat(job.firstUnfinishedDue()).isEqualTo(30);
    }

    @Test
    void jobIsEmptyAfterItsLastEntry() {
        StoredJob job = defined();
        job.setState(WHOLE, finished(10, null), nextVersion());
        job.setLeased(WHOLE, true);

        job.setDefinition(null, nextVersion());
        job.setState(WHOLE, null, nextVersion());
        assertThat(job.isEmpty()).isFalse();
        job.setLeased(WHOLE, false);

        assertThat(job.isEmpty()).isTrue();
    }
}
