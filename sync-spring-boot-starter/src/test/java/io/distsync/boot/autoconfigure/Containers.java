package io.distsync.boot.autoconfigure;

import io.distsync.testsupport.kafka.KafkaBroker;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.tier.Machine;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.ContainerFetchException;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.kafka.KafkaContainer;

/** Creates server containers, and stand-ins that work without Docker. */
public final class Containers {

    public static final int REDIS = 6379;

    private static final String REDIS_IMAGE = System.getProperty("sync.test.redis.image", "redis:7-alpine");
    private static final String KAFKA_IMAGE = System.getProperty("sync.test.kafka.image", "apache/kafka-native:4.1.0");

    private Containers() {}

    /**
     * Skips the test if Docker is unavailable. The check itself can throw inside a container, where Testcontainers
     * needs an additional image to find its host.
     */
    public static void assumeDocker() {
        boolean available = false;
        try {
            available = DockerClientFactory.instance().isDockerAvailable();
        } catch (RuntimeException e) {
            throw Machine.lacks("Docker cannot be used from here: " + e.getMessage());
        }
        Machine.assume(available, "Docker is unavailable");
    }

    /** Starts the container, or skips the test if its image is unavailable. */
    public static void start(GenericContainer<?> container) {
        try {
            container.start();
        } catch (ContainerFetchException e) {
            throw Machine.lacks("Cannot pull the image: " + e.getMessage());
        }
    }

    public static GenericContainer<?> redis() {
        return new GenericContainer<>(REDIS_IMAGE)
                .withExposedPorts(REDIS)
                .waitingFor(Wait.forLogMessage(".*Ready to accept connections.*", 1));
    }

    public static KafkaContainer kafka() {
        return new KafkaContainer(KAFKA_IMAGE);
    }

    public static GenericContainer<?> standIn(RedisServer server) {
        return new RedisStandIn(server);
    }

    public static KafkaContainer standIn(KafkaBroker broker) {
        return new KafkaStandIn(broker);
    }

    private static final class RedisStandIn extends GenericContainer<RedisStandIn> {

        private final RedisServer server;

        RedisStandIn(RedisServer server) {
            super(REDIS_IMAGE);
            this.server = server;
        }

        @Override
        public void start() {}

        @Override
        public void stop() {}

        @Override
        public boolean isRunning() {
            return true;
        }

        @Override
        public String getHost() {
            return "127.0.0.1";
        }

        @Override
        public Integer getMappedPort(int port) {
            return server.port();
        }
    }

    private static final class KafkaStandIn extends KafkaContainer {

        private final KafkaBroker broker;

        KafkaStandIn(KafkaBroker broker) {
            super(KAFKA_IMAGE);
            this.broker = broker;
        }

        @Override
        public void start() {}

        @Override
        public void stop() {}

        @Override
        public boolean isRunning() {
            return true;
        }

        @Override
        public String getBootstrapServers() {
            return broker.bootstrapServers();
        }
    }
}
