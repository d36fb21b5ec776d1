package io.distsync.backend.raft;

import static io.distsync.backend.raft.TestCluster.put;
import static io.distsync.backend.raft.TestCluster.retrying;
import static io.distsync.backend.raft.TestCluster.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.History;
import io.distsync.error.RejectedException;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.version.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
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
    @DisplayName("A11: a node that joined after the backup cannot join the restored cluster with its directory")
    void directoryOfTheLostHistoryIsRejected() throws IOException {
        try (TestCluster cluster = new TestCluster("a").startAll()) {
            put(cluster.member("a"), "key", "saved");
            cluster.stopAll();
            copy(cluster.directory("a"), cluster.directory("backup"));
            put(cluster.grow("b").member("b"), "lost", "1");
            cluster.stopAll();
            cluster.erase("a");
            copy(cluster.directory("backup"), cluster.directory("a"));
            RaftSyncBackend a = cluster.start("a");
            IntStream.range(0, 20).forEach(i -> put(a, "key", "restored"));

            cluster.start("b");
            assertThatThrownBy(() -> retrying(() -> a.addMember("b", cluster.address("b"))))
                    .isInstanceOf(RejectedException.class)
                    .hasMessageContaining("start it with an empty directory");

            cluster.stop("b");
            cluster.erase("b");
            cluster.start("b");
            retrying(() -> a.addMember("b", cluster.address("b")));
            assertThat(value(cluster.member("b"), "lost")).isNull();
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
