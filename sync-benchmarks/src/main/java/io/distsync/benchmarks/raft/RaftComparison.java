package io.distsync.benchmarks.raft;

import io.distsync.benchmarks.Checks;
import io.distsync.benchmarks.Spread;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.springframework.util.FileSystemUtils;

/**
 * Measures a hot key in Raft mode, etcd and Hazelcast in alternating rounds. Then measures the failover and the restart
 * of Raft mode. Prints a Markdown table. The argument {@code --quick} selects a smoke run.
 *
 * <p>Six JVMs share the processors. On a small machine, {@code JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1} keeps their
 * optimising compilers from competing with the measurement.
 */
public final class RaftComparison {

    /** The size of a run. */
    record Plan(int rounds, int warmUpMillis, int millis, int threads, int entries, List<String> options) {
        static final Plan FULL =
                new Plan(5, 4_000, 1_000, 50, 100_000, List.of("-Xms256m", "-Xmx256m", "-XX:+AlwaysPreTouch"));
        static final Plan QUICK =
                new Plan(1, 0, 100, 3, 500, List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
    }

    private record Contender(String name, BiFunction<Integer, Integer, Load> updates) {}

    private final Plan plan;
    private final Path directory;
    private final Map<String, List<Double>> results = new LinkedHashMap<>();

    RaftComparison(Plan plan, Path directory) {
        this.plan = plan;
        this.directory = directory;
    }

    public static void main(String[] arguments) throws IOException {
        Checks.require("etcd is on the PATH", EtcdCluster.isInstalled());
        Plan plan = List.of(arguments).contains("--quick") ? Plan.QUICK : Plan.FULL;
        Path directory = Files.createTempDirectory("raft-comparison-");
        try {
            Map<String, List<Double>> results = new RaftComparison(plan, directory).run();
            System.out.println("| Measurement | Result |\n|---|---|");
            results.forEach((name, values) -> System.out.println("| " + name + " | " + Spread.of(values) + " |"));
        } finally {
            FileSystemUtils.deleteRecursively(directory);
        }
    }

    /** Returns the values of each measurement, one for each round. */
    Map<String, List<Double>> run() throws IOException {
        try (RaftCluster raft = new RaftCluster(directory, plan.options())) {
            try (HazelcastCluster hazelcast = new HazelcastCluster(plan.options());
                    EtcdCluster etcd = new EtcdCluster(directory)) {
                compare(raft, etcd, hazelcast);
            }
            measureRecovery(raft);
        }
        return results;
    }

    private void compare(RaftCluster raft, EtcdCluster etcd, HazelcastCluster hazelcast) throws IOException {
        Contender baseline = new Contender("etcd", etcd::update);
        Contender leader = new Contender(
                "distsync on the leader",
                (threads, millis) -> MemberProcess.update(List.of(raft.leader()), threads, millis));
        Contender follower = new Contender(
                "distsync on a follower",
                (threads, millis) -> MemberProcess.update(List.of(raft.follower()), threads, millis));
        Contender spread = new Contender(
                "distsync on all members", (threads, millis) -> MemberProcess.update(raft.members(), threads, millis));
        Contender inMemory = new Contender("Hazelcast", hazelcast::update);
        for (Contender contender : List.of(baseline, inMemory, spread, follower, leader)) {
            Load unused = contender.updates().apply(plan.threads(), plan.warmUpMillis());
        }
        for (int round = 0; round < plan.rounds(); round++) {
            record("Busy processors before a round", busyProcessors());
            long transactions = etcd.transactions();
            Load base = measureThroughput(baseline);
            record(
                    plan.threads() + " threads, transactions per update: etcd",
                    (double) (etcd.transactions() - transactions) / base.count());
            for (Contender contender : List.of(leader, follower, spread, inMemory)) {
                record(
                        plan.threads() + " threads, ratio to etcd: " + contender.name(),
                        measureThroughput(contender).perSecond() / base.perSecond());
            }
            for (Contender contender : List.of(baseline, leader, follower, inMemory)) {
                record(
                        "1 thread, median ms: " + contender.name(),
                        contender.updates().apply(1, plan.millis() / 2).medianMillis());
            }
            record("1 thread, median ms: append and fsync", fsyncMillis());
            record("fetchLatest on a follower, median ms", raft.follower().measure("fetch " + plan.millis() / 4));
            record("Read of a handle, ns", raft.follower().measure("read"));
        }
    }

    /** Measures the load of the idle members. A high value, as during compilation, distorts the comparison. */
    private static double busyProcessors() {
        long start = System.nanoTime();
        long before = cpuMillisOfMembers();
        Checks.eventually("the sampling interval ends", () -> Load.millisSince(start) >= 250);
        return (cpuMillisOfMembers() - before) / Load.millisSince(start);
    }

    private static long cpuMillisOfMembers() {
        return ProcessHandle.current()
                .children()
                .flatMap(child -> child.info().totalCpuDuration().stream())
                .mapToLong(Duration::toMillis)
                .sum();
    }

    private Load measureThroughput(Contender contender) {
        Load load = contender.updates().apply(plan.threads(), plan.millis());
        record(plan.threads() + " threads, updates/s: " + contender.name(), load.perSecond());
        return load;
    }

    private void measureRecovery(RaftCluster raft) {
        raft.leader().call("entries 0 " + plan.entries() + " 100");
        for (int round = 0; round < plan.rounds(); round++) {
            MemberProcess leader = raft.leader();
            MemberProcess survivor = others(raft, leader).get(0);
            long start = System.nanoTime();
            leader.close();
            survivor.call("update 1 0");
            record("From killing the leader to the next update, ms", Load.millisSince(start));
            record("Restart with " + plan.entries() + " entries, ms", raft.restart(leader, plan.entries()));
        }
        MemberProcess last = raft.leader();
        others(raft, last).forEach(MemberProcess::close);
        record("Failure of an update without a majority, ms", last.measure("fail"));
    }

    private static List<MemberProcess> others(RaftCluster raft, MemberProcess member) {
        return raft.members().stream().filter(other -> !other.equals(member)).toList();
    }

    private double fsyncMillis() throws IOException {
        try (FileChannel file =
                FileChannel.open(directory.resolve("fsync"), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            return Load.run(1, plan.millis() / 4, () -> appendAndForce(file)).medianMillis();
        }
    }

    private static void appendAndForce(FileChannel file) {
        try {
            file.write(ByteBuffer.allocate(200));
            file.force(false);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void record(String measurement, double value) {
        results.computeIfAbsent(measurement, absent -> new ArrayList<>()).add(value);
    }
}
