package io.distsync.internal.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.Together;
import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class LoopingCallersTest {

    private static final long ROUND_TRIP_NANOS = 1_000_000;

    private final VirtualTime time = new VirtualTime();
    private final LoopingCallers loops = new LoopingCallers(time);

    @Test
    void fifthWriteWithoutAPauseIsInALoop() {
        assertThat(Stream.generate(() -> write(loops)).limit(6))
                .containsExactly(false, false, false, false, true, true);

        time.advance(Duration.ofNanos(ROUND_TRIP_NANOS / 4));
        assertThat(write(loops)).isFalse();
    }

    @Test
    void threadThatAlternatesBetweenTopicsIsInNoLoop() {
        LoopingCallers other = new LoopingCallers(time);

        assertThat(Stream.generate(() -> write(loops) || write(other)).limit(10))
                .containsOnly(false);
    }

    @ParameterizedTest
    @CsvSource({"1000, 0, 500", "1000, 12, 125", "100000, 0, 1000"})
    void waitEndsAfterHalfARoundTripOrAMillisecond(long roundTripMicros, int queued, long waitMicros) {
        loops.expect(4, queued, roundTripMicros * 1_000);

        time.advance(Duration.ofNanos(waitMicros * 1_000 - 1));
        assertThat(loops.missing()).isEqualTo(4);
        time.advance(Duration.ofNanos(1));
        assertThat(loops.missing()).isZero();
        assertThat(loops.await()).isTrue();
    }

    @Test
    void exactlyOneThreadContinuesAsTheCombiner() {
        for (int round = 0; round < 100; round++) {
            AtomicInteger combiners = new AtomicInteger();
            loops.expect(2, 0, ROUND_TRIP_NANOS);

            Together.run(3, thread -> combiners.addAndGet((thread == 0 ? loops.await() : loops.onQueued()) ? 1 : 0));

            assertThat(combiners).hasValue(1);
        }
    }

    private static boolean write(LoopingCallers topic) {
        boolean isInLoop = topic.onCall();
        topic.expect(0, 0, ROUND_TRIP_NANOS);
        topic.onReturn();
        return isInLoop;
    }
}
