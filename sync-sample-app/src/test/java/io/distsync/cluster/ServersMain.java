package io.distsync.cluster;

import io.distsync.testsupport.kafka.EmbeddedKafka;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.redis.RedisServer;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Properties;
import java.util.concurrent.CancellationException;

/** Runs the servers of a mode. The arguments are the mode, and a file for the properties that connect a node to the servers. */
public final class ServersMain {

    private final Properties properties = new Properties();
    private Runnable stopStore = () -> {};
    private boolean stopped;

    private ServersMain() {}

    public static void main(String[] args) {
        ServersMain servers = new ServersMain();
        Runtime.getRuntime().addShutdownHook(new Thread(servers::stop, "servers-stop"));
        Lifeline.follow(servers::stop);
        try {
            servers.start(Mode.parse(args[0]), Path.of(args[1]));
        } catch (IOException | RuntimeException | Error e) {
            e.printStackTrace();
            System.exit(1);
        }
    }

    private void start(Mode mode, Path result) throws IOException {
        startStore(mode);
        if (mode == Mode.KAFKA) {
            properties.setProperty(
                    "spring.kafka.bootstrap-servers", EmbeddedKafka.launch().bootstrapServers());
        }
        Path partial = result.resolveSibling("servers.partial");
        try (OutputStream output = Files.newOutputStream(partial)) {
            properties.store(output, null);
        }
        Files.move(partial, result, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Holds the monitor, so that {@link #stop} cannot miss a process that is just starting. */
    private synchronized void startStore(Mode mode) {
        if (stopped) {
            throw new CancellationException("The cluster is stopping.");
        }
        if (mode == Mode.JDBC) {
            PostgresServer postgres = PostgresServer.builder().durable().start();
            stopStore = postgres::close;
            properties.setProperty("spring.datasource.url", postgres.url("postgres"));
        } else {
            RedisServer redis = RedisServer.start(
                    RedisServer.Durability.EVERY_SECOND, "maxmemory 256mb", "maxmemory-policy volatile-lru");
            stopStore = redis::kill;
            properties.setProperty("spring.data.redis.url", redis.uri());
        }
    }

    private synchronized void stop() {
        if (!stopped) {
            stopped = true;
            stopStore.run();
        }
    }
}
