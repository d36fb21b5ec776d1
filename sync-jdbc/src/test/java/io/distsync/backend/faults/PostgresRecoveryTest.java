package io.distsync.backend.faults;

import static io.distsync.backend.faults.StoreReader.get;
import static io.distsync.backend.faults.Writes.existing;
import static io.distsync.backend.faults.Writes.put;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.backend.Change;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.FeedState;
import io.distsync.backend.Lease;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.Scope;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.lease.FencingToken;
import io.distsync.lock.LockGrant;
import io.distsync.lock.LockOptions;
import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.postgres.PostgresServer.Replication;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

/** Tests leases, versions and the outcome of single attempts at chosen moments of a fault. */
@ServerTest
@FullBuildTest
class PostgresRecoveryTest {

    private static final String TOPIC = "topic";
    private static final Duration LEASE = Duration.ofMinutes(10);

    private static final class NoOpListener implements ChangeListener {

        @Override
        public void onSnapshot(Page page) {}

        @Override
        public void onChanges(List<Change> changes) {}

        @Override
        public void onReset(Version from, Version to) {}

        @Override
        public void onState(FeedState state) {}
    }

    @AutoClose
    private final PostgresStore store = PostgresStore.launch();

    @Test
    @DisplayName("S11: renewable leases start again after a restart, a crash recovery and a promotion")
    void leasesStartAgain() {
        grantOverdueLeases();
        store.kill();
        store.start();
        assertOnlyTheRenewableLeaseSurvives(store);

        grantOverdueLeases();
        store.crashSession();
        assertOnlyTheRenewableLeaseSurvives(store);

        grantOverdueLeases();
        try (PostgresStore standby = store.startStandby(Replication.ASYNCHRONOUS, store.port())) {
            store.kill();
            standby.server().promote();
            assertOnlyTheRenewableLeaseSurvives(standby);
        }
    }

    @Test
    @DisplayName("S11: renewable leases start again after a crash recovery, even if a tool has made all tables logged")
    void leasesStartAgainWithLoggedTables() {
        grantOverdueLeases();
        store.execute("ALTER TABLE sync_grace SET LOGGED; UPDATE sync_grace SET granted_at = sync_now()");
        assertThat(store.number("SELECT sync_needs_grace()::integer")).isZero();

        store.crashSession();

        assertThat(store.number("SELECT sync_needs_grace()::integer")).isOne();
        store.execute("SELECT sync_sweep(1, 1000, 1000)");
        assertThat(store.number("SELECT sync_needs_grace()::integer")).isZero();
    }

    /** Moves the deadlines into the past, as a long outage does. */
    private void grantOverdueLeases() {
        try (SyncBackend backend =
                PostgresStore.builder(store.port()).withoutSweeps().build()) {
            get(backend.commit(put(TOPIC, "renewable", LeaseRule.set("id", LEASE))));
            get(backend.commit(put(TOPIC, "fixed", LeaseRule.fixed(LEASE))));
        }
        store.execute("UPDATE sync_entry SET deadline = sync_now() - 1 WHERE lease IS NOT NULL");
    }

    private static void assertOnlyTheRenewableLeaseSurvives(PostgresStore recovered) {
        try (SyncBackend backend = recovered.open()) {
            assertThat(existing(backend, TOPIC, "renewable", "fixed")).containsExactly("renewable");
            eventually()
                    .until(() -> recovered.number("SELECT count(*) FROM sync_heartbeat('{}') WHERE needs_sweep") == 0);
            assertThat(get(backend.keepAlive(List.of(new Lease(TOPIC, "renewable", "id")))))
                    .isEmpty();

            recovered.execute("UPDATE sync_grace SET granted_at = 0");
            recovered.execute("UPDATE sync_entry SET deadline = sync_now() - 1 WHERE lease IS NOT NULL");
            eventually().until(() -> recovered.number("SELECT count(*) FROM sync_entry WHERE lease IS NOT NULL") == 0);
        }
    }

    @Test
    @DisplayName("S11: a holder keeps its lock through a restart, and nobody else acquires it")
    void holderSurvivesARestart() {
        try (SyncBackend backend = store.open();
                SyncService service = SyncService.using(backend);
                SyncLocks holder = SyncLocks.using(service);
                SyncLocks rival = SyncLocks.using(service)) {
            LockOptions options = LockOptions.defaults().withLease(Duration.ofSeconds(10));
            LockGrant grant = holder.tryLock("lock", BOUND, options).orElseThrow();
            var next = rival.tryLockAsync("lock", BOUND);

            store.kill();
            store.start();

            eventually().until(() -> grant.remaining().compareTo(Duration.ofSeconds(8)) < 0);
            eventually().until(() -> grant.remaining().compareTo(Duration.ofSeconds(8)) > 0);
            assertThat(grant.isValid()).isTrue();
            assertThat(next).isNotDone();
            grant.close();
            assertThat(get(next).orElseThrow().token()).isGreaterThan(grant.token());
        }
    }

    /** The second holder knows nothing of the lost history, so only the server can choose a higher epoch. */
    @Test
    void tokensIncreaseAfterAFailoverHasLostGrants() {
        acquireAndRelease(store);
        try (FaultProxy log = FaultProxy.to(store.port());
                PostgresStore standby = store.startStandby(Replication.ASYNCHRONOUS, log.port())) {
            log.hold();
            FencingToken lost = acquireAndRelease(store);
            store.kill();
            standby.server().promote();

            FencingToken next = acquireAndRelease(standby);

            assertThat(next.version().revision()).isEqualTo(lost.version().revision());
            assertThat(next).isGreaterThan(lost);
        }
    }

    private static FencingToken acquireAndRelease(PostgresStore store) {
        try (SyncBackend backend = store.open();
                SyncService service = SyncService.using(backend);
                SyncLocks locks = SyncLocks.using(service)) {
            return locks.withLock("lock", BOUND, LockGrant::token);
        }
    }

    /** A pooler can lead an open connection to a standby, so each function checks the server. */
    @Test
    @DisplayName("B34: the functions refuse to run on a standby")
    void functionsRefuseAStandby() {
        try (PostgresStore standby = store.startStandby(Replication.ASYNCHRONOUS, store.port())) {
            assertThat(List.of(
                            "sync_read('a', '{}', NULL, NULL, 0)",
                            "sync_history('a', 0, 1, 1)",
                            "sync_renew('{a}', '{a}', '{a}', 1)",
                            "sync_heartbeat('{}')"))
                    .allSatisfy(call -> assertThatThrownBy(() -> standby.execute("SELECT * FROM " + call))
                            .hasMessageContaining("the server is a standby"));
        }
    }

    @Test
    void commitThatOnlyThePrimaryHasStoredHasAnUnknownOutcome() {
        try (FaultProxy log = FaultProxy.to(store.port());
                PostgresStore standby = store.startStandby(Replication.SYNCHRONOUS, log.port());
                SyncBackend backend = PostgresStore.builder(store.port())
                        .timeout(BOUND)
                        .withoutSweeps()
                        .build()) {
            for (String signal : List.of("pg_terminate_backend", "pg_cancel_backend")) {
                log.hold();
                Commit commit = put(TOPIC, signal);
                CompletionStage<CommitResult> attempt = backend.commit(commit);
                eventually().until(() -> store.signal(signal, "wait_event = 'SyncRep'") > 0);
                assertUnknown(attempt);
                assertThat(existing(backend, TOPIC, signal)).isNotEmpty();

                CompletionStage<CommitResult> retry = backend.commit(commit);
                eventually().until(() -> store.sessions("wait_event = 'SyncRep'") > 0);
                log.release();
                assertThat(get(retry)).isInstanceOf(CommitResult.Committed.class);
            }
            assertThat(StoreReader.changes(backend, TOPIC)).hasSize(2);
            eventually().until(() -> standby.number("SELECT count(*) FROM sync_log WHERE sender IS NOT NULL") == 2);
        }
    }

    /** The timeout of a socket limits only reads. This commit is larger than the buffers, so the driver waits in a write. */
    @Test
    void largeCommitOnAHalfOpenConnectionDoesNotBlockItsTopic() {
        int size = 24 << 20;
        try (FaultProxy silent = FaultProxy.to(store.port());
                JdbcSyncBackend backend = PostgresStore.builder(silent.port())
                        .timeout(Duration.ofSeconds(1))
                        .maxPayloadBytes(size)
                        .withoutSweeps()
                        .build()) {
            backend.connect();
            silent.hold();

            assertUnknown(backend.commit(Writes.of(TOPIC, Mutation.put("large", Payload.ofBytes(new byte[size])))));

            silent.release();
            assertThat(get(backend.commit(put(TOPIC, "next")))).isInstanceOf(CommitResult.Committed.class);
        }
    }

    /** The heartbeat names all followed topics, so it can exceed the buffers too. */
    @Test
    void nodeThatFollowsManyTopicsDetectsAHalfOpenConnection() {
        try (FaultProxy silent = FaultProxy.to(store.port())) {
            PGSimpleDataSource dataSource = (PGSimpleDataSource) PostgresStore.dataSource(silent.port());
            dataSource.setSendBufferSize(8_192);
            try (JdbcSyncBackend backend = JdbcSyncBackend.builder(dataSource)
                    .timeout(Duration.ofSeconds(1))
                    .heartbeat(Duration.ofSeconds(3))
                    .sweep(Duration.ofSeconds(3))
                    .build()) {
                eventually().until(() -> backend.info().details().containsKey("feed"));
                eventually().until(() -> store.sessions("state = 'idle' AND query LIKE '%sync_heartbeat%'") > 0);
                silent.hold();
                for (int i = 0; i < 4_000; i++) {
                    var unused =
                            backend.follow("t".repeat(190) + i, Version.ABSENT, Scope.entries(), new NoOpListener());
                }

                eventually().until(() -> backend.info().unreachableSince() != null);

                silent.release();
                eventually().until(() -> backend.info().unreachableSince() == null);
            }
        }
    }

    private static void assertUnknown(CompletionStage<CommitResult> attempt) {
        assertThat(attempt).failsWithin(BOUND).withThrowableThat().withCauseInstanceOf(OutcomeUnknownException.class);
    }
}
