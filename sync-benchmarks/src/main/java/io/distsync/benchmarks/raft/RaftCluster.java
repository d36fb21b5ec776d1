package io.distsync.benchmarks.raft;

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
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Three members with the default settings. They run in this JVM, but have their own directories and connections. */
final class RaftCluster {

    private final Fixture fixture;
    private final List<RaftSyncBackend> members;

    RaftCluster(Fixture fixture) {
        this.fixture = fixture;
        Path directory = fixture.directory();
        Map<String, String> addresses =
                Stream.of("a", "b", "c").collect(Collectors.toMap(name -> name, name -> "127.0.0.1:" + Ports.free()));
        members = addresses.keySet().stream()
                .map(name -> fixture.own(RaftSyncBackend.builder(directory.resolve(name))
                        .name(name)
                        .members(addresses)
                        .build()))
                .toList();
    }

    /** The first node is on the leader, and later nodes are on a follower. */
    Store store() {
        AtomicBoolean first = new AtomicBoolean(true);
        return new ServiceStore(() ->
                fixture.service(member(first.getAndSet(false) ? RaftStatus.Role.LEADER : RaftStatus.Role.FOLLOWER)));
    }

    SharedLock lock() {
        return ServiceLock.on(fixture, member(RaftStatus.Role.LEADER));
    }

    Journal journal() {
        return ServiceJournal.open(fixture, fixture.service(member(RaftStatus.Role.LEADER)));
    }

    private RaftSyncBackend member(RaftStatus.Role role) {
        List<RaftSyncBackend> found = new ArrayList<>();
        Checks.eventually(
                "the cluster has a " + role,
                () -> members.stream().allMatch(member -> member.status().ready())
                        && found.addAll(members.stream()
                                .filter(member -> member.status().role() == role)
                                .toList()));
        return found.get(0);
    }
}
