package io.distsync.benchmarks.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distsync.testsupport.tier.FullBuildTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the Raft benchmarks at a small size. They verify the stored results themselves. */
@FullBuildTest
class RaftSmokeTest {

    @TempDir
    Path directory;

    @Test
    void comparisonMeasuresEverySystem() throws IOException {
        assumeTrue(EtcdCluster.isInstalled(), "etcd is not on the PATH");

        assertThat(new RaftComparison(RaftComparison.Plan.QUICK, directory).run())
                .containsKeys("3 threads, ratio to etcd: distsync on the leader", "3 threads, updates/s: Hazelcast")
                .allSatisfy((name, values) ->
                        assertThat(values).as(name).allMatch(value -> value > 0 || name.startsWith("Busy")));
    }

    @Test
    void capacityReportsEveryStep() throws IOException {
        List<String> table = new ArrayList<>();

        RaftCapacity.run(directory, RaftComparison.Plan.QUICK.options(), 200, table::add);

        assertThat(table).hasSize(6).last().asString().startsWith("| 2 entries of 250000 B |");
    }
}
