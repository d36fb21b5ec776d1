package io.distsync.benchmarks.raft;

import io.distsync.benchmarks.Checks;
import io.distsync.benchmarks.Peer;
import io.distsync.benchmarks.Spread;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** A child JVM that is a member of a cluster and runs the workload itself, as an application would. */
final class MemberProcess implements AutoCloseable {

    private final Peer peer;

    MemberProcess(List<String> options, Class<?> main, String... arguments) {
        peer = Peer.start(options, main, arguments);
    }

    /** Runs in the child: answers each command until the parent closes the input, then ends the JVM. */
    static void serve(BiFunction<String, int[], Object> commands) {
        // The parent reads the output only during a command. Log lines would fill the pipe and block the member.
        PrintStream replies = System.out;
        System.setOut(System.err);
        try {
            replies.println(Peer.DONE);
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                    .lines()
                    .forEach(line -> {
                        String[] words = line.split(" ", -1);
                        int[] arguments = Stream.of(words)
                                .skip(1)
                                .mapToInt(Integer::parseInt)
                                .toArray();
                        replies.println(Peer.DONE + commands.apply(words[0], arguments));
                    });
        } catch (RuntimeException e) {
            LoggerFactory.getLogger(MemberProcess.class).error("The command failed", e);
        } finally {
            Runtime.getRuntime().halt(0); // The cluster has non-daemon threads.
        }
    }

    /** Increments the counter on threads that are spread over the members, and verifies the stored result. */
    static Load update(List<MemberProcess> members, int threads, long millis) {
        long before = Long.parseLong(members.get(0).call("counter"));
        for (int i = 0; i < members.size(); i++) {
            members.get(i).peer.begin("update " + (threads + i) / members.size() + " " + millis);
        }
        List<Load> loads = members.stream()
                .map(member -> Load.parse(member.peer.awaitDone()))
                .toList();
        long count = loads.stream().mapToLong(Load::count).sum();
        Checks.requireEqual("the counter", Long.parseLong(members.get(0).call("counter")), before + count);
        double seconds = loads.stream()
                .mapToDouble(load -> load.count() / load.perSecond())
                .max()
                .orElseThrow();
        return new Load(
                count,
                count / seconds,
                Spread.of(loads.stream().map(Load::medianMillis).toList()).median());
    }

    String call(String command) {
        peer.begin(command);
        return peer.awaitDone();
    }

    double measure(String command) {
        return Double.parseDouble(call(command));
    }

    /** Kills the process without running its shutdown hooks. */
    @Override
    public void close() {
        peer.handle().destroyForcibly();
        peer.handle().onExit().join();
    }
}
