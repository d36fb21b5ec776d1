package io.distsync.backend.jdbc;

import static io.distsync.backend.Answers.answer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.Change;
import io.distsync.backend.Commit;
import io.distsync.backend.Entry;
import io.distsync.backend.FenceListing;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.StoreAdmin;
import io.distsync.backend.StoreSnapshot;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TimedPage;
import io.distsync.backend.TopicFilter;
import io.distsync.backend.TopicListing;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.TopicPart;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.backup.BackupSummary;
import io.distsync.backup.SyncBackups;
import io.distsync.error.RejectedException;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

/** Tests what the conformance suite cannot arrange: transactions, prefixes, privileges and the rows of other topics. */
@ServerTest
class PostgresAdminTest {

    private static final Payload VALUE = Payload.ofBytes(new byte[] {1});
    private static final Version TOKEN = new Version(100, 7, 1);
    private static final Version LOADED = new Version(1_000, 1, -5);

    private final PostgresServer server = PostgresServer.shared();
    private final JdbcFixture store = new JdbcFixture(server, "postgres");
    private final List<SyncBackend> clients = new ArrayList<>();
    private final JdbcSyncBackend backend = open(store.builder(server.port()));
    private final StoreAdmin admin = backend.admin().orElseThrow();
    private long sequence;

    @AfterEach
    void close() {
        clients.forEach(SyncBackend::close);
        store.close();
    }

    @Test
    void readsDoNotWaitForALockedTopicWithAnOverdueEntry() throws SQLException {
        commit(backend, "locked", Mutation.put("overdue", VALUE, LeaseRule.set("id", Duration.ofSeconds(1))));
        Version head = commit(backend, "locked", Mutation.put("a", VALUE));
        store.execute("UPDATE clock SET now = now + 2000");

        try (Connection application = store.connect()) {
            application.setAutoCommit(false);
            backend.join(application).raiseFence("locked", "lock", TOKEN);
            backend.join(application).commit(request("locked", Mutation.put("b", VALUE), Mutation.delete("a")));

            assertThat(answer(admin.listTopics(TopicFilter.ALL, null, 10)).topics())
                    .containsExactly("locked");
            assertThat(answer(admin.describe("locked")).orElseThrow().head()).isEqualTo(head);
            assertThat(answer(admin.peek("locked", Selection.first("", 10), 100))
                            .entries())
                    .extracting(Entry::key)
                    .containsExactly("a");
            assertThat(answer(admin.listFences("locked", null, 10)).tokens()).isEmpty();
        }
    }

    @Test
    void timeStandsStillInASnapshotWhichWaitsForNoTransaction() throws SQLException {
        commit(backend, "leases", Mutation.put("a", VALUE, LeaseRule.set("id", Duration.ofSeconds(1))));
        commit(backend, "leases", Mutation.put("b", VALUE, LeaseRule.set("id", Duration.ofSeconds(5))));
        try (Connection application = store.connect()) {
            application.setAutoCommit(false);
            backend.join(application).commit(request("leases", Mutation.put("c", VALUE)));
            store.execute("UPDATE clock SET now = now + 2000");

            try (StoreSnapshot snapshot = admin.openSnapshot().orElseThrow()) {
                application.commit();
                store.execute("UPDATE clock SET now = now + 9000");

                TimedPage all = snapshot.entries("leases", null, 100);
                assertThat(all.page().entries()).extracting(Entry::key).containsExactly("a", "b");
                assertThat(all.remainingMillis()).isEqualTo(Map.of("b", 3_000L));
                assertThat(snapshot.entries("leases", null, 1).page().more()).isTrue();
                assertThat(snapshot.entries("leases", "a", 1).page().more()).isFalse();
            }
        }
    }

    @Test
    void backupThatLosesItsConnectionStartsAgainAndLeavesNoTransaction(@TempDir Path directory) throws IOException {
        String database = server.createDatabase();
        server.execute(database, "ALTER DATABASE " + database + " SET default_transaction_isolation = 'serializable'");
        JdbcSyncBackend strict = open(JdbcSyncBackend.builder(server.dataSource(database)));
        commit(strict, "a", Mutation.put("", Payload.ofBytes(new byte[70_000])));
        commit(strict, "b", Mutation.put("", VALUE));
        String snapshots =
                " FROM pg_stat_activity WHERE datname = current_database() AND state = 'idle in transaction'";
        ByteArrayOutputStream out = new ByteArrayOutputStream() {
            private int writes;

            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                if (++writes == 2) {
                    commit(strict, "c", Mutation.put("", VALUE));
                    server.execute(database, "SELECT pg_terminate_backend(pid, 60000)" + snapshots);
                } else if (writes == 3) {
                    commit(strict, "b", Mutation.put("late", VALUE));
                }
                super.write(bytes, offset, length);
            }
        };

        SyncBackups.of(strict).backUp(out);

        try (SyncBackend copy = LocalSyncBackend.create()) {
            Path file = Files.write(directory.resolve("file"), out.toByteArray());
            assertThat(SyncBackups.of(copy).load(file, topic -> true))
                    .extracting(BackupSummary::topics, BackupSummary::entries)
                    .containsExactly(3L, 3L);
        }
        server.execute(database, "BEGIN; SET LOCAL lock_timeout = '60s'; LOCK TABLE sync_fence; ROLLBACK");
    }

    @Test
    void readsThatWaitLeaveWorkersToCommits() throws SQLException {
        // A backend without sweeps does not measure the server's free connections, and therefore keeps a single one.
        JdbcSyncBackend node =
                store.builder(server.port()).timeout(Duration.ofSeconds(30)).build();
        clients.add(node);
        StoreAdmin reader = node.admin().orElseThrow();
        commit(node, "busy", Mutation.put("a", VALUE));

        try (Connection maintenance = store.connect();
                Statement statement = maintenance.createStatement()) {
            statement.execute("BEGIN; LOCK TABLE sync_fence");
            List<CompletableFuture<FenceListing>> reads = Stream.generate(
                            () -> reader.listFences("busy", null, 10).toCompletableFuture())
                    .limit(100)
                    .toList();

            commit(node, "busy", Mutation.put("a", VALUE));

            assertThat(reads).noneMatch(CompletableFuture::isDone);
        }
    }

    @Test
    void fenceThatATransactionHasRaisedMakesATopicWithoutAHead() throws SQLException {
        commit(backend, "a", Mutation.put("a", VALUE));
        commit(backend, "c", Mutation.put("a", VALUE));
        try (Connection application = store.connect()) {
            application.setAutoCommit(false);
            backend.join(application).raiseFence("b", "one", TOKEN);
            backend.join(application).raiseFence("b", "two", TOKEN);
            application.commit();
        }

        assertThat(topics(pages(admin, TopicFilter.ALL, 1))).containsExactly("a", "b", "c");
        assertThat(answer(admin.describe("b")).orElseThrow().head()).isEqualTo(Version.ABSENT);
        assertThat(answer(admin.listFences("b", null, 10)).tokens()).containsOnlyKeys("one", "two");
        assertThat(answer(admin.load(part("b", List.of(write(LOADED, 0)))))).isFalse();
    }

    @Test
    void listingSkipsOtherPrefixesAndDroppedTopicsWithoutRevealingThem() {
        StoreAdmin shop =
                open(store.builder(server.port()).prefix("shop")).admin().orElseThrow();
        addTopics("dropped secret", 300);
        addTopics("shop|secret", 300);
        List<String> own = List.of("dropped", "dropped-", "shop", "shopz", "z");
        own.forEach(topic -> commit(backend, topic, Mutation.put("a", VALUE)));

        List<TopicListing> pages = pages(admin, TopicFilter.ALL, 10);

        assertThat(topics(pages)).isEqualTo(own);
        assertThat(pages).extracting(TopicListing::next).containsExactly("dropped!", "shop}", null);
        assertThat(topics(pages(shop, TopicFilter.ALL, 70))).hasSize(300).allMatch(name -> name.startsWith("secret"));
        assertThat(answer(shop.describe("z"))).isEmpty();
    }

    @Test
    void searchVisitsABoundedNumberOfNames() {
        addTopics("topic-", 4_500);

        List<TopicListing> pages = pages(admin, new TopicFilter("", "-999"), 10);

        assertThat(pages).hasSize(3);
        assertThat(topics(pages)).containsExactly("topic-999");
    }

    @Test
    void logWithAGapInsideAPartIsRejected() {
        Change first = write(LOADED, 0);

        for (Change second : List.of(write(new Version(1_000, 3, 9), -5), write(new Version(1_000, 2, 9), 4))) {
            assertThatThrownBy(() -> answer(admin.load(part("broken", List.of(first, second)))))
                    .isInstanceOf(RejectedException.class)
                    .hasMessageContaining("gap");
        }
        assertThat(answer(admin.describe("broken"))).isEmpty();
    }

    @Test
    void topicThatIsLoadedAfterADropAcceptsCommits() {
        store.execute("UPDATE sync_store SET dropped_epoch = sync_now()");
        answer(admin.load(part("restored", List.of(write(LOADED, 0)))));

        Commit commit = Commit.of("restored", new RequestId(1, 1), LOADED, List.of(), List.of(Mutation.delete("a")));

        assertThat(answer(backend.commit(commit)).head().revision()).isEqualTo(2);
    }

    @Test
    void failoverDoesNotReuseAMinimumThatIsAheadOfTheClock() {
        commit(backend, "lock", Mutation.put("a", VALUE));
        answer(admin.raiseEpoch(1L << 50));
        Runnable rewind = store.remember();
        Version lost = commit(backend, "lock", Mutation.put("a", VALUE));

        rewind.run();
        store.execute("UPDATE sync_topic SET incarnation = 0");

        assertThat(commit(backend, "lock", Mutation.put("a", VALUE))).isGreaterThan(lost);
    }

    @Test
    void privilegesOfTheManualSufficeAtAnyIsolationLevel() {
        String user = store.schema() + "_user";
        store.execute("""
                CREATE USER %1$s;
                ALTER USER %1$s SET default_transaction_isolation = 'serializable';
                GRANT USAGE ON SCHEMA %2$s TO %1$s;
                GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA %2$s TO %1$s""".formatted(user, store.schema()));
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setUrl(server.url("postgres"));
        source.setUser(user);
        StoreAdmin limited = open(JdbcSyncBackend.builder(source).schema(store.schema()))
                .admin()
                .orElseThrow();

        answer(limited.raiseEpoch(1L << 50));
        assertThat(answer(limited.load(part("restored", List.of(write(LOADED, 0))))))
                .isTrue();

        assertThat(topics(pages(limited, TopicFilter.ALL, 10))).containsExactly("restored");
        assertThat(answer(limited.describe("restored")).orElseThrow().entries()).isOne();
        assertThat(answer(limited.peek("restored", Selection.keys("a"), 1)).entries())
                .hasSize(1);
        assertThat(answer(limited.listFences("restored", null, 1)).tokens()).isEmpty();
        assertThat(commit(backend, "new", Mutation.put("a", VALUE)).epoch()).isEqualTo(1L << 50);
    }

    private JdbcSyncBackend open(JdbcSyncBackend.Builder builder) {
        JdbcSyncBackend client = builder.withoutSweeps().build();
        clients.add(client);
        return client;
    }

    private void addTopics(String prefix, int count) {
        store.execute("""
                INSERT INTO sync_topic (topic, revision, epoch, next_epoch, base_epoch, incarnation, used_at)
                SELECT '%s' || n, 1, 1, 1, 1, 1, 1 FROM generate_series(1, %d) n""".formatted(prefix, count));
    }

    private Version commit(SyncBackend client, String topic, Mutation mutation) {
        return answer(client.commit(request(topic, mutation))).head();
    }

    private Commit request(String topic, Mutation... mutations) {
        return Commit.of(topic, new RequestId(1, ++sequence), Version.ABSENT, List.of(), List.of(mutations));
    }

    private static Change write(Version version, long previousLink) {
        return new Change(
                version, previousLink, "a", Version.ABSENT, VALUE, Change.Cause.WRITE, new RequestId(2, 1), 0, 1);
    }

    /** Returns a complete topic. It names its entry twice, which the contract allows. */
    private static TopicPart part(String topic, List<Change> log) {
        Entry entry = new Entry("a", VALUE, LOADED, null);
        return new TopicPart(
                topic,
                0,
                true,
                TopicOptions.defaults(),
                Version.ABSENT,
                log,
                List.of(entry, entry),
                List.of(),
                Map.of());
    }

    private static List<TopicListing> pages(StoreAdmin admin, TopicFilter filter, int limit) {
        List<TopicListing> pages = new ArrayList<>();
        String cursor = null;
        do {
            pages.add(answer(admin.listTopics(filter, cursor, limit)));
            cursor = pages.get(pages.size() - 1).next();
        } while (cursor != null);
        return pages;
    }

    private static List<String> topics(List<TopicListing> pages) {
        return pages.stream().flatMap(page -> page.topics().stream()).toList();
    }
}
