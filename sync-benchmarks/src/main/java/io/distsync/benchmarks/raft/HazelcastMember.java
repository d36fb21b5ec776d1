package io.distsync.benchmarks.raft;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import io.distsync.benchmarks.runner.ChildProcess;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.benchmarks.state.AppState;
import io.distsync.benchmarks.state.HazelcastStore;
import io.distsync.testsupport.net.Ports;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** A Hazelcast member. Its map has the default synchronous backup, and uses neither a disk nor consensus. */
record HazelcastMember(HazelcastInstance instance, IMap<String, AppState> map) implements Member {

    private static final String KEY = "app_state";

    /** Hazelcast recommends these options for its best performance. */
    private static final List<String> MODULE_OPTIONS = List.of(
            "--add-modules=java.se",
            "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
            "--add-opens=java.base/java.lang=ALL-UNNAMED",
            "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
            "--add-opens=java.management/sun.management=ALL-UNNAMED",
            "--add-opens=jdk.management/com.sun.management.internal=ALL-UNNAMED");

    static JvmCluster startCluster(Fixture fixture) {
        List<String> options = Stream.concat(JvmCluster.OPTIONS.stream(), MODULE_OPTIONS.stream())
                .toList();
        List<String> ports =
                Stream.generate(() -> Integer.toString(Ports.free())).limit(3).toList();
        List<ChildProcess> members = new ArrayList<>();
        for (String port : ports) {
            ChildProcess member =
                    fixture.own(new ChildProcess(options, HazelcastMember.class, port, String.join(",", ports)));
            member.call(
                    "leads"); // Waits for the start, because members that start together can form separate clusters.
            members.add(member);
        }
        return new JvmCluster(members);
    }

    /** Runs in the child JVM. The arguments are the port, and the comma-separated ports of all members. */
    public static void main(String[] arguments) {
        JvmCluster.serve(() -> {
            List<Integer> ports =
                    Stream.of(arguments[1].split(",", -1)).map(Integer::valueOf).toList();
            HazelcastInstance instance = HazelcastStore.startMember(Integer.parseInt(arguments[0]), ports);
            return new HazelcastMember(instance, instance.getMap("states"));
        });
    }

    @Override
    public boolean leads() {
        if (instance.getCluster().getMembers().size() < 3) {
            return false;
        }
        map.putIfAbsent(KEY, new AppState()); // The first write assigns the partitions.
        return map.localKeySet().contains(KEY);
    }

    @Override
    public void increment() {
        HazelcastStore.increment(map, KEY);
    }

    @Override
    public long counter() {
        return Objects.requireNonNull(map.get(KEY)).counter();
    }
}
