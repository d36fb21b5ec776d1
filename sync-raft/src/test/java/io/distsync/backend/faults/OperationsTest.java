package io.distsync.backend.faults;

import static io.distsync.backend.faults.RedisDeployment.Topology.CLUSTER;
import static io.distsync.backend.faults.RedisDeployment.Topology.NO_PERSISTENCE;
import static io.distsync.backend.faults.RedisDeployment.Topology.SENTINEL;
import static io.distsync.backend.faults.RedisDeployment.Topology.SERVER;

import io.distsync.backend.faults.OperationsRow.Steps;
import io.distsync.backend.faults.RedisDeployment.Topology;
import io.distsync.testsupport.tier.FullBuildTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The operations suite of Redis mode and Raft mode. A new {@link Procedure} needs a row in {@link #TABLE}. */
@FullBuildTest
class OperationsTest {

    static final List<OperationsRow<?>> TABLE = List.of(
            redis(SERVER, RedisProcedures::restart, "Restarting Redis"),
            redis(NO_PERSISTENCE, RedisProcedures::restart, "Restarting Redis"),
            redis(SENTINEL, RedisProcedures::failOverSentinel, "Planned Sentinel failover"),
            redis(CLUSTER, RedisProcedures::failOverCluster, "Planned Cluster failover"),
            redis(CLUSTER, (redis, manual) -> RedisProcedures.reshard(redis), "Resharding a Redis Cluster"),
            redis(SENTINEL, RedisBackups::snapshot, "Backing up a snapshot", "Restoring a Redis backup"),
            redis(CLUSTER, RedisBackups::snapshot, "Backing up a snapshot", "Restoring a Redis backup"),
            redis(
                    SERVER,
                    RedisBackups::appendOnlyFiles,
                    "Backing up the append-only files",
                    "Restoring a Redis backup"),
            redis(SERVER, (redis, manual) -> FileBackups.underNewPrefix(redis), BackupProcedures.BACKUP),
            redis(CLUSTER, (redis, manual) -> FileBackups.underNewPrefix(redis), BackupProcedures.BACKUP),
            raft("new directories", FileBackups::intoNewDirectories, BackupProcedures.BACKUP),
            raft("from Redis", FileBackups::fromRedisToRaft, "Changing the mode"),
            redis(SERVER, RedisProcedures::changePrefix, "Changing the prefix"),
            redis(CLUSTER, RedisProcedures::changePrefix, "Changing the prefix"),
            redis(SERVER, RedisProcedures::rotateCredentials, "Rotating credentials", "Rolling update"),
            redis(SERVER, (redis, manual) -> RedisProcedures.removeStuckLock(redis), "Removing a stuck lock"),
            redis(SERVER, RedisProcedures::deleteTopic, "Deleting a damaged topic"),
            redis(SERVER, (redis, manual) -> RedisProcedures.rollingUpdate(redis), "Rolling update"),
            redis(
                    SERVER,
                    (redis, manual) -> RedisProcedures.upgradeWithJacksonSettings(redis),
                    "Upgrading with Jackson settings"),
            raft("upgrade", RaftProcedures::upgrade, "Restarting or upgrading the members"),
            raft("restart", RaftProcedures::restart, "Restarting or upgrading the members"),
            raft("three voters", RaftProcedures::recoverFromLostMajority, "Recovering from a lost majority"),
            raft("three voters", RaftProcedures::rotateCertificates, "Rotating certificates"),
            raft("to three", RaftProcedures::grow, "Growing from one node", "Adding a voter"),
            raft("the fourth", RaftProcedures::addVoter, "Adding a voter"),
            raft("a listener", RaftProcedures::addAndRemoveListener, "Adding a listener", "Removing a member"),
            raft("leader and follower", RaftProcedures::shrink, "Shrinking to one node", "Removing a member"),
            raft("the leader", RaftProcedures::replaceDisk, "Replacing a disk"),
            raft("one node", RaftProcedures::repairLog, "Repairing a damaged log"),
            raft("three voters", RaftProcedures::raiseQuota, "Raising the quota"),
            raft("the leader", RaftProcedures::changeAddress, "Changing an address"));

    /** The steps of a row whose procedures have no {@code redis-cli} commands. */
    interface RaftSteps {
        void perform(RaftDeployment cluster) throws IOException;
    }

    private static OperationsRow<RedisDeployment> redis(
            Topology topology, Steps<RedisDeployment> steps, String... procedures) {
        return new OperationsRow<>(
                List.of(procedures),
                "Redis, " + topology,
                directory -> new RedisDeployment(directory, topology),
                steps);
    }

    private static OperationsRow<RaftDeployment> raft(String variant, RaftSteps steps, String... procedures) {
        return new OperationsRow<>(
                List.of(procedures),
                "Raft, " + variant,
                RaftDeployment::new,
                (cluster, manual) -> steps.perform(cluster));
    }

    static Stream<OperationsRow<?>> selectedRows() {
        return OperationsRow.selected(TABLE);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("selectedRows")
    void procedureKeepsAllGuarantees(OperationsRow<?> row, @TempDir Path directory) throws IOException {
        row.run(directory);
    }
}
