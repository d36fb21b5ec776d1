package io.distsync.soak;

import io.distsync.backend.SyncBackend;
import io.distsync.backend.raft.RaftSyncBackend;
import io.distsync.benchmarks.runner.ChildProcess;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.net.Ports;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.springframework.util.FileSystemUtils;

/**
 * A Raft cluster in which every node is a voter. Two further voters have no load. They run in processes of their own, so
 * that the test can kill them.
 */
final class RaftStore implements Store {

    private static final int PROCESSES = 2;

    /** The time in which a new leader has contacted all followers. */
    private static final Duration FIRST_HEARTBEATS = Duration.ofSeconds(2);

    private final Fixture fixture = new Fixture();
    private final List<FaultProxy> proxies = new ArrayList<>();
    private final List<RaftVoter> voters = new ArrayList<>();
    private final Map<RaftVoter, ChildProcess> processes = new LinkedHashMap<>();
    private final Map<Integer, RaftSyncBackend> backends = new ConcurrentHashMap<>();

    RaftStore(int nodes) {
        Path directory = fixture.directory();
        Map<String, String> members = new HashMap<>();
        for (int slot = 0; slot < nodes + PROCESSES; slot++) {
            String name = "voter-" + slot;
            int port = Ports.free();
            FaultProxy proxy = fixture.own(FaultProxy.to(port));
            proxies.add(proxy);
            members.put(name, "127.0.0.1:" + proxy.port());
            voters.add(new RaftVoter(name, directory.resolve(name).toString(), port, members));
        }
        fixture.onClose(() -> processes.values().forEach(ChildProcess::close));
        voters.subList(nodes, voters.size()).forEach(voter -> processes.put(voter, voter.launch()));
    }

    @Override
    public String description() {
        return voters.size() + " voters";
    }

    @Override
    public List<FaultProxy> proxies() {
        return proxies;
    }

    @Override
    public SyncBackend connect(int slot) {
        RaftSyncBackend backend = voters.get(slot).start();
        backends.put(slot, backend);
        return backend;
    }

    @Override
    public void addTo(Disruptions disruptions) {
        List<RaftVoter> killable = List.copyOf(processes.keySet());
        Supplier<RaftVoter> any = () -> killable.get(disruptions.random().nextInt(PROCESSES));
        disruptions.fault("no member reaches another", () -> {
            proxies.forEach(FaultProxy::hold);
            disruptions.pauseAbout(6_000);
            proxies.forEach(FaultProxy::release);
        });
        disruptions.fault("the leader is killed", () -> {
            RaftVoter voter = any.get();
            moveLeader(disruptions, voter);
            restart(disruptions, voter, () -> disruptions.pauseAbout(3_000));
        });
        disruptions.procedure("replacement of a disk", () -> {
            RaftVoter voter = any.get();
            restart(disruptions, voter, () -> FileSystemUtils.deleteRecursively(new File(voter.directory())));
        });
        disruptions.procedure("move of the leader", () -> moveLeader(disruptions, voters.get(0)));
        disruptions.procedure(
                "snapshot",
                () -> disruptions.await(
                        "a member takes a snapshot",
                        () -> succeeds(first().takeSnapshot(voters.get(0).name(), term()))));
    }

    /**
     * Lets each voter lead once. A voter opens two further connections to each peer when it first leads, and keeps them.
     * Five idle voters thus have between 28 and 60 connections, depending on who has led since the last cut.
     */
    @Override
    public void prepareIdleSample(Disruptions disruptions) {
        for (RaftVoter voter : voters) {
            moveLeader(disruptions, voter);
            RunContext.pause(FIRST_HEARTBEATS);
        }
    }

    private void moveLeader(Disruptions disruptions, RaftVoter voter) {
        disruptions.await(
                voter.name() + " becomes the leader", () -> succeeds(first().transferLeadership(voter.name(), term())));
    }

    private void restart(Disruptions disruptions, RaftVoter voter, Runnable whileDown) {
        Objects.requireNonNull(processes.remove(voter)).close();
        whileDown.run();
        ChildProcess process = voter.launch();
        processes.put(voter, process);
        disruptions.await(voter.name() + " catches up", () -> Boolean.parseBoolean(process.call("ready")));
    }

    /** A member refuses an action if the term has changed, or if the target lags. */
    private static boolean succeeds(CompletionStage<Void> action) {
        return action.handle((done, failure) -> failure == null)
                .toCompletableFuture()
                .join();
    }

    /** Returns the member that is never replaced. */
    private RaftSyncBackend first() {
        return Objects.requireNonNull(backends.get(0));
    }

    private long term() {
        return first().status().term();
    }

    /** Memory and disk are those of one member. */
    @Override
    public Map<Resource, Long> measure() {
        return Map.of(
                Resource.CONNECTIONS,
                proxies.stream().mapToLong(FaultProxy::connections).sum(),
                Resource.STORE_MEMORY,
                first().statistics().stateBytes(),
                Resource.DISK,
                DiskUse.bytes(Path.of(voters.get(0).directory()), file -> true));
    }

    /** The store has ended with the nodes. */
    @Override
    public List<String> leaks() {
        return List.of();
    }

    @Override
    public void close() {
        fixture.close();
    }
}
