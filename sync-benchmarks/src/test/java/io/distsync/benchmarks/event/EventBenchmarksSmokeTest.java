package io.distsync.benchmarks.event;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.io.IOException;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs each measurement with few events. The measurements verify their own counts. */
@ServerTest
@FullBuildTest
@Timeout(180)
class EventBenchmarksSmokeTest {

    @ParameterizedTest
    @CsvSource({
        "append:50:50:script:commands:axon, | 50 | AXON",
        "append:500:49:nodes:local, | 49 | NODES",
        "read:10:8, read of one stream",
        "replay:500:redis:1, bytes per event",
        "follow:500:local:10, lag in events"
    })
    void measurementReportsFigures(String measurement, String expected) throws IOException, InterruptedException {
        StringBuilder report = new StringBuilder();

        EventBenchmarks.run(measurement, report::append);

        assertThat(report).contains(expected);
    }
}
