package io.distsync.benchmarks.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.util.List;
import org.junit.jupiter.api.Test;

@ServerTest
@FullBuildTest
class ShardBenchmarkSmokeTest {

    @Test
    void smallGroupYieldsAllFigures() {
        assertThat(new ShardBenchmark(2, 10).run(1)).hasSize(12).containsEntry("observer, requests", List.of(0.0));
    }
}
