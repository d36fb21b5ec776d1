package io.distsync.backend.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.redis.BulkWriter;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests what a log keeps beyond its retention after large commits. */
@ServerTest
@FullBuildTest
class PostgresSurplusTest {

    @AutoClose
    private final JdbcFixture store = new JdbcFixture(PostgresServer.shared(), "postgres");

    @Test
    @DisplayName("F62: all changes of an import arrive, and then leave the log without a write")
    void importArrives() {
        BulkWriter.assertImportArrives(store);
        assertThat(store.holds("NOT EXISTS (SELECT FROM sync_surplus)")).isTrue();
    }

    @Test
    @DisplayName("F63: the topics share a fixed bound")
    void topicsShareTheBound() {
        BulkWriter.assertTopicsShareTheBound(store);
    }

    @Test
    @DisplayName("F63: a topic takes half of what the others leave, and a dropped topic returns its share")
    void topicTakesHalfOfTheRest() {
        store.execute("INSERT INTO sync_surplus VALUES ('gone', '{}', 0, 126 << 20, sync_now() + 1, sync_now() + 1)");
        BulkWriter writer = new BulkWriter(store.open(), "t");

        writer.write(20, 250, 1_000, 250);
        assertThat(writer.logged()).isEqualTo(1_750);

        store.advance(Duration.ofSeconds(1));
        writer.write(4, 250, 1_000, 250);
        assertThat(writer.logged()).isEqualTo(2_750);
    }

    @Test
    @DisplayName("F63: a longer retention keeps the former surplus")
    void longerRetentionKeepsTheSurplus() {
        BulkWriter.assertLongerRetentionKeepsTheSurplus(store);
    }
}
