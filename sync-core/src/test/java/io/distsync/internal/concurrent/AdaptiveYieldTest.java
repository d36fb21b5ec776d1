package io.distsync.internal.concurrent;

import static io.distsync.internal.concurrent.AdaptiveYield.MAX_ALLOWED_MISSES;
import static io.distsync.internal.concurrent.AdaptiveYield.MAX_WINDOW_NANOS;
import static io.distsync.internal.concurrent.AdaptiveYield.MIN_OVERLAP;
import static io.distsync.internal.concurrent.AdaptiveYield.MIN_YIELDS;
import static io.distsync.internal.concurrent.AdaptiveYield.MISSES_PER_STALL;
import static io.distsync.internal.concurrent.AdaptiveYield.MISSES_PER_WINDOW;
import static io.distsync.internal.concurrent.AdaptiveYield.SHARED_NANOS;
import static io.distsync.internal.concurrent.AdaptiveYield.WINDOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdaptiveYieldTest {

    private static final Duration MICROSECOND = Duration.ofNanos(1_000);
    private static final Duration STALL = Duration.ofMillis(3);

    private final VirtualTime time = new VirtualTime();
    private final AdaptiveYield yielding = new AdaptiveYield(time);

    @Test
    void yieldingStartsAfterOneWindowOfFrequentWaits() {
        assertThat(waitsUntilActive()).isEqualTo(WINDOW);
    }

    @Test
    void rareCallersNeverYield() {
        for (int i = 0; i < 4 * WINDOW; i++) {
            time.advance(Duration.ofMillis(1));
            assertThat(isActive(yielding)).isFalse();
        }
    }

    @Test
    void yieldingEndsWhenCallersBecomeRare() {
        waitsUntilActive();

        time.advance(Duration.ofNanos(MAX_WINDOW_NANOS + 1));

        // The wait that found it active has already started the slow window. One frequent window follows.
        assertThat(waitsUntilActive()).isEqualTo(2 * WINDOW - 1);
    }

    @Test
    void fewCallersNeverYield() {
        assertThat(yieldsWith(1)).isFalse();
        assertThat(yieldsWith(MIN_OVERLAP)).isFalse();
    }

    @Test
    void yieldingFollowsTheNumberOfCallers() {
        assertThat(yieldsWith(MIN_OVERLAP + 2)).isTrue();
        assertThat(yieldsWith(1)).isFalse();
    }

    @Test
    void callersThatWaitLongDoNotMakeABusyCallerYield() {
        int[] longWaits = IntStream.range(0, 50).map(i -> yielding.arrive()).toArray();
        assertThat(yieldsWith(1)).isFalse();

        IntStream.of(longWaits).forEach(yielding::leave);

        for (int i = 0; i < 2 * WINDOW; i++) {
            int arrival = yielding.arrive();
            assertThat(isActive(yielding)).isFalse();
            yielding.leave(arrival);
        }
    }

    @Test
    void onlyYieldingCallerUsesAllOfTheSharedTime() {
        waitsUntilActive();

        assertThat(yieldsInVain(MICROSECOND)).isEqualTo(SHARED_NANOS / MICROSECOND.toNanos());
    }

    @Test
    void concurrentCallersDivideTheSharedTime() {
        waitsUntilActive();
        AtomicInteger yields = new AtomicInteger();

        yielding.until(() -> {
            yields.set(yieldsInVain(MICROSECOND));
            return true;
        });

        assertThat((long) yields.get()).isEqualTo(SHARED_NANOS / MICROSECOND.toNanos() / 2);
    }

    @Test
    void callerThatSharesItsProcessorYieldsTheMinimum() {
        waitsUntilActive();

        assertThat(yieldsInVain(MICROSECOND.multipliedBy(30))).isEqualTo(MIN_YIELDS);
    }

    @Test
    void distantStoreCausesAPause() {
        waitsUntilActive();
        for (int i = 0; i < MISSES_PER_WINDOW; i++) {
            yieldsInVain(MICROSECOND.multipliedBy(10));
        }
        assertThat(isActive(yielding)).isTrue();

        yieldsInVain(MICROSECOND.multipliedBy(10));

        assertThat(isActive(yielding)).isFalse();
    }

    @Test
    void stallsCauseAPauseOnlyIfTheyAreFrequent() {
        waitsUntilActive();
        for (int i = 0; i < MISSES_PER_WINDOW / MISSES_PER_STALL; i++) {
            assertThat(yieldsInVain(STALL)).isOne();
        }
        assertThat(isActive(yielding)).isTrue();

        yieldsInVain(STALL);

        assertThat(isActive(yielding)).isFalse();
    }

    @Test
    void stallOfManyCallersCountsOnce() {
        waitsUntilActive();

        stallTogether(50);

        assertThat(isActive(yielding)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"0, 5", "1, 9", "3, 17", "15, 65", "40, 65"})
    void successfulWindowsAllowALongerBurstOfStalls(int windows, int expectedStalls) {
        waitsUntilActive();
        succeed(windows);

        assertThat(stallsUntilPause()).isEqualTo(expectedStalls);
    }

    @Test
    void pauseEndsTheAllowanceOfEarlierWindows() {
        waitsUntilActive();
        succeed(20);
        stallsUntilPause();
        waitsUntilActive();

        assertThat(stallsUntilPause()).isEqualTo(5);
    }

    @ParameterizedTest
    @CsvSource({"1, 260", "50, 750", "5000, 1000"})
    void gatheringLastsLongerForMoreCallersUpToItsLimit(int callers, long expectedMicros) {
        waitsUntilActive();
        long start = time.nanos();

        yielding.gather(() -> {
            time.advance(MICROSECOND);
            return callers;
        });

        assertThat(Duration.ofNanos(time.nanos() - start)).isEqualTo(MICROSECOND.multipliedBy(expectedMicros + 1));
    }

    @Test
    void eachFailedTrialDoublesThePauseUpToItsLimit() {
        waitsUntilActive();
        List<Integer> pauses = new ArrayList<>();
        for (int trial = 0; trial < 10; trial++) {
            pauses.add(pauseAfterFailedTrial());
        }

        assertThat(pauses).containsExactly(0, 1, 2, 4, 8, 16, 32, 64, 128, 128);
    }

    @Test
    void eachSuccessfulWindowHalvesTheNextPause() {
        waitsUntilActive();
        for (int trial = 0; trial < 5; trial++) {
            pauseAfterFailedTrial();
        }

        succeed(2);

        assertThat(pauseAfterFailedTrial()).isEqualTo(4);
    }

    @Test
    void disabledInstanceNeverYields() {
        for (int i = 0; i < 2 * WINDOW; i++) {
            assertThat(isActive(AdaptiveYield.NEVER)).isFalse();
        }
    }

    /** Keeps the given number of callers waiting for three windows. Returns whether the last one yielded. */
    private boolean yieldsWith(int callers) {
        Queue<Integer> waiting = new ArrayDeque<>();
        boolean active = false;
        for (int i = 0; i < 3 * WINDOW; i++) {
            waiting.add(yielding.arrive());
            active = isActive(yielding);
            if (waiting.size() == callers) {
                yielding.leave(waiting.remove());
            }
        }
        return active;
    }

    private void succeed(int windows) {
        for (int i = 0; i < windows * WINDOW; i++) {
            assertThat(isActive(yielding)).isTrue();
        }
    }

    private int stallsUntilPause() {
        int stalls = 0;
        while (yieldsInVain(STALL) > 0) {
            stalls++;
        }
        return stalls;
    }

    /** Returns the number of whole windows without yielding. */
    private int pauseAfterFailedTrial() {
        yielding.gather(() -> {
            time.advance(Duration.ofNanos(100_000));
            return MAX_ALLOWED_MISSES + 1;
        });
        return waitsUntilActive() / WINDOW;
    }

    /** Nests the waits, so that all of them are in progress during one stall. */
    private void stallTogether(int callers) {
        yielding.until(() -> {
            if (callers > 1) {
                stallTogether(callers - 1);
            } else {
                time.advance(STALL);
            }
            return false;
        });
    }

    private int yieldsInVain(Duration timePerYield) {
        AtomicInteger probes = new AtomicInteger();
        yielding.until(() -> {
            time.advance(timePerYield);
            probes.incrementAndGet();
            return false;
        });
        return probes.get();
    }

    private int waitsUntilActive() {
        int waits = 0;
        while (!isActive(yielding)) {
            assertThat(++waits).isLessThan(1_000 * WINDOW);
        }
        return waits;
    }

    /** Performs one wait. Only an active instance evaluates the condition. */
    private static boolean isActive(AdaptiveYield instance) {
        AtomicInteger probes = new AtomicInteger();
        instance.until(() -> probes.incrementAndGet() > 0);
        return probes.get() > 0;
    }
}
