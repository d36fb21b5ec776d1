package io.distsync.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShutdownDeadlineTest {

    private final VirtualTime time = new VirtualTime();
    private CompletableFuture<?> reply = CompletableFuture.completedFuture(null);
    private ShutdownDeadline deadline;

    @BeforeEach
    void begin() {
        deadline = ShutdownDeadline.begin(Duration.ofSeconds(21), () -> reply, time);
    }

    @AfterEach
    void end() {
        deadline.close();
    }

    @Test
    void blockedCallbacksShareOneDeadline() {
        assertThat(secondsOf(1_000, 10, true)).isEqualTo(24);
    }

    @Test
    void blockedWorkLeavesTimeForTheLastWrites() {
        assertThat(secondsOf(3, 10, true)).isEqualTo(21);
        assertThat(secondsOf(10, 5, false)).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void silentStoreIsAwaitedOnceAndDoesNotShortenWork(boolean frozen) {
        reply = frozen ? new CompletableFuture<>() : CompletableFuture.failedFuture(new IllegalStateException());
        assertThat(secondsOf(10, 5, false)).isEqualTo(3);
        assertThat(secondsOf(1, 10, true)).isEqualTo(10);
    }

    @Test
    void storeThatAnswersGetsItsTime() {
        assertThat(secondsOf(2, 5, false)).isEqualTo(10);
    }

    @Test
    void longerTimeoutHoldsOnce() {
        assertThat(secondsOf(3, 60, true)).isEqualTo(60);
    }

    @Test
    void onlyTheOutermostShutdownEndsTheDeadline() {
        ShutdownDeadline.begin(Duration.ZERO, () -> reply, time).close();
        assertThat(secondsOf(3, 10, true)).isEqualTo(21);
        deadline.close();
        assertThat(secondsOf(3, 10, true)).isEqualTo(30);
    }

    private long secondsOf(int waits, int timeoutSeconds, boolean working) {
        long start = time.nanos();
        for (int i = 0; i < waits; i++) {
            ShutdownDeadline.await(TimeUnit.SECONDS.toNanos(timeoutSeconds), () -> working, nanos -> {
                time.advance(Duration.ofNanos(nanos));
                return false;
            });
        }
        return TimeUnit.NANOSECONDS.toSeconds(time.nanos() - start);
    }
}
