package io.distsync.internal.log;

import static io.distsync.internal.log.LogLimiter.MAX_SUBJECTS;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LogLimiterTest {

    private static final Duration INTERVAL = Duration.ofNanos(10);

    private final LogLimiter limiter = new LogLimiter();

    @Test
    void eachKindIsLoggedOnce() {
        assertThat(admitted(i -> limiter.isFirst("kind"))).isOne();

        assertThat(limiter.isFirst("other")).isTrue();
    }

    @Test
    void eachSubjectIsLoggedOnce() {
        assertThat(admitted(i -> limiter.isFirst("kind", i % 7))).isEqualTo(7);
    }

    @Test
    void dynamicSubjectsAreBoundedAndSuppressNoOtherKind() {
        assertThat(admitted(i -> limiter.isFirst("kind", i))).isEqualTo(MAX_SUBJECTS);
        assertThat(limiter.isFirst("other", 0)).isTrue();
    }

    @Test
    void lineIsDueAgainAfterItsIntervalEvenIfTheClockOverflows() {
        long start = Long.MAX_VALUE - 5;

        assertThat(IntStream.range(0, 25).filter(i -> limiter.isDue("kind", start + i, INTERVAL)))
                .containsExactly(0, 10, 20);
    }

    @Test
    void subjectsMakeRoomAfterTheirInterval() {
        assertThat(admitted(i -> limiter.isDue("kind", i, 0, INTERVAL))).isEqualTo(MAX_SUBJECTS);

        assertThat(limiter.isDue("kind", "new", 9, INTERVAL)).isFalse();
        assertThat(limiter.isDue("kind", "new", 10, INTERVAL)).isTrue();
    }

    private static long admitted(IntPredicate line) {
        return IntStream.range(0, 10_000).parallel().filter(line).count();
    }
}
