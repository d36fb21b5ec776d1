package io.distsync.benchmarks.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import org.junit.jupiter.api.Test;

@ServerTest
@FullBuildTest
class ConfigBenchmarkTest {

    @Test
    void oneShortRoundProducesAllFigures() throws Exception {
        assertThat(ConfigBenchmark.run(1, 2, 1)).containsKeys("configuration / topic", "delay if Redis is silent, ms");
    }
}
