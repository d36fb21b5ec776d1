package io.distsync.soak;

import io.distsync.backend.raft.RaftSyncBackend;
import io.distsync.benchmarks.runner.ChildProcess;
import io.distsync.testsupport.ChildJvm;
import java.nio.file.Path;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/**
 * The settings of one voter. The other members reach it through a proxy.
 *
 * @param port the port behind the proxy
 * @param members the addresses of all proxies
 */
record RaftVoter(String name, String directory, int port, Map<String, String> members) {

    /** A small threshold, so that each half of a run sees many snapshots. */
    private static final long SNAPSHOT_BYTES = 2 << 20;

    /** Starts the voter in this JVM. */
    RaftSyncBackend start() {
        return RaftSyncBackend.builder(Path.of(directory))
                .name(name)
                .members(members)
                .bindAddress("127.0.0.1:" + port)
                .snapshotThresholdBytes(SNAPSHOT_BYTES)
                .sweep(Store.SWEEP)
                .build();
    }

    /** Starts the voter in a process of its own. It answers each command with whether it has caught up. */
    ChildProcess launch() {
        return new ChildProcess(
                ChildJvm.shortLived(256), RaftVoter.class, JsonMapper.shared().writeValueAsString(this));
    }

    /** Runs in the child JVM. The argument is the voter as JSON. */
    public static void main(String[] arguments) {
        ChildProcess.serve(() -> {
            RaftSyncBackend backend =
                    JsonMapper.shared().readValue(arguments[0], RaftVoter.class).start();
            return command -> backend.status().ready();
        });
    }
}
