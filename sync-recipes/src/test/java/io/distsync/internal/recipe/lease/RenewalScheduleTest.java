package io.distsync.internal.recipe.lease;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The large start time makes the monotonic clock overflow during the lease. */
class RenewalScheduleTest {

    private final RenewalSchedule schedule = new RenewalSchedule(30_000);

    @ParameterizedTest
    @ValueSource(longs = {0, Long.MAX_VALUE - 20_000})
    void renewsAfterAThirdAndExpiresOnePerCentEarly(long start) {
        assertThat(schedule.renewAt(start) - start).isEqualTo(10_000);
        assertThat(schedule.expiresAt(start) - start).isEqualTo(29_700);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, Long.MAX_VALUE - 20_000})
    void retriesEverySixthUntilTheLeaseExpires(long start) {
        assertThat(schedule.retryAt(start, start + 10_000) - start).isEqualTo(15_000);
        assertThat(schedule.retryAt(start, start + 25_000)).isEqualTo(schedule.expiresAt(start));
    }
}
