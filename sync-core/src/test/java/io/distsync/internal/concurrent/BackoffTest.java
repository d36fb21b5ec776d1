package io.distsync.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackoffTest {

    @ParameterizedTest
    @CsvSource({"0, 10", "1, 20", "6, 640", "7, 1000", "39, 1000", "40, 1000", "64, 1000", "2147483647, 1000"})
    void delayVariesInTheUpperHalfOfADoublingCeiling(int retry, long ceilingMillis) {
        Backoff backoff = new Backoff(Duration.ofMillis(10), Duration.ofSeconds(1));
        Duration ceiling = Duration.ofMillis(ceilingMillis);

        List<Duration> delays = Stream.generate(() -> backoff.delay(retry))
                .limit(100)
                .distinct()
                .toList();

        assertThat(delays)
                .hasSizeGreaterThan(1)
                .allSatisfy(delay -> assertThat(delay).isBetween(ceiling.dividedBy(2), ceiling));
    }

    @ParameterizedTest
    @CsvSource({"PT0S", "PT-1S", "PT2S"})
    void invalidInitialCeilingIsRejected(Duration initial) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Backoff(initial, Duration.ofSeconds(1)))
                .withMessageEndingWith("but is " + initial);
    }
}
