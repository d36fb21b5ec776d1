package io.distsync.benchmarks.page;

import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.ChildProcess;
import io.distsync.benchmarks.runner.Contender;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.benchmarks.runner.Heap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The resource use of an idle node. The node delivers one update to a listener before the measurement begins.
 *
 * @param cpuMillis the processor time per second
 * @param threads the threads, or -1 for a server that is no JVM
 * @param heapMegabytes the heap after a garbage collection, or -1 for a server that is no JVM
 */
record IdleCost(String mode, String contender, double cpuMillis, double threads, double heapMegabytes) {

    static final String HEADER = """
            | Mode | Node | Processor time | Threads | Heap |
            |---|---|---|---|---|""";

    /** Longer than any pool keeps an idle thread. */
    private static final Duration SETTLING = Duration.ofSeconds(65);

    private static final Duration WINDOW = Duration.ofSeconds(30);

    /** Measures all contenders at the same time, each in a JVM of its own. */
    static List<IdleCost> measure() {
        try (Fixture fixture = new Fixture()) {
            List<Probe> probes = new ArrayList<>();
            for (Row row : Row.IDLE) {
                for (Contender contender : row.select().contenders()) {
                    ChildProcess child = fixture.own(
                            new ChildProcess(List.of("-Xmx512m"), IdleCost.class, row.comparison(), contender.name()));
                    child.call("threads"); // waits for the start
                    fixture.onClose(() -> child.call("close"));
                    probes.add(new Probe(row.mode(), contender.name(), child));
                }
            }
            Checks.pause(SETTLING);
            List<Double> before = probes.stream().map(Probe::cpuMillis).toList();
            Checks.pause(WINDOW);
            List<Double> after = probes.stream().map(Probe::cpuMillis).toList();
            return IntStream.range(0, probes.size())
                    .mapToObj(i -> probes.get(i).cost((after.get(i) - before.get(i)) / WINDOW.toSeconds()))
                    .toList();
        }
    }

    private record Probe(String mode, String contender, ChildProcess child) {

        boolean isEtcd() {
            return contender.equals("etcd");
        }

        double cpuMillis() {
            return ask(isEtcd() ? "servers" : "cpu");
        }

        IdleCost cost(double cpuMillis) {
            return isEtcd()
                    ? new IdleCost(mode, contender, cpuMillis, -1, -1)
                    : new IdleCost(mode, contender, cpuMillis, ask("threads"), ask("heap") / (1 << 20));
        }

        /** Returns the share of one node. The workload has two nodes, and a Raft cluster has three members. */
        private double ask(String command) {
            return Double.parseDouble(child.call(command)) / (mode.equals("Raft") ? 3 : 2);
        }
    }

    /** Runs in the child JVM. The arguments are the names of the comparison and the contender. */
    public static void main(String[] arguments) {
        ChildProcess.serve(() -> {
            Contender contender = Row.named(arguments[0]).select().contenders().stream()
                    .filter(each -> each.name().equals(arguments[1]))
                    .findFirst()
                    .orElseThrow();
            long threads = threadCount();
            long heap = Heap.used();
            Fixture fixture = new Fixture();
            contender.setUp().apply(fixture).run(Duration.ZERO);
            return command -> switch (command) {
                case "threads" -> threadCount() - threads;
                case "heap" -> Heap.used() - heap;
                case "cpu" -> cpuMillis(ProcessHandle.current());
                case "servers" ->
                    ProcessHandle.current()
                            .children()
                            .mapToLong(IdleCost::cpuMillis)
                            .sum();
                default -> {
                    fixture.close();
                    yield "closed";
                }
            };
        });
    }

    /** The JVM has a reaper thread for each server that it has started. */
    private static long threadCount() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !thread.getName().startsWith("process reaper"))
                .count();
    }

    private static long cpuMillis(ProcessHandle process) {
        return process.info().totalCpuDuration().orElseThrow().toMillis();
    }

    String markdown() {
        return "| %s | %s | %s ms/s | %s | %s |"
                .formatted(
                        mode,
                        contender,
                        MeasuredRow.round(cpuMillis),
                        threads < 0 ? "" : Math.round(threads),
                        heapMegabytes < 0 ? "" : MeasuredRow.round(heapMegabytes) + " MB");
    }
}
