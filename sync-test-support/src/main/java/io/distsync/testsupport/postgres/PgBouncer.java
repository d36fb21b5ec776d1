package io.distsync.testsupport.postgres;

import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.tier.Machine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import javax.sql.DataSource;

/** An installed PgBouncer in transaction mode, in front of all databases of a server. */
public final class PgBouncer implements AutoCloseable {

    private static final String CONFIGURATION = """
            [databases]
            * = host=127.0.0.1 port=%d
            [pgbouncer]
            listen_addr = 127.0.0.1
            listen_port = %d
            unix_socket_dir =
            auth_type = trust
            auth_file = %s
            admin_users = postgres
            pool_mode = transaction
            max_client_conn = 300
            ignore_startup_parameters = extra_float_digits
            %s
            """;

    private final int port = Ports.free();
    private final ServerProcess process = new ServerProcess("pgbouncer", "KILL");

    private PgBouncer() {}

    /**
     * Starts PgBouncer, or skips the test if it is not installed.
     *
     * @param options configuration lines, such as {@code "default_pool_size = 2"}
     */
    public static PgBouncer start(PostgresServer server, String... options) {
        Path program = Stream.concat(Programs.path(), Stream.of(Path.of("/usr/sbin")))
                .map(directory -> directory.resolve("pgbouncer"))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> Machine.lacks("pgbouncer is not installed"));
        PgBouncer bouncer = new PgBouncer();
        try {
            bouncer.launch(program, server.port(), String.join("\n", options));
            return bouncer;
        } catch (RuntimeException e) {
            bouncer.close();
            throw e;
        }
    }

    private void launch(Path program, int serverPort, String options) {
        Path users = process.directory().resolve("users.txt");
        Path configuration = process.directory().resolve("pgbouncer.ini");
        Programs.write(users, "\"postgres\" \"\"\n");
        Programs.write(configuration, CONFIGURATION.formatted(serverPort, port, users, options));
        process.start(Programs.unprivileged(program, configuration), pid -> log().contains("process up"));
    }

    /** Returns PgBouncer's port. */
    public int port() {
        return port;
    }

    /**
     * Returns the JDBC URL of a database. It leaves the driver's prepared statements on, which PgBouncer supports only
     * from version 1.21.
     */
    public String url(String database) {
        return PostgresServer.url(port, database);
    }

    /** Returns a data source without a pool for {@link #url}. */
    public DataSource dataSource(String database) {
        return PostgresServer.dataSource(port, database);
    }

    /** Returns everything that PgBouncer has logged. */
    public String log() {
        return process.log();
    }

    @Override
    public void close() {
        process.close();
    }
}
