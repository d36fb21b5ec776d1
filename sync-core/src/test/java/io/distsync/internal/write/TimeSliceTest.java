package io.distsync.internal.write;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimeSliceTest {

    @ParameterizedTest(name = "commits of {0} µs, pauses of {1} µs")
    @CsvSource({"0, 0, 32", "1000, 0, 8", "3000, 0, 3", "8000, 0, 1", "50000, 0, 1", "1000, 3000, 1"})
    @DisplayName("S63: only a node that writes quickly and without a pause keeps its turn, and only briefly")
    void commitsPerTurn(long commitMicros, long pauseMicros, int expected) {
        TimeSlice slice = new TimeSlice();
        long nanos = 0;
        int[] commits = new int[4];

        for (int turn = 0; turn < commits.length; turn++) {
            slice.onQueued(nanos);
            nanos += Duration.ofMillis(100).toNanos();
            for (boolean keeps = true; keeps; commits[turn]++) {
                keeps = slice.onPlanning(nanos);
                nanos += commitMicros * 1_000;
                slice.onCommitted(nanos);
                nanos += pauseMicros * 1_000;
            }
        }

        assertThat(commits).containsExactly(1, 1, expected, expected);
    }
}
