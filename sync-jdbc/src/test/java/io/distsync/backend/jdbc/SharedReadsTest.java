package io.distsync.backend.jdbc;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.LeaseOptions;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Selection;
import io.distsync.internal.concurrent.Futures;
import io.distsync.testsupport.net.CountingProxy;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.net.Protocol;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.ServerTest;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the reads that wait for the only connection of a node. */
@ServerTest
class SharedReadsTest {

    @AutoClose
    private final JdbcFixture store = new JdbcFixture(PostgresServer.shared(), "postgres");

    @AutoClose
    private final CountingProxy statements =
            CountingProxy.to(PostgresServer.shared().port(), Protocol.POSTGRES);

    @AutoClose
    private final FaultProxy link = FaultProxy.to(statements.port());

    @AutoClose
    private final JdbcSyncBackend node = store.builder(link.port())
            .withoutSweeps()
            .connections(1)
            .timeout(PostgresNodes.CALL_TIMEOUT)
            .build();

    @AutoClose
    private final JdbcSyncBackend other =
            store.builder(PostgresServer.shared().port()).withoutSweeps().build();

    @AutoClose
    private final SyncService writer = SyncService.using(other);

    @BeforeEach
    void fill() {
        map("t").commit(commit -> commit.put("a", 1).put("b", 2));
        map("u").put("a", 3);
        node.connect();
    }

    @Test
    void waitingReadsOfATopicShareOneStatement() {
        assertThat(readTogether("t/a", "u/a", "t/b", "t/missing", "t/a"))
                .containsExactly("[1]", "[3]", "[2]", "[]", "[1]");
        assertThat(statements.traffic().calls("sync_read(")).isEqualTo(2);
    }

    @Test
    void statementHasALimitedSize() {
        assertThat(readTogether(Collections.nCopies(65, "t/a").toArray(String[]::new)))
                .containsOnly("[1]");
        assertThat(statements.traffic().calls("sync_read(")).isEqualTo(2);
    }

    @Test
    void readSeesTheCommitsBeforeItsCall() {
        link.holdRepliesTo("sync_read(");
        CompletableFuture<String> early = read("t/a");
        eventually()
                .until(() -> store.holds("EXISTS (SELECT FROM pg_stat_activity WHERE state = 'idle' AND query LIKE '%"
                        + store.schema() + "_.sync_read(%')"));
        CompletableFuture<String> waiting = read("t/b");
        map("t").put("a", 4);
        CompletableFuture<String> late = read("t/a");
        link.release();

        assertThat(Stream.of(early, waiting, late).map(CompletableFuture::join)).containsExactly("[1]", "[2]", "[4]");
        assertThat(statements.traffic().calls("sync_read(")).isEqualTo(2);
    }

    @Test
    void overdueEntryOfALockedTopicFailsOnlyItsOwnRead() {
        map("t").put("overdue", 5, LeaseOptions.ttl(Duration.ofSeconds(1)));
        store.execute("UPDATE clock SET now = now + 2000");
        store.execute("BEGIN; SELECT sync_lock('{t}', 600000)");

        assertThat(readTogether("t/a", "t/overdue", "t/b"))
                .containsExactly("[1]", "BackendUnavailableException", "[2]");
    }

    @Test
    void errorOfOneEntryFailsOnlyItsOwnRead() {
        store.execute("""
                ALTER FUNCTION sync_entry_reply RENAME TO intact;
                CREATE FUNCTION sync_entry_reply(entry sync_entry, p_now bigint) RETURNS sync_reply LANGUAGE sql STABLE
                    AS $$ SELECT intact(entry, p_now) WHERE 1 / (entry.payload <> '2')::integer = 1 $$""");

        assertThat(readTogether("t/a", "t/b")).containsExactly("[1]", "RejectedException");
    }

    private SyncMap<Integer> map(String topic) {
        return writer.map(Topic.of(topic, Integer.class));
    }

    private List<String> readTogether(String... paths) {
        link.hold();
        var unused = node.readClock();
        List<CompletableFuture<String>> replies =
                Stream.of(paths).map(this::read).toList();
        link.release();
        return replies.stream().map(CompletableFuture::join).toList();
    }

    private CompletableFuture<String> read(String path) {
        return node.read(path.substring(0, 1), Selection.keys(path.substring(2)))
                .thenApply(page -> page.entries().stream()
                        .map(entry -> entry.payload().integer())
                        .toList()
                        .toString())
                .exceptionally(failure -> Futures.unwrap(failure).getClass().getSimpleName())
                .toCompletableFuture();
    }
}
