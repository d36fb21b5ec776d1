package io.distsync.backend.raft;

import static io.distsync.backend.raft.TestCluster.put;
import static io.distsync.backend.raft.TestCluster.retrying;
import static io.distsync.backend.raft.TestCluster.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.History;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.version.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@FullBuildTest
class RaftRestoreTest {

    @ParameterizedTest
    @ValueSource(strings = {"a", "a,b,c"})
    @DisplayName("A11: versions after the restore of a backup exceed all versions that the restore has lost")
    void versionsGrowAfterARestore(String names) throws IOException {
        try (TestCluster cluster = new TestCluster(names.split(",", -1)).startAll()) {
            Version saved = put(cluster.member("a"), "key", "saved");
            cluster.stopAll();
            for (String name : cluster.voters.keySet()) {
                copy(cluster.directory(name), cluster.directory(name + "-backup"));
            }
            Version lost = saved;
            for (int restore = 0; restore < 2; restore++) {
                cluster.startAll();
                assertThat(value(cluster.member("a"), "key")).isEqualTo("saved");
                Version first = put(cluster.member("a"), "key", "1");
                assertThat(first).isGreaterThan(lost);
                assertThat(retrying(() -> cluster.member("a").history(TestCluster.TOPIC, saved, 10)))
                        .as("the history continues, so listeners need no reset")
                        .isInstanceOf(History.Changes.class);

                lost = put(cluster.member("a"), "key", "2");
                cluster.stopAll();
                for (String name : cluster.voters.keySet()) {
                    cluster.erase(name);
                    copy(cluster.directory(name + "-backup"), cluster.directory(name));
                }
            }
        }
    }

    @Test
    void changeOfTheLeaderOpensNoEpoch() {
        try (TestCluster cluster = new TestCluster("a", "b", "c").startAll()) {
            Version before = put(cluster.member("a"), "key", "1");
            cluster.stop(cluster.leader());

            assertThat(put(cluster.members().get(0), "key", "2").epoch()).isEqualTo(before.epoch());
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
