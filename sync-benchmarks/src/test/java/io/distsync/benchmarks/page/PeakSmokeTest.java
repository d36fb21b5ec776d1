package io.distsync.benchmarks.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs a load below the capacity. The peak compares the stored updates with the acknowledged ones. */
@ServerTest
@FullBuildTest
class PeakSmokeTest {

    @Test
    void lightLoadSucceeds() {
        Peak.Result result = Peak.measure(Peak.Client.REDIS, 0.5, Duration.ofSeconds(5));

        assertThat(result.share()).isPositive();
        assertThat(result.lostLocks()).isZero();
        assertThat(Charts.byLoad(List.of(List.of(result)))).contains("<polyline", "Redis mode");
    }
}
