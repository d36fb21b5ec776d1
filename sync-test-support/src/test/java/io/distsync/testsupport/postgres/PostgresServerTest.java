package io.distsync.testsupport.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.distsync.testsupport.tier.ServerTest;
import org.junit.jupiter.api.Test;

@ServerTest
class PostgresServerTest {

    private final PostgresServer shared = PostgresServer.shared();

    @Test
    void createsSeparateDatabases() {
        shared.execute(shared.createDatabase(), "CREATE TABLE t (n int)");

        assertThat(shared.query(shared.createDatabase(), "SELECT to_regclass('t')"))
                .isNull();
    }

    @Test
    void listensOnLoopbackOnly() {
        assertThat(shared.query("postgres", "SHOW listen_addresses")).isEqualTo("127.0.0.1");
        assertThat(shared.query("postgres", "SHOW unix_socket_directories")).isEmpty();
    }

    /** A terminal sends Ctrl-C to the process group of the JVM. */
    @Test
    void runsInItsOwnProcessGroup() {
        String pid = Programs.read(shared.data().resolve("postmaster.pid"))
                .lines()
                .findFirst()
                .orElseThrow();

        // The signal 0 only checks that the group exists.
        assertThat(Programs.run("sh", "-c", "kill -s 0 -- -" + pid)).isEmpty();
    }

    @Test
    void protectsTheSharedServer() {
        assertThatIllegalStateException().isThrownBy(shared::kill).withMessageContaining("shared server");
        shared.close();

        assertThat(PostgresServer.shared().query("postgres", "SHOW fsync")).isEqualTo("off");
    }

    @Test
    void reportsWhyTheServerDidNotStart() {
        assertThatIllegalStateException()
                .isThrownBy(PostgresServer.builder().setting("work_mem", "it's")::start)
                .withMessageContaining("invalid value for parameter \"work_mem\": \"it's\"");
    }
}
