package io.distsync.benchmarks.raft;

import io.distsync.benchmarks.Spread;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/**
 * Fills one Raft group in steps, and prints the cost of the state after each step as a Markdown table. The argument
 * {@code --quick} selects a smoke run.
 */
public final class RaftCapacity {

    private final RaftCluster cluster;
    private final Consumer<String> output;
    private int entries;

    private RaftCapacity(RaftCluster cluster, Consumer<String> output) {
        this.cluster = cluster;
        this.output = output;
    }

    public static void main(String[] arguments) throws IOException {
        Path directory = Files.createTempDirectory("raft-capacity-");
        try {
            run(
                    directory,
                    List.of("-Xmx2g"),
                    List.of(arguments).contains("--quick") ? 200 : 100_000,
                    System.out::println);
        } finally {
            FileSystemUtils.deleteRecursively(directory);
        }
    }

    /** Runs all steps. Their sizes are multiples of the unit. */
    static void run(Path directory, List<String> options, int unit, Consumer<String> output) throws IOException {
        try (RaftCluster cluster = new RaftCluster(directory, options)) {
            output.accept(
                    "| Added | Time to write, s | Elections | Update, median ms | Heap, MB | Disk, MB | Restart, s |");
            output.accept("|---|---|---|---|---|---|---|");
            RaftCapacity capacity = new RaftCapacity(cluster, output);
            capacity.addEntries(unit, 100);
            capacity.step(unit + " topics", "topics " + unit);
            capacity.addEntries(9 * unit, 100);
            capacity.addEntries(unit / 100, 250_000);
        }
    }

    private void addEntries(int count, int bytes) throws IOException {
        int from = entries;
        entries += count;
        step(count + " entries of " + bytes + " B", "entries " + from + " " + entries + " " + bytes);
    }

    private void step(String description, String command) throws IOException {
        MemberProcess leader = cluster.leader();
        double term = leader.measure("term");
        long start = System.nanoTime();
        leader.call(command);
        double writeSeconds = Load.millisSince(start) / 1_000;
        double elections = leader.measure("term") - term;
        double update = MemberProcess.update(List.of(leader), 1, 500).medianMillis();
        MemberProcess follower = cluster.follower();
        follower.call("counter"); // Waits until the follower has applied the step.
        double heap = follower.measure("heap");
        follower.close();
        double disk = cluster.diskMegabytes(follower);
        double restartSeconds = cluster.restart(follower, entries) / 1_000;
        output.accept(Stream.of(writeSeconds, elections, update, heap, disk, restartSeconds)
                .map(Spread::format)
                .collect(Collectors.joining(" | ", "| " + description + " | ", " |")));
    }
}
