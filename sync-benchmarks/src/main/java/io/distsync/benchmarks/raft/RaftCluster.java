package io.distsync.benchmarks.raft;

import io.distsync.SyncService;
import io.distsync.backend.raft.RaftStatus;
import io.distsync.backend.raft.RaftSyncBackend;
import io.distsync.benchmarks.event.Journal;
import io.distsync.benchmarks.event.ServiceJournal;
import io.distsync.benchmarks.lock.ServiceLock;
import io.distsync.benchmarks.lock.SharedLock;
import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.benchmarks.state.ServiceStore;
import io.distsync.benchmarks.state.Store;
import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.net.Protocol;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Three members with the default settings. They run in this JVM, but have their own directories and connections. */
public final class RaftCluster {

    private final Fixture fixture;
    private final List<RaftSyncBackend> members;
    private int nodes;

    /** Starts the members. */
    public RaftCluster(Fixture fixture) {
        this.fixture = fixture;
        Path directory = fixture.directory();
        Map<String, Integer> ports =
                Stream.of("a", "b", "c").collect(Collectors.toMap(name -> name, name -> Ports.free()));
        Map<String, String> addresses = new HashMap<>();
        ports.forEach((name, port) -> addresses.put(name, "127.0.0.1:" + fixture.route(port, Protocol.OTHER)));
        members = addresses.keySet().stream()
                .map(name -> fixture.own(RaftSyncBackend.builder(directory.resolve(name))
                        .name(name)
                        .members(addresses)
                        .bindAddress("127.0.0.1:" + ports.get(name))
                        .build()))
                .toList();
    }

    Store store() {
        return new ServiceStore(this::service);
    }

    SharedLock lock() {
        return ServiceLock.on(fixture, nextMember());
    }

    Journal journal() {
        return ServiceJournal.open(fixture, service());
    }

    /** Returns a service on the next member. */
    public SyncService service() {
        return fixture.service(nextMember());
    }

    /** The first node is on the leader, the next two are on the followers, and so on. */
    private RaftSyncBackend nextMember() {
        Checks.eventually(
                "the cluster has a leader",
                () -> members.stream().allMatch(member -> member.status().ready())
                        && members.stream().anyMatch(RaftCluster::isLeader));
        return members.stream()
                .sorted(Comparator.comparing(member -> !isLeader(member)))
                .toList()
                .get(nodes++ % members.size());
    }

    private static boolean isLeader(RaftSyncBackend member) {
        return member.status().role() == RaftStatus.Role.LEADER;
    }
}
