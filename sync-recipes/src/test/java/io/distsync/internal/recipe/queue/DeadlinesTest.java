package io.distsync.internal.recipe.queue;

import static java.time.Duration.ofNanos;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DeadlinesTest {

    /** The monotonic clock may overflow while a request waits. */
    private static final long START = Long.MAX_VALUE - 10;

    @Test
    void storeHasTheLongerOfWaitAndTimeoutToReply() {
        assertThat(Deadlines.of(ofNanos(0), ofNanos(50), START).replyNanosLeft(START))
                .isEqualTo(50);
        assertThat(Deadlines.of(ofNanos(80), ofNanos(50), START).replyNanosLeft(START))
                .isEqualTo(80);
    }

    @Test
    void timerFiresForEachPollThenForEachDeadline() {
        Deadlines deadlines = Deadlines.of(ofNanos(30), ofNanos(100), START);
        assertThat(deadlines.nextTimer(at(0), ofNanos(20))).hasNanos(20);
        assertThat(deadlines.nextTimer(at(20), ofNanos(20))).hasNanos(10);
        assertThat(deadlines.nextTimer(at(30), ofNanos(20))).hasNanos(70);
        assertThat(deadlines.nextTimer(at(101), ofNanos(20))).isZero();
    }

    private static long at(long elapsedNanos) {
        return START + elapsedNanos;
    }
}
