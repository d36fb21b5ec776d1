package io.distsync.backend.faults;

import static java.util.stream.Collectors.toMap;

import io.distsync.backend.SyncBackend;
import io.distsync.backend.faults.JobNodeProcess.Application;
import io.distsync.backend.raft.RaftSyncBackend;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the {@link JobFaultScenario} in Raft mode. The nodes are the members, so a restart of the store kills a majority. */
@ServerTest
@FullBuildTest
class RaftJobFaultsTest implements JobFaultScenario.Subject {

    private final Map<String, String> members =
            JobCluster.NODES.stream().collect(toMap(node -> node, node -> RaftDeployment.newAddress()));

    @TempDir
    private Path directory;

    /** Takes the name of the member, its directory, and the addresses of all members as JSON. */
    static final class Member extends Application {

        @Override
        SyncBackend open(List<String> arguments) {
            return RaftSyncBackend.builder(Path.of(arguments.get(1)))
                    .name(arguments.get(0))
                    .members(JobNodeProcess.JSON.readerForMapOf(String.class).readValue(arguments.get(2)))
                    .snapshotThresholdBytes(RaftNodeStore.SNAPSHOT_THRESHOLD_BYTES)
                    .sweep(Servers.SWEEP)
                    .build();
        }
    }

    @Test
    void eachDueTimeIsFinishedOnceDespiteFaults() {
        JobFaultScenario.run(this);
    }

    @Override
    public Class<? extends Application> application() {
        return Member.class;
    }

    /** A spare warms up as the only member of a cluster of its own. */
    @Override
    public List<String> arguments(String node) {
        Map<String, String> voters = members.containsKey(node) ? members : Map.of(node, RaftDeployment.newAddress());
        return List.of(node, directory.resolve(node).toString(), JobNodeProcess.JSON.writeValueAsString(voters));
    }

    @Override
    public void restartStore(JobFaultScenario scenario, String survivor) {
        scenario.killAndStart(JobCluster.except(survivor));
    }
}
