package io.distsync.internal.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.internal.write.SheddingRule.Moment;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SheddingRuleTest {

    private static final long TIMEOUT = 6_000;

    @ParameterizedTest
    @CsvSource(textBlock = """
            # moment,   round trip, margin, margin in an overload
            READ,           0,    0,  600
            READ,         400,  600, 1600
            READ,        1000, 1000, 3000
            BATCH,         10,   15,  600
            BATCH,        400,  600, 1600
            BATCH,       9000, 1000, 3000
            FULL_COMMIT,   10,   15,   20
            FULL_COMMIT, 1000, 1500, 2000
            FULL_COMMIT, 9000, 3000, 3000
            LAST_COMMIT,   10,   15,   20
            LAST_COMMIT, 1000, 1000, 2000
            LAST_COMMIT, 9000, 1000, 3000
            """)
    void marginFollowsTheRoundTripUpToAPartOfTheTimeout(Moment moment, long roundTrip, long margin, long inOverload) {
        assertThat(SheddingRule.margin(moment, roundTrip, TIMEOUT)).isEqualTo(margin);
        assertThat(SheddingRule.marginInOverload(moment, roundTrip, TIMEOUT)).isEqualTo(inOverload);
    }
}
