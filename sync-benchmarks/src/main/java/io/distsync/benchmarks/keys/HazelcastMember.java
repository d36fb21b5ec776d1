package io.distsync.benchmarks.keys;

import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.client.config.RoutingMode;
import com.hazelcast.config.Config;
import com.hazelcast.config.NetworkConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.EntryProcessor;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.IdentifiedDataSerializable;
import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.ChildProcess;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.net.Protocol;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A Hazelcast member in a JVM of its own. It listens only on loopback, looks for no other member, and sends no usage data. */
record HazelcastMember(ChildProcess process, String cluster, int port) {

    private static final String LOOPBACK = "127.0.0.1";
    private static final String LOGGING = "hazelcast.logging.type";

    /** Hazelcast asks for this access to reach its full speed. */
    private static final List<String> JVM = List.of(
            "-Xms512m",
            "-Xmx512m",
            "--add-modules=java.se",
            "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
            "--add-opens=java.base/java.lang=ALL-UNNAMED",
            "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
            "--add-opens=java.management/sun.management=ALL-UNNAMED",
            "--add-opens=jdk.management/com.sun.management.internal=ALL-UNNAMED");

    private static @Nullable HazelcastMember running;

    /** The first call starts the member. It ends with this JVM, so later comparisons find it warm. */
    static synchronized HazelcastMember get() {
        if (running == null) {
            String cluster = UUID.randomUUID().toString();
            int port = Ports.free();
            ChildProcess process = new ChildProcess(JVM, HazelcastMember.class, cluster, String.valueOf(port));
            process.call("ready");
            running = new HazelcastMember(process, cluster, port);
        }
        return running;
    }

    /** Runs in the child JVM. The arguments are the name of the cluster and the port. */
    public static void main(String[] arguments) {
        Config config = new Config()
                .setClusterName(arguments[0])
                .setProperty(LOGGING, "slf4j")
                .setProperty("hazelcast.phone.home.enabled", "false")
                .setProperty("hazelcast.socket.bind.any", "false");
        config.getSerializationConfig()
                .addDataSerializableFactory(IncrementProcessor.ID, type -> new IncrementProcessor());
        NetworkConfig network = config.getNetworkConfig()
                .setPort(Integer.parseInt(arguments[1]))
                .setPortAutoIncrement(false);
        network.getInterfaces().setEnabled(true).addInterface(LOOPBACK);
        network.getJoin().getMulticastConfig().setEnabled(false);
        network.getJoin().getAutoDetectionConfig().setEnabled(false);
        ChildProcess.serve(() -> {
            Hazelcast.newHazelcastInstance(config);
            return command -> command;
        });
    }

    /** Returns a new client, which the fixture closes. */
    HazelcastInstance connect(Fixture fixture) {
        ClientConfig config = new ClientConfig().setClusterName(cluster).setProperty(LOGGING, "slf4j");
        config.getNetworkConfig().addAddress(LOOPBACK + ":" + fixture.route(port, Protocol.UNCOUNTED));
        config.getNetworkConfig().getAutoDetectionConfig().setEnabled(false);
        // Otherwise, the client could connect to the member's own address, which has no delay.
        config.getNetworkConfig().getClusterRoutingConfig().setRoutingMode(RoutingMode.SINGLE_MEMBER);
        config.getConnectionStrategyConfig()
                .getConnectionRetryConfig()
                .setClusterConnectTimeoutMillis(Checks.TIMEOUT.toMillis());
        HazelcastInstance client = HazelcastClient.newHazelcastClient(config);
        fixture.onClose(client::shutdown);
        return client;
    }

    /** The update that runs on the member. It avoids Java serialization, which is slow. */
    static final class IncrementProcessor
            implements EntryProcessor<String, String, Boolean>, IdentifiedDataSerializable {

        private static final int ID = 1;

        @Override
        public Boolean process(Map.Entry<String, String> entry) {
            entry.setValue(SharedMap.next(entry.getValue()));
            return true;
        }

        @Override
        public int getFactoryId() {
            return ID;
        }

        @Override
        public int getClassId() {
            return ID;
        }

        @Override
        public void writeData(ObjectDataOutput out) {}

        @Override
        public void readData(ObjectDataInput in) {}
    }
}
