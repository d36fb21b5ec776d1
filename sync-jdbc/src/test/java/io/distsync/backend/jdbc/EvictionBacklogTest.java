package io.distsync.backend.jdbc;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Payload;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.FullBuildTest;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import org.junit.jupiter.api.Test;

@FullBuildTest
class EvictionBacklogTest {

    /** The rows need two claims, their messages need many commits, and the second claim finds a trimmed log. */
    @Test
    void nodeOfAnotherPrefixSendsEachMessageOfABacklog() throws SQLException {
        PostgresServer server = PostgresServer.shared();
        try (JdbcFixture store = new JdbcFixture(server, server.createDatabase());
                Connection connection = store.connect()) {
            try (JdbcSyncBackend writer =
                    store.builder(server.port()).prefix("gone").build()) {
                writer.connect();
                connection.setAutoCommit(false);
                for (int i = 0; i < 150; i++) {
                    var unused = writer.putLater(connection, "topic", Collections.nCopies(20, Payload.ofInteger(i)));
                }
                connection.commit();
            }
            var unused = store.open();
            store.advance(Duration.ofMillis(1_999));
            assertThat(store.holds("count(*) = 150 FROM sync_eviction")).isTrue();

            store.advance(Duration.ofMillis(1));

            eventually().until(() -> store.holds("count(*) = 0 FROM sync_eviction"));
            assertThat(store.holds("revision = 3000 FROM sync_topic WHERE topic = 'gone|topic'"))
                    .isTrue();
        }
    }
}
