package io.distsync.benchmarks.state;

import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.config.NetworkConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.EntryProcessor;
import com.hazelcast.map.IMap;
import com.hazelcast.map.listener.EntryUpdatedListener;
import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.testsupport.net.Ports;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongConsumer;

/**
 * Two Hazelcast members in this process, connected over loopback. One member owns a state, and the other keeps the
 * default synchronous backup. The first node uses the owner, and later nodes use the other member.
 */
final class HazelcastStore implements Store {

    private final List<HazelcastInstance> members;
    private int nodes;

    HazelcastStore(Fixture fixture) {
        List<Integer> ports = List.of(Ports.free(), Ports.free());
        members = ports.stream()
                .map(port -> {
                    HazelcastInstance member = startMember(port, ports);
                    fixture.onClose(member.getLifecycleService()::terminate); // Skips the migration of partitions.
                    return member;
                })
                .toList();
        Checks.eventually(
                "Hazelcast has two members",
                () -> members.stream()
                        .allMatch(member -> member.getCluster().getMembers().size() == 2));
    }

    /** Starts a member that uses only loopback and finds the other members by their ports. */
    private static HazelcastInstance startMember(int port, List<Integer> ports) {
        Config config = new Config();
        config.setClusterName(ports.toString());
        config.setProperty("hazelcast.logging.type", "slf4j");
        config.setProperty("hazelcast.phone.home.enabled", "false");
        config.setProperty("hazelcast.socket.bind.any", "false");
        config.setProperty("hazelcast.wait.seconds.before.join", "0");
        NetworkConfig network = config.getNetworkConfig().setPort(port).setPortAutoIncrement(false);
        network.getInterfaces().setEnabled(true).addInterface("127.0.0.1");
        JoinConfig join = network.getJoin();
        join.getAutoDetectionConfig().setEnabled(false);
        join.getMulticastConfig().setEnabled(false);
        join.getTcpIpConfig()
                .setEnabled(true)
                .setMembers(ports.stream().map(each -> "127.0.0.1:" + each).toList());
        return Hazelcast.newHazelcastInstance(config);
    }

    @Override
    public Node connect() {
        boolean first = nodes++ == 0;
        return topic -> {
            members.get(0)
                    .getMap("states")
                    .putIfAbsent(topic, new AppState()); // The first write assigns the partitions.
            int owner = members.get(0).getMap("states").localKeySet().contains(topic) ? 0 : 1;
            return new State(members.get(first ? owner : 1 - owner).getMap("states"), topic);
        };
    }

    private record State(IMap<String, AppState> map, String key) implements SharedState {

        @Override
        public void increment() {
            map.executeOnKey(key, new Increment());
        }

        @Override
        public long fetch() {
            return Objects.requireNonNull(map.get(key)).counter();
        }

        @Override
        public void listen(List<LongConsumer> listeners) {
            EntryUpdatedListener<String, AppState> updated = event -> SharedState.deliver(event.getValue(), listeners);
            map.addEntryListener(updated, key, true);
        }
    }

    private record Increment() implements EntryProcessor<String, AppState, Boolean> {

        @Override
        public Boolean process(Map.Entry<String, AppState> entry) {
            entry.setValue(entry.getValue().incremented());
            return true;
        }
    }
}
