package io.distsync.modes;

import static io.distsync.testsupport.wait.Waits.eventually;

import io.distsync.testsupport.kafka.EmbeddedKafka;
import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** An empty store of one mode, with the arguments that connect a node to it. */
final class Store implements AutoCloseable {

    enum Mode {
        REDIS,
        RAFT,
        JDBC,
        KAFKA
    }

    private final Mode mode;
    private final Path directory;
    private final List<String> arguments = new ArrayList<>();
    private final List<Runnable> closing = new ArrayList<>();
    private int port;
    private String database = "";
    private Runnable loss = () -> {};

    Store(Mode mode, Path parent) throws IOException {
        this.mode = mode;
        this.directory = Files.createTempDirectory(parent, mode.name());
        arguments.add("--sync.mode=" + mode);
        if (mode == Mode.REDIS || mode == Mode.KAFKA) {
            RedisServer redis = RedisServer.start(Durability.NONE);
            closing.add(redis::close);
            port = redis.port();
            loss = () -> {
                redis.kill();
                redis.start();
            };
        }
        if (mode == Mode.KAFKA) {
            EmbeddedKafka kafka = EmbeddedKafka.launch();
            closing.add(kafka::close);
            arguments.add("--spring.kafka.bootstrap-servers=" + kafka.bootstrapServers());
        }
        if (mode == Mode.JDBC) {
            database = PostgresServer.shared().createDatabase();
            port = PostgresServer.shared().port();
            loss = () -> {
                PostgresServer server = PostgresServer.shared();
                String tables = server.query(
                        database,
                        "SELECT string_agg(tablename, ',') FROM pg_tables WHERE starts_with(tablename, 'sync_')");
                // The command can lose a deadlock with a node.
                eventually()
                        .ignoreExceptions()
                        .untilAsserted(
                                () -> server.execute(database, "TRUNCATE " + tables + "; SELECT sync_initialize()"));
            };
        }
    }

    /** Makes the nodes with these names the voters of a Raft cluster. Without this call, a node is its only member. */
    void expect(List<String> nodes) {
        if (mode == Mode.RAFT) {
            arguments.add(nodes.stream()
                    .map(node -> node + "=127.0.0.1:" + Ports.free())
                    .collect(Collectors.joining(",", "--sync.raft.members=", "")));
        }
    }

    /** Empties the server under its running nodes. */
    void loseEverything() {
        loss.run();
    }

    /** Returns the port of the server, which Raft mode does not have. */
    int port() {
        return port;
    }

    /** Returns the name of the database on the shared PostgreSQL server. */
    String database() {
        return database;
    }

    /** Returns the Raft directory of a node. */
    Path directory(String node) {
        return directory.resolve(node);
    }

    List<String> arguments(String node) {
        return arguments(node, port);
    }

    /** Returns the arguments of a node that reaches the server through another port. */
    List<String> arguments(String node, int serverPort) {
        List<String> all = new ArrayList<>(arguments);
        switch (mode) {
            case REDIS, KAFKA ->
                all.addAll(List.of("--spring.data.redis.host=127.0.0.1", "--spring.data.redis.port=" + serverPort));
            case JDBC -> all.add("--spring.datasource.url=" + PostgresServer.url(serverPort, database));
            case RAFT -> all.addAll(List.of("--sync.raft.directory=" + directory(node), "--sync.raft.name=" + node));
        }
        return all;
    }

    @Override
    public void close() {
        closing.forEach(Runnable::run);
    }
}
