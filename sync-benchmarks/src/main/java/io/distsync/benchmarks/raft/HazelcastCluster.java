package io.distsync.benchmarks.raft;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.EntryProcessor;
import com.hazelcast.map.IMap;
import io.distsync.benchmarks.AppState;
import io.distsync.benchmarks.Checks;
import io.distsync.benchmarks.Hazelcast;
import io.distsync.testsupport.net.Ports;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Three Hazelcast members with a map that has the default synchronous backup. The map uses neither a disk nor
 * consensus. Updates run on the member that owns the key.
 */
final class HazelcastCluster implements AutoCloseable {

    private static final String KEY = "app_state";

    /** Hazelcast recommends these options for its best performance. */
    private static final List<String> MODULE_OPTIONS = List.of(
            "--add-modules=java.se",
            "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
            "--add-opens=java.base/java.lang=ALL-UNNAMED",
            "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
            "--add-opens=java.management/sun.management=ALL-UNNAMED",
            "--add-opens=jdk.management/com.sun.management.internal=ALL-UNNAMED");

    private final List<MemberProcess> members;

    HazelcastCluster(List<String> common) {
        List<String> options =
                Stream.concat(common.stream(), MODULE_OPTIONS.stream()).toList();
        List<String> ports =
                Stream.generate(() -> Integer.toString(Ports.free())).limit(3).toList();
        members = ports.stream()
                .map(port -> new MemberProcess(options, HazelcastCluster.class, port, String.join(",", ports)))
                .toList();
    }

    Load update(int threads, long millis) {
        Checks.eventually(
                "Hazelcast has three members", () -> members.get(0).call("size").equals("3"));
        return MemberProcess.update(
                members.stream()
                        .filter(member -> Boolean.parseBoolean(member.call("owns")))
                        .toList(),
                threads,
                millis);
    }

    @Override
    public void close() {
        members.forEach(MemberProcess::close);
    }

    /** Runs one member. Arguments: its port, and the comma-separated ports of all members. */
    public static void main(String[] arguments) {
        List<String> addresses = Stream.of(arguments[1].split(",", -1))
                .map(port -> "127.0.0.1:" + port)
                .toList();
        HazelcastInstance member = com.hazelcast.core.Hazelcast.newHazelcastInstance(
                Hazelcast.config(Integer.parseInt(arguments[0]), addresses));
        IMap<String, AppState> map = member.getMap("states");
        MemberProcess.serve((command, numbers) -> switch (command) {
            case "size" -> member.getCluster().getMembers().size();
            case "owns" -> {
                map.putIfAbsent(KEY, new AppState()); // The first write assigns the partitions.
                yield map.localKeySet().contains(KEY);
            }
            case "counter" -> Objects.requireNonNull(map.get(KEY)).counter();
            case "update" -> Load.run(numbers[0], numbers[1], () -> map.executeOnKey(KEY, new Increment()));
            default -> throw new IllegalArgumentException("Unknown command: " + command);
        });
    }

    private record Increment() implements EntryProcessor<String, AppState, Boolean> {

        @Override
        public Boolean process(Map.Entry<String, AppState> entry) {
            entry.setValue(entry.getValue().incremented());
            return true;
        }
    }
}
