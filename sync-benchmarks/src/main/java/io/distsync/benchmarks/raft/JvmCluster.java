package io.distsync.benchmarks.raft;

import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.ChildProcess;
import io.distsync.benchmarks.runner.Load;
import io.distsync.benchmarks.runner.Trial;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;

/** Three child JVMs that each embed a member. The leading member runs the workload itself, as an application would. */
record JvmCluster(List<ChildProcess> members) {

    /** Six JVMs share the machine. Their optimizing compilers would take its processors from the measurement. */
    static final List<String> OPTIONS = List.of("-Xms256m", "-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

    /** Runs in the child: starts the member and answers the commands of {@link #updates}. */
    static void serve(Supplier<Member> start) {
        ChildProcess.serve(() -> {
            Member member = start.get();
            return command -> answer(member, command.split(" ", -1));
        });
    }

    private static Object answer(Member member, String[] words) {
        return switch (words[0]) {
            case "leads" -> member.leads();
            case "counter" -> member.counter();
            case "update" -> {
                Load load = Load.run(
                        Collections.nCopies(Integer.parseInt(words[1]), member::increment), Duration.parse(words[2]));
                yield load.count() + " " + load.nanos();
            }
            default -> throw new IllegalArgumentException("Unknown command: " + words[0]);
        };
    }

    /** Returns a trial in which the threads increment one state. Every member must read the final counter. */
    Trial updates(int threads) {
        return new Trial() {
            private long updates;

            @Override
            public double run(Duration turn) {
                String[] reply = leader().call("update " + threads + " " + turn).split(" ", -1);
                Load load = new Load(Long.parseLong(reply[0]), Long.parseLong(reply[1]));
                updates += load.count();
                return load.perSecond();
            }

            @Override
            public void verify() {
                members.forEach(
                        member -> Checks.requireEqual("counter", Long.parseLong(member.call("counter")), updates));
            }
        };
    }

    private ChildProcess leader() {
        List<ChildProcess> leaders = new ArrayList<>();
        Checks.eventually(
                "the cluster has a leader",
                () -> leaders.addAll(members.stream()
                        .filter(member -> Boolean.parseBoolean(member.call("leads")))
                        .toList()));
        return leaders.get(0);
    }
}
