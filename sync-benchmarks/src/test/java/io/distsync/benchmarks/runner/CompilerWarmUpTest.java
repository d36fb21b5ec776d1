package io.distsync.benchmarks.runner;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class CompilerWarmUpTest {

    private final AtomicLong compilerMillis = new AtomicLong();
    private final StringBuilder turns = new StringBuilder();
    private final CompilerWarmUp warmUp = new CompilerWarmUp(compilerMillis::get);

    @Test
    void eachContenderRunsUntilTwoSuccessiveTurnsAreQuiet() {
        warmUp.run(List.of(contender("a", 50), contender("b", 400, 0, 51, 50)), Duration.ofSeconds(1));

        assertThat(turns.toString()).isEqualTo("ababbbb");
    }

    @Test
    void busyCompilerDoesNotKeepTheRunFromEnding() {
        warmUp.run(List.of(contender("a", 900)), Duration.ofSeconds(1));

        assertThat(turns.toString()).hasSize(CompilerWarmUp.MAX_TURNS);
    }

    /** The last time of the compiler repeats. */
    private Runnable contender(String name, long... millis) {
        AtomicInteger turn = new AtomicInteger();
        return () -> {
            turns.append(name);
            compilerMillis.addAndGet(millis[Math.min(turn.getAndIncrement(), millis.length - 1)]);
        };
    }
}
