package io.distsync.testsupport.postgres;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.testsupport.ChildJvm;
import io.distsync.testsupport.postgres.PostgresServer.Replication;
import io.distsync.testsupport.tier.FullBuildTest;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.opentest4j.TestAbortedException;

@FullBuildTest
class PostgresOperationsTest {

    private static final String DB = "postgres";
    private static final String CREATE = "CREATE TABLE t AS SELECT 'grüße' AS word";
    private static final String READ = "SELECT word FROM t";

    @Test
    void recoversAfterAKillButNotAfterAStop() {
        try (PostgresServer server = PostgresServer.builder().durable().start()) {
            assertThat(server.query(DB, "SHOW fsync")).isEqualTo("on");
            server.execute(DB, CREATE);
            server.stop();
            assertThatIllegalStateException().isThrownBy(() -> server.query(DB, READ));
            server.restart();
            assertThat(server.log()).doesNotContain("automatic recovery");

            server.kill();
            server.restart();

            assertThat(server.log()).contains("automatic recovery");
            assertThat(server.query(DB, READ)).isEqualTo("grüße");
        }
    }

    @Test
    void pausesOpenSessions() throws SQLException {
        try (PostgresServer server = PostgresServer.start();
                Connection connection = server.dataSource(DB).getConnection()) {
            connection.setNetworkTimeout(Runnable::run, 300);
            server.pause();
            assertThatThrownBy(() -> session(connection)).hasRootCauseInstanceOf(SocketTimeoutException.class);

            server.resume();
            assertThat(server.query(DB, "SELECT 1")).isEqualTo("1");
        }
    }

    @ParameterizedTest
    @EnumSource
    void failsOverToASynchronousStandby(PostgresVersion version) {
        try (PostgresServer primary = PostgresServer.builder().version(version).start();
                PostgresServer standby = primary.startStandby(Replication.SYNCHRONOUS)) {
            assertThat(primary.query(DB, "SHOW server_version")).startsWith(version.major() + ".");
            assertThat(primary.query(DB, "SELECT sync_state FROM pg_stat_replication"))
                    .isEqualTo("sync");
            primary.execute(DB, CREATE);
            primary.kill();

            standby.promote();

            assertThat(standby.query(DB, "DELETE FROM t RETURNING word")).isEqualTo("grüße");
        }
    }

    @Test
    void losesACommitThatAnAsynchronousStandbyHasMissed() {
        try (PostgresServer primary = PostgresServer.start();
                PostgresServer standby = primary.startStandby(Replication.ASYNCHRONOUS)) {
            primary.execute(DB, CREATE);
            standby.awaitReplayOf(primary);
            standby.stop();
            primary.execute(DB, "DELETE FROM t");
            primary.kill();

            standby.restart();
            standby.promote();

            try (PostgresServer next = standby.startStandby(Replication.ASYNCHRONOUS)) {
                assertThat(next.query(DB, READ)).isEqualTo("grüße");
            }
        }
    }

    @Test
    void restoresADump() {
        PostgresServer server = PostgresServer.shared();
        String source = server.createDatabase();
        String target = server.createDatabase();
        server.execute(source, CREATE);
        String dump = server.dump(source);

        server.restore(target, dump);

        assertThat(server.query(target, READ)).isEqualTo("grüße");
        assertThatIllegalStateException()
                .isThrownBy(() -> server.restore(target, dump))
                .withMessageContaining("already exists");
    }

    @Test
    void fillsAndFreesTheDisk() {
        try (PostgresServer server = PostgresServer.builder().smallDisk().start()) {
            String insert = "INSERT INTO t SELECT generate_series(1, 1000)";
            server.execute(DB, CREATE);
            server.fillDisk();
            assertThatIllegalStateException()
                    .isThrownBy(() -> server.execute(DB, insert))
                    .withMessageContaining("No space left on device");

            server.freeDisk();
            server.execute(DB, insert);
            server.kill();
            server.restart();

            assertThat(server.query(DB, "SELECT count(*) FROM t")).isEqualTo("1001");
        }
    }

    @Test
    void pgBouncerSharesASessionBetweenClients() throws SQLException {
        try (PgBouncer bouncer = PgBouncer.start(PostgresServer.shared(), "default_pool_size = 1");
                Connection first = bouncer.dataSource(DB).getConnection();
                Connection second = bouncer.dataSource(DB).getConnection()) {
            assertThat(session(first)).isEqualTo(session(second));
        }
    }

    @ParameterizedTest
    @EnumSource
    void unpacksTheBundledBuild(PostgresVersion version) {
        PostgresBinaries binaries = PostgresBinaries.find("bundled", major -> true, version);

        assertThat(binaries.template().resolve("PG_VERSION")).hasContent(Integer.toString(version.major()));
        assertThatThrownBy(() -> binaries.client("no_such_program")).isInstanceOf(TestAbortedException.class);
    }

    @Test
    void leavesNothingBehindAKilledJvm() throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ChildJvm.shortLived(64));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), PausedServer.class.getName()));
        Process jvm = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            Path data = Path.of(jvm.inputReader().readLine());
            List<ProcessHandle> processes = jvm.descendants().toList();
            assertThat(data).exists();
            assertThat(processes).hasSizeGreaterThan(3);

            jvm.destroyForcibly();

            eventually().until(() -> Files.notExists(data));
            eventually()
                    .until(() -> processes.stream()
                            .allMatch(each -> each.info().command().isEmpty()));
        } finally {
            jvm.destroyForcibly();
        }
    }

    private static int session(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT pg_backend_pid()")) {
            rows.next();
            return rows.getInt(1);
        }
    }

    static final class PausedServer {

        private PausedServer() {}

        public static void main(String[] arguments) throws InterruptedException {
            PostgresServer server = PostgresServer.start();
            server.pause();
            System.out.println(server.data());
            Thread.currentThread().join();
        }
    }
}
