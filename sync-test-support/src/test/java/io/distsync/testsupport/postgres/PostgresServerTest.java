package io.distsync.testsupport.postgres;

import io.distsync.testsupport.tier.ServerTest;
import org.junit.jupiter.api.Test;

@ServerTest
class PostgresServerTest {

    @Test
    void createsSeparateDatabases() {
        PostgresServer server = PostgresServer.shared();
        server.execute(server.createDatabase(), "CREATE TABLE t (n int)");
        server.execute(server.createDatabase(), "CREATE TABLE t (n int)");
    }
}
