package io.distsync.backend.faults;

import io.distsync.backend.faults.NodeSettings.Setting;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.postgres.PostgresServer.Replication;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Nodes in PostgreSQL mode with their servers. The names are those of the manual's examples. The user is no superuser. */
final class PostgresDeployment extends Deployment {

    static final List<String> NODES = List.of("a", "b");
    static final String DATABASE = "shop";

    private final List<PostgresServer> servers = new ArrayList<>();
    private List<PostgresServer> addresses = List.of();
    private String login = "user=shop&password=first";
    private String schema = "sync";

    /** Creates a deployment without servers and nodes. */
    PostgresDeployment(Path directory) {
        super(directory);
    }

    /** Starts a server and the nodes. */
    PostgresServer startAll() {
        PostgresServer server = startServer(PostgresServer.builder());
        startOn(server);
        return server;
    }

    /** Starts a server that has the user and an empty database. */
    PostgresServer startServer(PostgresServer.Builder builder) {
        PostgresServer server = builder.durable().start();
        servers.add(server);
        server.execute("postgres", "CREATE ROLE shop LOGIN PASSWORD 'first'");
        server.execute("postgres", "CREATE DATABASE " + DATABASE + " OWNER shop");
        return server;
    }

    PostgresServer startStandby(PostgresServer primary, Replication replication) {
        PostgresServer standby = primary.startStandby(replication);
        servers.add(standby);
        return standby;
    }

    /** Starts the nodes with a URL that lists these servers. */
    void startOn(PostgresServer... listed) {
        addresses = List.of(listed);
        start(NODES);
    }

    /** Selects the credentials for all later starts. */
    void useLogin(String user, String password) {
        login = "user=" + user + "&password=" + password;
    }

    /** Selects the schema for all later starts. */
    void useSchema(String name) {
        schema = name;
    }

    /** Runs a client program as the manual writes it. Its files are in the directory of the row. */
    void run(PostgresServer server, String line) {
        server.run(Stream.of(line.split(" "))
                .map(word -> word.replace("shop.dump", path("shop.dump").toString()))
                .toList());
    }

    @Override
    NodeSettings settings(String name) {
        String hosts =
                addresses.stream().map(server -> "127.0.0.1:" + server.port()).collect(Collectors.joining(","));
        return NodeSettings.of(JdbcNodeStore.class)
                .with(Setting.JDBC_URL, "jdbc:postgresql://" + hosts + "/shop?targetServerType=primary&" + login)
                .with(Setting.SCHEMA, schema);
    }

    @Override
    public void close() {
        super.close();
        servers.forEach(PostgresServer::close);
    }
}
