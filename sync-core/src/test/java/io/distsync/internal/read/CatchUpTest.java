package io.distsync.internal.read;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CatchUpTest {

    @ParameterizedTest(name = "{0} changes for each 100 calls")
    @CsvSource({"0, 0", "50, 3", "80, 10", "100, 1000", "300, 3000"})
    void endsNearTheHeadOrWhenTheListenerDoesNotGain(int arrivalsPer100Calls, long largestLag) {
        CatchUp catchUp = new CatchUp();
        long calls = 0;
        long lag = 1_000;
        while (!catchUp.isOverAt(lag) && calls < 10_000) {
            calls++;
            lag = 1_000 - calls + calls * arrivalsPer100Calls / 100;
        }

        assertThat(calls).isBetween(1_000L, 5_000L);
        assertThat(lag).isLessThanOrEqualTo(largestLag);
    }
}
