package io.distsync.benchmarks.raft;

import io.distsync.SyncService;
import io.distsync.backend.raft.RaftStatus;
import io.distsync.backend.raft.RaftSyncBackend;
import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.ChildProcess;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.benchmarks.state.AppState;
import io.distsync.testsupport.net.Ports;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** A distsync member with the default settings. */
record RaftMember(RaftSyncBackend backend, SyncService service) implements Member {

    static JvmCluster startCluster(Fixture fixture) {
        Path directory = fixture.directory();
        Map<String, String> addresses =
                Stream.of("a", "b", "c").collect(Collectors.toMap(name -> name, name -> "127.0.0.1:" + Ports.free()));
        String json = JsonMapper.shared().writeValueAsString(addresses);
        return new JvmCluster(addresses.keySet().stream()
                .map(name -> fixture.own(new ChildProcess(
                        JvmCluster.OPTIONS,
                        RaftMember.class,
                        name,
                        directory.resolve(name).toString(),
                        json)))
                .toList());
    }

    /** Runs in the child JVM. The arguments are the name, the directory, and the addresses of all members as JSON. */
    public static void main(String[] arguments) {
        JvmCluster.serve(() -> {
            Map<String, String> addresses =
                    JsonMapper.shared().readerForMapOf(String.class).readValue(arguments[2]);
            RaftSyncBackend backend = RaftSyncBackend.builder(Path.of(arguments[1]))
                    .name(arguments[0])
                    .members(addresses)
                    .build();
            return new RaftMember(
                    backend,
                    SyncService.builder(backend).timeout(Checks.TIMEOUT).build());
        });
    }

    @Override
    public boolean leads() {
        RaftStatus status = backend.status();
        return status.ready() && status.role() == RaftStatus.Role.LEADER;
    }

    @Override
    public void increment() {
        service.optimisticUpdate(AppState.class, AppState::incremented);
    }

    @Override
    public long counter() {
        return service.fetchLatest(AppState.class).orElseThrow().value().counter();
    }
}
