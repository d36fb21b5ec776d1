package io.distsync.benchmarks.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class JobStartsTest {

    private final Timetable timetable = new Timetable(2, second(10), Duration.ofSeconds(5));
    private final JobStarts starts = new JobStarts();

    @Test
    void jobsAreDueInTurn() {
        assertThat(timetable.next(1, second(0))).isEqualTo(second(15));
        assertThat(timetable.next(0, second(10))).isEqualTo(second(20));
        assertThat(timetable.next(1, second(24))).isEqualTo(second(25));
        assertThat(timetable.between(second(11), second(26))).containsExactly(second(15), second(20), second(25));
    }

    @Test
    void missingRunIsDetected() {
        starts.accept(second(10));
        starts.accept(second(20));
        assertThat(haveRunOnce()).isFalse();

        starts.accept(second(15));
        assertThat(haveRunOnce()).isTrue();
    }

    @Test
    void doubleRunIsDetected() {
        starts.accept(second(10));
        starts.accept(second(10));

        assertThatThrownBy(this::haveRunOnce).hasMessage("Check failed: the number of runs is 2, expected 1");
    }

    private boolean haveRunOnce() {
        return starts.haveRunOnce(timetable.between(second(0), second(21)));
    }

    private static Instant second(long second) {
        return Instant.ofEpochSecond(second);
    }
}
