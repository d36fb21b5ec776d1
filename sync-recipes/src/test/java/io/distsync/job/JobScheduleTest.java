package io.distsync.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.distsync.testsupport.random.RandomTrials;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class JobScheduleTest {

    @Test
    void fixedRateReturnsNextTimeOnItsGrid() {
        RandomTrials.run(500, random -> {
            long period = random.of(1L, 7L, 1_000L, Duration.ofDays(36_500).toMillis());
            long anchor = random.between(0, 4_000_000_000_000L);
            long time = anchor + random.between(-3 * period, 3 * period);

            long next = JobSchedule.fixedRate(Duration.ofMillis(period)).after(time, anchor);

            assertThat(next).isBetween(time + 1, time + period);
            assertThat((next - anchor) % period).isZero();
        });
    }

    @Test
    void calendarRoundsUpToMilliseconds() {
        assertThat(JobSchedule.of("soon", time -> time.plusNanos(1)).after(5, 0))
                .isEqualTo(6);
    }

    @Test
    void calendarEndsWithNullOrWithLastInstant() {
        assertThat(JobSchedule.of("ended", time -> null).after(5, 0)).isEqualTo(JobSchedule.NEVER);
        assertThat(JobSchedule.of("ended", time -> Instant.MAX).after(5, 0)).isEqualTo(JobSchedule.NEVER);
    }

    @Test
    void calendarMustAdvance() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> JobSchedule.of("stuck", time -> time).after(0, 0))
                .withMessageContainingAll("'stuck'", "after 1970-01-01T00:00:00Z");
    }

    /** The store keeps the description, and another text would count as a changed schedule. */
    @Test
    void descriptionIsStableAndTellsPeriodsApart() {
        assertThat(JobSchedule.fixedRate(Duration.ofMinutes(5)).withInitialDelay(Duration.ofHours(1)))
                .hasToString("fixed rate 5 min, first after 1 h");
        assertThat(JobSchedule.fixedDelay(Duration.ofMillis(250))).hasToString("fixed delay 250 ms");
        RandomTrials.run(500, random -> {
            Duration period = Duration.ofMillis(random.between(1, random.of(5_000L, 4_000_000L, 4_000_000_000L)));
            assertThat(JobSchedule.fixedRate(period).description())
                    .isNotEqualTo(JobSchedule.fixedRate(period.plusMillis(1)).description());
        });
    }

    @Test
    void invalidValuesAreRefusedWithTheirLimits() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> JobSchedule.fixedRate(Duration.ofNanos(999_999)))
                .withMessageContaining("fixed rate must be from 1 ms");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> JobSchedule.fixedDelay(Duration.ofSeconds(Long.MAX_VALUE)))
                .withMessageContaining("fixed delay must be from 1 ms");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> JobSchedule.of("any", time -> null).withInitialDelay(Duration.ofMillis(-1)))
                .withMessageContaining("initial delay");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> JobSchedule.of("x".repeat(1_001), time -> null))
                .withMessageContainingAll("1000", "1001");
    }
}
