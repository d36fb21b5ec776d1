package io.distsync.benchmarks.map;

import io.distsync.backend.SyncBackend;
import io.distsync.backend.kafka.KafkaSyncBackend;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.ChildProcess;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.testsupport.kafka.EmbeddedKafka;
import io.distsync.testsupport.net.CountingProxy;
import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.net.Protocol;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;

/** The servers of Kafka mode. The broker advertises its proxy, so the records of the writer pass that proxy too. */
final class KafkaServers extends RedisServers {

    private final Fixture fixture;
    private final CountingProxy proxy;

    KafkaServers(Fixture fixture) {
        super(fixture);
        this.fixture = fixture;
        int advertised = Ports.free();
        ChildProcess broker =
                fixture.own(new ChildProcess(List.of("-Xmx1g"), Broker.class, String.valueOf(advertised)));
        fixture.onClose(() -> broker.call(Broker.CLOSE));
        proxy = fixture.own(CountingProxy.between(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), advertised),
                Integer.parseInt(broker.call("port")),
                Protocol.OTHER));
        proxy.delay(DELAY);
    }

    @Override
    SyncBackend connect(RedisSyncBackend.Builder store) {
        KafkaSyncBackend backend =
                fixture.own(KafkaSyncBackend.builder(store, Map.of("bootstrap.servers", "127.0.0.1:" + proxy.port()))
                        .topics(Entries.TOPICS)
                        .build());
        Checks.require(
                "the Kafka topics are usable", Checks.unchecked(() -> backend.awaitTopics(Checks.TIMEOUT) == null));
        Checks.eventually("the backend is connected", () -> backend.info().unreachableSince() == null);
        return backend;
    }

    @Override
    public long bytesReceived() {
        return super.bytesReceived() + proxy.traffic().bytesReceived();
    }

    /** Redis mode already has the figures of the peers. */
    @Override
    public List<Peer> peers() {
        return List.of();
    }

    /** The broker's process. A {@code KafkaProcess} cannot advertise a proxy, which needs the broker's port before it can start. */
    public static final class Broker {

        private static final String CLOSE = "close";

        private Broker() {}

        /** The argument is the advertised port. Each command returns the real port. */
        public static void main(String[] arguments) {
            ChildProcess.serve(() -> {
                EmbeddedKafka kafka = EmbeddedKafka.launch(
                        "advertised.listeners=PLAINTEXT://127.0.0.1:" + arguments[0], "broker.session.timeout.ms=9000");
                return command -> {
                    if (command.equals(CLOSE)) {
                        kafka.close();
                    }
                    return kafka.port();
                };
            });
        }
    }
}
