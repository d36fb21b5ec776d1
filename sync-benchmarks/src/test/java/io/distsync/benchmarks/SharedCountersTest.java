package io.distsync.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SharedCountersTest {

    @Test
    void mappingsOfTheSameFileShareCounters() {
        try (SharedCounters sharedCounters = SharedCounters.create(2)) {
            SharedCounters other = SharedCounters.open(sharedCounters.file(), 2);

            sharedCounters.increment(0);
            other.increment(0);
            other.increment(1);

            assertThat(sharedCounters.sum()).isEqualTo(3);
            assertThat(other.sum()).isEqualTo(3);
        }
    }
}
