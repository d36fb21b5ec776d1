package io.distsync.backend.jdbc;

import static io.distsync.backend.Answers.answer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.StoreAdmin;
import io.distsync.error.BackendUnavailableException;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

@ServerTest
class PostgresPurgeTest {

    private static final Topic<String> CART = Topic.of("cart", String.class);

    private final JdbcFixture store =
            new JdbcFixture(PostgresServer.shared(), PostgresServer.shared().createDatabase());
    private final SyncService service =
            SyncService.builder(store.open()).timeout(Duration.ofSeconds(30)).build();

    @AfterEach
    void close() {
        service.close();
        store.close();
    }

    @Test
    void longLogIsDeletedInSeveralSteps() {
        for (int i = 0; i < 520; i++) {
            service.send(CART, "secret");
        }

        service.removeTopic(CART);

        assertThat(store.holds("array_agg(kinds) = '{d}' FROM sync_log WHERE topic = 'cart'"))
                .isTrue();
        assertThat(store.holds("count(*) = 0 FROM sync_entry WHERE topic = 'cart'"))
                .isTrue();
    }

    @Test
    void purgeOfALockedTopicIsNotApplied() throws SQLException {
        service.send(CART, "secret");
        service.delete(CART);
        StoreAdmin admin = service.backend().admin().orElseThrow();
        Version head = answer(admin.describe("cart")).orElseThrow().head();
        try (Connection holder = store.connect();
                Statement statement = holder.createStatement()) {
            holder.setAutoCommit(false);
            statement.execute("SELECT sync_lock('{cart}', 60000)");

            assertThatThrownBy(() ->
                            admin.purge("cart", head, 1).toCompletableFuture().join())
                    .hasCauseInstanceOf(BackendUnavailableException.class)
                    .hasMessageContaining("holds its lock");
        }
    }
}
