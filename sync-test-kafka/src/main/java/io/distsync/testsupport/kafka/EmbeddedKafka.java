package io.distsync.testsupport.kafka;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import kafka.server.BrokerServer;
import kafka.server.ControllerServer;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import kafka.server.Server;
import kafka.server.SharedServer;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.metadata.bootstrap.BootstrapMetadata;
import org.apache.kafka.metadata.properties.MetaPropertiesEnsemble;
import org.apache.kafka.raft.QuorumConfig;
import org.apache.kafka.server.ServerSocketFactory;
import org.apache.kafka.server.fault.LoggingFaultHandler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Tuple2;

/** A Kafka broker in this JVM. It starts and stops quickly, but tests cannot kill or pause it. */
public final class EmbeddedKafka implements KafkaBroker {

    /*
     * Threads. Not thread-safe. The broker runs about sixty threads, and two daemon threads for metrics outlive it.
     *
     * This class assembles the same parts as KafkaRaftServer, but it logs a fatal fault instead of halting the test
     * JVM.
     */

    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedKafka.class);

    private final BrokerFolder folder;
    private final Thread atExit;
    private @Nullable Servers servers;

    private EmbeddedKafka(BrokerFolder folder) {
        this.folder = folder;
        atExit = new Thread(folder::delete, "kafka-at-exit");
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    /**
     * Starts a broker.
     *
     * @param properties broker properties that override the defaults, such as {@code "log.retention.ms=1000"}
     * @throws RuntimeException if Kafka rejects the properties
     */
    public static EmbeddedKafka launch(String... properties) {
        EmbeddedKafka kafka = new EmbeddedKafka(BrokerFolder.create(properties));
        try {
            kafka.start();
            return kafka;
        } finally {
            if (kafka.servers == null) {
                kafka.close();
            }
        }
    }

    @Override
    public String bootstrapServers() {
        return folder.bootstrapServers();
    }

    @Override
    public int port() {
        return folder.port();
    }

    @Override
    public void start() {
        if (servers != null) {
            throw new IllegalStateException("the broker is running already");
        }
        Servers starting = Servers.of(folder);
        try {
            starting.start();
            servers = starting;
        } finally {
            if (servers == null) {
                starting.stop();
            }
        }
    }

    @Override
    public void stop() {
        Servers running = servers;
        servers = null;
        if (running != null) {
            running.stop();
        }
    }

    @Override
    public void close() {
        stop();
        Runtime.getRuntime().removeShutdownHook(atExit);
        folder.delete();
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "EmbeddedKafka[%d, %s]", port(), servers == null ? "down" : "up");
    }

    /** The server objects of one run. They cannot be restarted. */
    private record Servers(SharedServer shared, ControllerServer controller, BrokerServer broker) {

        static Servers of(BrokerFolder folder) {
            KafkaConfig config = KafkaConfig.fromProps(load(folder), false);
            Tuple2<MetaPropertiesEnsemble, BootstrapMetadata> stored =
                    KafkaRaftServer.initializeLogDirs(config, LOG, "");
            SharedServer shared = new SharedServer(
                    config,
                    stored._1(),
                    Time.SYSTEM,
                    Server.initializeMetrics(config, Time.SYSTEM, folder.clusterId()),
                    CompletableFuture.completedFuture(QuorumConfig.parseVoterConnections(
                            config.quorumConfig().voters())),
                    List.of(),
                    (name, fatal, action) -> new LoggingFaultHandler(name, action),
                    ServerSocketFactory.INSTANCE);
            return new Servers(
                    shared,
                    new ControllerServer(shared, KafkaRaftServer.configSchema(), stored._2()),
                    new BrokerServer(shared));
        }

        private static Properties load(BrokerFolder folder) {
            try {
                return Utils.loadProps(folder.configuration().toString());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** Starts the controller first, because the broker finds the quorum through it. */
        void start() {
            controller.startup();
            broker.startup();
        }

        /**
         * Stops the controller last, because it must approve the broker's shutdown. A broker that failed to start may
         * not have released the shared server.
         */
        void stop() {
            try {
                broker.shutdown();
            } finally {
                controller.shutdown();
                shared.stopForBroker();
            }
        }
    }
}
