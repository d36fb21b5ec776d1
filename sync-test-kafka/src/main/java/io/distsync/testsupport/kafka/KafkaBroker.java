package io.distsync.testsupport.kafka;

/**
 * A single-node Kafka cluster on loopback, without encryption or authentication. It keeps its ports and data across
 * restarts. Implementations are not thread-safe.
 *
 * <p>The broker does not create topics automatically, and topics have one replica. Acknowledged records are in the
 * operating system's page cache, so they survive even if the broker is killed.
 */
public interface KafkaBroker extends AutoCloseable {

    /** Returns {@code 127.0.0.1:port}. */
    String bootstrapServers();

    int port();

    /** Shuts the broker down gracefully and waits for it. Has no effect if the broker is down. */
    void stop();

    /**
     * Starts the broker again, on the same port and with its data, and waits until it serves clients.
     *
     * @throws IllegalStateException if it is running, or if it cannot start
     */
    void start();

    /** Stops the broker and deletes its directory. This method is idempotent. */
    @Override
    void close();
}
