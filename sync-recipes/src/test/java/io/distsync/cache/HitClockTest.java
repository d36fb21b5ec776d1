package io.distsync.cache;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HitClockTest {

    private final HitClock clock = new HitClock();

    @ParameterizedTest
    @ValueSource(longs = {10_000_000, (1 << 24) - 1, 1 << 24, (1 << 24) + 1, 600_000_000_000L})
    void anApprovalEndsWithItsTime(long untilNanos) {
        clock.revokeAll();
        clock.tick(1_500_000);
        long approval = clock.approval(clock.reading(), untilNanos);

        clock.tick(untilNanos - 2_000_000);
        assertThat(clock.reading()).isLessThan(approval);
        clock.tick(untilNanos);
        assertThat(clock.reading()).isGreaterThanOrEqualTo(approval);
    }

    @Test
    void aRevocationEndsEarlierApprovalsAndThoseInProgress() {
        long checkedAt = clock.reading();
        long earlier = clock.approval(checkedAt, Long.MAX_VALUE);

        clock.revokeAll();

        assertThat(earlier).isLessThanOrEqualTo(clock.reading());
        assertThat(clock.approval(checkedAt, Long.MAX_VALUE)).isLessThanOrEqualTo(clock.reading());
        assertThat(clock.approval(clock.reading(), Long.MAX_VALUE)).isGreaterThan(clock.reading());
    }
}
