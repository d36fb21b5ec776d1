package io.distsync.backend.faults;

import static io.distsync.backend.faults.StoreReader.get;
import static io.distsync.backend.faults.Writes.existing;
import static io.distsync.backend.faults.Writes.put;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.BackendTransaction;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Lease;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.faults.StalledClientProcess.Stall;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.error.BackendUnavailableException;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests the effect of topics that an open transaction or a paused client has locked. */
@ServerTest
@FullBuildTest
class LockedTopicsTest {

    /** Makes a write of a stalled client wait until the test releases an advisory lock. */
    private static final String GATE = """
            CREATE FUNCTION gate() RETURNS trigger LANGUAGE plpgsql SET lock_timeout = 0 AS $$
            BEGIN
                PERFORM pg_advisory_xact_lock_shared(1);
                RETURN NEW;
            END $$;
            CREATE TRIGGER gate BEFORE INSERT ON sync_log FOR EACH ROW WHEN (NEW.topic LIKE '%REPLY') EXECUTE FUNCTION gate()""";

    @AutoClose
    private static PostgresStore store;

    /** One worker and a short timeout turn a long wait behind locked topics into a failure. */
    @AutoClose
    private final JdbcSyncBackend backend = PostgresStore.builder(store.port())
            .connections(1)
            .timeout(Duration.ofMillis(2_500))
            .transactionIdleTimeout(BOUND)
            .build();

    @AutoClose
    private final Processes processes = new Processes();

    @BeforeAll
    static void startServer() {
        store = PostgresStore.launch();
    }

    @Test
    void leasesAreRenewedInALockedTopicAndInOthers() throws SQLException {
        List<Lease> leases = List.of(new Lease("held", "leased", "id"), new Lease("other", "leased", "id"));
        leases.forEach(lease -> get(backend.commit(put(lease.topic(), lease.key(), LeaseRule.set("id", BOUND)))));
        try (Connection connection = PostgresStore.begin(store.port())) {
            backend.join(connection).commit(put("held", "joined"));
            CompletionStage<CommitResult> waiting = backend.commit(put("held", "waiting"));
            long before = store.number("SELECT max(deadline) FROM sync_entry");

            assertThat(get(backend.keepAlive(leases))).isEmpty();
            assertThat(get(backend.keepAlive(leases.subList(0, 1)))).isEmpty();

            assertThat(store.number("SELECT min(deadline) FROM sync_entry")).isGreaterThan(before);
            assertThat(existing(backend, "held", "leased", "joined")).containsExactly("leased");
            assertNotApplied(waiting);
        }
    }

    @Test
    void thirtyLockedTopicsDoNotStallOthers() throws SQLException {
        List<String> topics =
                IntStream.range(0, 30).mapToObj(i -> "locked-" + i).toList();
        try (Connection connection = PostgresStore.begin(store.port())) {
            BackendTransaction transaction = backend.join(connection);
            transaction.lock(topics);
            List<CompletionStage<CommitResult>> waiting = topics.stream()
                    .map(topic -> backend.commit(put(topic, "waiting")))
                    .toList();

            assertThat(get(backend.commit(put("free", "key")))).isInstanceOf(CommitResult.Committed.class);

            waiting.forEach(LockedTopicsTest::assertNotApplied);
        }
        for (String topic : topics) {
            awaitWrite(topic);
            assertThat(existing(backend, topic, "waiting")).isEmpty();
        }
    }

    @Test
    void clientThatIsPausedInATransactionLosesItsTopic() {
        long pid = launch(Stall.BETWEEN_STATEMENTS);
        processes.await(pid, "entry", BOUND);
        processes.pause(pid);

        awaitWrite(Stall.BETWEEN_STATEMENTS.name());

        processes.resume(pid);
        processes.write(pid, "commit");
        assertThat(outcome(pid)).contains("PSQLException");
        assertThat(existing(backend, Stall.BETWEEN_STATEMENTS.name(), StalledClientProcess.KEY))
                .isEmpty();
    }

    /** The server sends a reply before it ends the transaction, and the session does not count as idle meanwhile. */
    @Test
    void clientsThatArePausedDuringALargeReplyLoseTheirTopics() throws SQLException {
        List<String> topics = Stream.of(Stall.JOINED_REPLY, Stall.ORDINARY_REPLY)
                .map(Stall::name)
                .toList();
        Payload large = Payload.ofBytes(new byte[512 << 10]);
        for (int i = 0; i < 24; i++) {
            for (String topic : topics) {
                get(backend.commit(Writes.of(topic, Mutation.put("large-" + i, large))));
            }
        }
        store.execute(GATE);
        List<Long> pids;
        try (Connection gate = PostgresStore.begin(store.port());
                Statement statement = gate.createStatement()) {
            statement.execute("SELECT pg_advisory_xact_lock(1)");
            pids = List.of(launch(Stall.JOINED_REPLY), launch(Stall.ORDINARY_REPLY));
            eventually().until(() -> store.sessions("wait_event = 'advisory'") == 2);
            pids.forEach(processes::pause);
        }
        eventually().until(() -> store.sessions("wait_event = 'ClientWrite'") == 2);

        topics.forEach(this::awaitWrite);

        pids.forEach(processes::resume);
        assertThat(outcome(pids.get(0))).contains("BackendUnavailableException");
        assertThat(outcome(pids.get(1))).contains("OutcomeUnknownException");
        assertThat(existing(backend, topics.get(0), StalledClientProcess.KEY)).isEmpty();
    }

    private long launch(Stall stall) {
        return processes.launch(StalledClientProcess.class, List.of(String.valueOf(store.port()), stall.name()));
    }

    private String outcome(long pid) {
        return processes.await(pid, "outcome", BOUND).detail();
    }

    private void awaitWrite(String topic) {
        eventually()
                .alias("a write to " + topic)
                .ignoreExceptions()
                .until(() -> get(backend.commit(put(topic, "next"))) instanceof CommitResult.Committed);
    }

    private static void assertNotApplied(CompletionStage<CommitResult> commit) {
        assertThat(commit)
                .failsWithin(BOUND)
                .withThrowableThat()
                .withCauseInstanceOf(BackendUnavailableException.class);
    }
}
