package io.distsync.boot.internal.cache;

import io.distsync.boot.autoconfigure.raft.SyncRaftAutoConfiguration;
import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.tier.FullBuildTest;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.io.TempDir;

@FullBuildTest
class RaftSpringCacheTest extends SpringCacheConformance {

    @TempDir
    static Path directory;

    @Override
    void start() {
        List<String> names = List.of("a", "b", "c");
        String members =
                names.stream().map(name -> name + "=127.0.0.1:" + Ports.free()).collect(Collectors.joining(","));
        for (String name : names) {
            addNodes(
                    1,
                    node -> node.register(SyncRaftAutoConfiguration.class),
                    "sync.mode=raft",
                    "sync.shutdown-grace=1s",
                    "sync.raft.election-timeout=5s",
                    "sync.raft.members=" + members,
                    "sync.raft.name=" + name,
                    "sync.raft.directory=" + directory.resolve(name));
        }
    }

    @Override
    boolean sharesValues() {
        return false;
    }
}
