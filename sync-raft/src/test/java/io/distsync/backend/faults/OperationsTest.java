package io.distsync.backend.faults;

import static io.distsync.backend.faults.RedisDeployment.Topology.CLUSTER;
import static io.distsync.backend.faults.RedisDeployment.Topology.NO_PERSISTENCE;
import static io.distsync.backend.faults.RedisDeployment.Topology.SENTINEL;
import static io.distsync.backend.faults.RedisDeployment.Topology.SERVER;

import io.distsync.backend.faults.RedisDeployment.Topology;
import io.distsync.testsupport.tier.FullBuildTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs each {@link Procedure} of the manual on real processes under a {@link Load}. No call may fail, no acknowledged
 * write may be lost or applied twice, reads must be linearizable, listeners must receive every change, a lock must have
 * one holder, and its tokens must grow. A row that restores a backup declares its loss with {@link
 * LoadHistory#permitLoss}.
 *
 * <p>A new procedure needs a row in {@link #TABLE}. {@code -Dsync.test.operations=<regex>} selects rows by name.
 */
@FullBuildTest
class OperationsTest {

    private static final Logger log = LoggerFactory.getLogger(OperationsTest.class);

    static final List<Row<?>> TABLE = List.of(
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
            redis(SERVER, RedisProcedures::changePrefix, "Changing the prefix"),
            redis(CLUSTER, RedisProcedures::changePrefix, "Changing the prefix"),
            redis(SERVER, RedisProcedures::rotateCredentials, "Rotating credentials", "Rolling update"),
            redis(SERVER, RedisProcedures::removeStuckLock, "Removing a stuck lock"),
            redis(SERVER, RedisProcedures::deleteTopic, "Deleting a topic"),
            rollingUpdateFrom(new Release("0.1.0")),
            rollingUpdateFrom(Release.previous()),
            redis(
                    SERVER,
                    (redis, manual) -> RedisProcedures.upgradeWithJacksonSettings(redis),
                    "Upgrading with Jackson settings"),
            raft("upgrade", RaftProcedures::upgrade, "Restarting or upgrading the members"),
            raft("restart", RaftProcedures::restart, "Restarting or upgrading the members"),
            raft("three voters", RaftProcedures::backUpAndRestore, "Backing up the cluster", "Restoring the cluster"),
            raft("three voters", RaftProcedures::rotateCertificates, "Rotating certificates"),
            raft("to three", RaftProcedures::grow, "Growing from one node", "Adding a voter"),
            raft("the fourth", RaftProcedures::addVoter, "Adding a voter"),
            raft("a listener", RaftProcedures::addAndRemoveListener, "Adding a listener", "Removing a member"),
            raft("leader and follower", RaftProcedures::shrink, "Shrinking to one node", "Removing a member"),
            raft("the leader", RaftProcedures::replaceDisk, "Replacing a disk"),
            raft("one node", RaftProcedures::repairLog, "Repairing a damaged log"),
            raft("three voters", RaftProcedures::raiseQuota, "Raising the quota"),
            raft("the leader", RaftProcedures::changeAddress, "Changing an address"));

    /** The steps of a row, including the start of its nodes. */
    interface Steps<D extends Deployment> {
        void perform(D deployment, ManualCommands manual) throws IOException;
    }

    /** The steps of a row whose procedures have no {@code redis-cli} commands. */
    interface RaftSteps {
        void perform(RaftDeployment cluster) throws IOException;
    }

    /**
     * One run of the suite.
     *
     * @param procedures the titles of the procedures that the steps perform, in that order
     * @param variant distinguishes the rows of one procedure
     */
    record Row<D extends Deployment>(
            List<String> procedures, String variant, Function<Path, D> deployment, Steps<D> steps) {

        void run(Path directory) throws IOException {
            ManualCommands manual = new ManualCommands(
                    procedures.stream().map(Procedure::titled).toList());
            try (D application = deployment.apply(directory)) {
                perform(application, manual);
                log.info("{}: {}", this, application.history().summary());
            }
        }

        private void perform(D application, ManualCommands manual) throws IOException {
            try {
                steps.perform(application, manual);
                manual.assertAllTaken();
                application.verify();
            } catch (ConditionTimeoutException e) {
                log.error("{} is stuck: {}", this, e.getMessage());
                throw new AssertionError(application.describe(), e);
            }
        }

        @Override
        public String toString() {
            return String.join(", ", procedures) + " (" + variant + ")";
        }
    }

    private static Row<RedisDeployment> redis(Topology topology, Steps<RedisDeployment> steps, String... procedures) {
        return new Row<>(
                List.of(procedures),
                "Redis, " + topology,
                directory -> new RedisDeployment(directory, topology),
                steps);
    }

    private static Row<RedisDeployment> rollingUpdateFrom(Release release) {
        return new Row<>(
                List.of("Rolling update"),
                "Redis, from " + release,
                directory -> new RedisDeployment(directory, SERVER),
                (redis, manual) -> RedisProcedures.rollingUpdate(redis, release));
    }

    private static Row<RaftDeployment> raft(String variant, RaftSteps steps, String... procedures) {
        return new Row<>(
                List.of(procedures),
                "Raft, " + variant,
                RaftDeployment::new,
                (cluster, manual) -> steps.perform(cluster));
    }

    static Stream<Row<?>> selectedRows() {
        Pattern selection = Pattern.compile(System.getProperty("sync.test.operations", ""));
        return TABLE.stream().filter(row -> selection.matcher(row.toString()).find());
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("selectedRows")
    void procedureKeepsAllGuarantees(Row<?> row, @TempDir Path directory) throws IOException {
        row.run(directory);
    }
}
