package io.distsync.transaction.jdbc;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.error.NotAppliedException;
import io.distsync.error.StaleTokenException;
import io.distsync.error.SyncException;
import io.distsync.event.AppendResult;
import io.distsync.event.EventStore;
import io.distsync.event.Expected;
import io.distsync.event.NewEvent;
import io.distsync.event.RecordedEvent;
import io.distsync.event.WrongVersionException;
import io.distsync.lease.Fence;
import io.distsync.lease.FencingToken;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.transaction.jdbc.Bank.Booked;
import io.distsync.version.Version;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the results of staged appends, and their locks. */
@ServerTest
class StagedAppendsTest extends StagingTestBase {

    private static Expected holder(long token) {
        return Expected.any().withFence(Fence.of("holder", new FencingToken(1, token)));
    }

    @ParameterizedTest
    @MethodSource("levels")
    @DisplayName("T21: an open transaction delays no other stream, reader or subscriber")
    void openTransactionDelaysNothingElse(String level) throws Exception {
        List<Object> received = new CopyOnWriteArrayList<>();
        events.subscribe(Version.ABSENT, event -> received.add(event.data().amount()), received::add);
        try (Open slow = new Open(level);
                Open fast = new Open(level)) {
            slow.tx.stage(slow.store, "slow", holder(1), booked(4));
            CompletableFuture<AppendResult> waiting = events.appendAsync("slow", Expected.any(), booked(6));
            events.append("ordinary", holder(1), booked(1));
            fast.tx.stage(fast.store, "fast", holder(1), booked(2));
            slow.stage("slow", 5);
            fast.stage("fast", 3);
            fast.commit();

            eventually().until(() -> received.equals(List.of(1, 2, 3)));
            assertThat(events.version("slow")).isZero();
            assertThat(waiting).isNotDone();
            slow.commitAndDie();
            assertThat(waiting.get().version()).isEqualTo(3);
        }
        eventually().until(() -> received.equals(List.of(1, 2, 3, 4, 5, 6)));
    }

    @ParameterizedTest
    @MethodSource("levels")
    @DisplayName("T17: a transaction waits for its stream, and continues its latest version")
    void expectationAppliesToLatestVersion(String level) throws Exception {
        try (Open early = new Open(level)) {
            events.append("a", Expected.absent(), booked(1));
            stageAndDie("a", 2);

            assertThatThrownBy(() -> early.tx.stage(early.store, "a", Expected.version(1), booked(0)))
                    .isInstanceOf(WrongVersionException.class);
            assertThat(early.tx.stage(early.store, "a", Expected.version(2), booked(3)))
                    .isEqualTo(3);
            Future<Long> next = threads.submit(() -> stageAndDie("a", 4));
            awaitBlockedSession();
            early.commitAndDie();
            assertThat(next.get()).isEqualTo(4);
        }
        assertThatThrownBy(() -> events.append("a", Expected.version(1), booked(0)))
                .isInstanceOf(WrongVersionException.class);
        assertThat(all()).containsExactly(1, 2, 3, 4);
    }

    @ParameterizedTest
    @MethodSource("levels")
    @DisplayName("V2: event ids are recognised before the commit, before the move and after it")
    void idsAreRecognised(String level) throws Exception {
        List<NewEvent<Booked>> many = IntStream.range(0, 130)
                .mapToObj(i -> NewEvent.of("id-" + i, new Booked(i)))
                .toList();
        for (int round = 0; round < 3; round++) {
            try (Open open = new Open(level)) {
                for (int call = 0; call < 2; call++) {
                    assertThat(open.tx.stageOnce(open.store, "any", Expected.any(), many))
                            .isEqualTo(130);
                    assertThat(open.tx.stageOnce(open.store, "exact", Expected.absent(), many))
                            .isEqualTo(130);
                }
                assertThatThrownBy(() -> open.tx.stageOnce(open.store, "any", Expected.any(), many.subList(0, 1)))
                        .hasMessageContaining("already appended");
                open.commitAndDie();
            }
            if (round == 1) {
                assertThat(events.appendOnce("any", Expected.any(), many).version())
                        .isEqualTo(130);
            }
        }
        assertThat(all()).hasSize(260);
    }

    @ParameterizedTest
    @MethodSource("levels")
    @DisplayName("T12: a savepoint undoes staged appends, their ids and their locks")
    void savepointUndoesAppends(String level) throws Exception {
        try (Open open = new Open(level)) {
            open.stage("a", 1);
            open.run("SAVEPOINT s");
            open.tx.stageOnce(open.store, "a", Expected.any(), List.of(NewEvent.of("id", new Booked(0))));
            open.stage("b", 0);
            assertThat(open.tx.version(open.store, "a")).isEqualTo(2);
            events.append("unlocked", Expected.absent(), booked(-2));
            open.run("ROLLBACK TO s");
            events.append("b", Expected.absent(), booked(-1));

            assertThat(open.stage("b", 2)).isEqualTo(2);
            assertThat(open.tx.stageOnce(open.store, "a", Expected.any(), List.of(NewEvent.of("id", new Booked(3)))))
                    .isEqualTo(2);
            open.commit();
        }
        assertThat(all()).containsExactly(-2, -1, 1, 2, 3);
    }

    @ParameterizedTest
    @MethodSource("levels")
    @DisplayName("V30: a newer holder waits for the staged append of an older one, and follows it")
    void newerHolderFollows(String level) throws Exception {
        try (Open old = new Open(level);
                Open late = new Open(level)) {
            old.tx.stage(old.store, "a", holder(1), booked(1));
            CompletableFuture<AppendResult> newer = events.appendAsync("b", holder(2), booked(2));
            awaitBlockedSession();
            old.commitAndDie();
            newer.get();

            assertThatThrownBy(() -> late.tx.stage(late.store, "c", holder(1), booked(0)))
                    .isInstanceOf(StaleTokenException.class);
            assertThatIllegalStateException().isThrownBy(() -> late.tx.stage(late.store, "c", holder(3), booked(0)));
            late.tx.stage(late.store, "c", holder(2), booked(3));
            late.commitAndDie();
        }
        assertThatThrownBy(() -> events.append("b", holder(1), booked(0))).isInstanceOf(StaleTokenException.class);
        assertThat(all()).containsExactly(1, 2, 3);
    }

    @Test
    @DisplayName("T18: a locking append fails if its snapshot misses a staged append")
    void oldSnapshotCannotOvertake() throws Exception {
        events.append("a", Expected.absent(), booked(1));
        try (Open frozen = new Open("REPEATABLE READ")) {
            stageAndDie("a", 2);

            assertThatThrownBy(() -> frozen.tx.append(frozen.store, "b", Expected.any(), booked(0)))
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContaining("could not serialize");
        }
        assertThat(all()).containsExactly(1, 2);
    }

    @ParameterizedTest
    @MethodSource("levels")
    @DisplayName("T2: a transaction reads its staged events, and can mix both forms")
    void readsOwnEvents(String level) throws Exception {
        stageAndDie("account", 1);
        try (Open open = new Open(level)) {
            open.stage("account", 2);
            List<RecordedEvent<Booked>> seen = open.tx.read(open.store, "account", 0, 10);
            open.tx.handle(open.store.aggregates(Bank.ACCOUNT), "account", -3);
            open.stage("account", 4);
            open.commit();

            assertThat(events.read("account", 0, 2)).isEqualTo(seen);
        }
        assertThat(all()).containsExactly(1, 2, -3, 4);
    }

    @Test
    @DisplayName("T4: the lock of an event store also keeps staged appends out")
    void lockCoversAllStreams() throws Exception {
        try (Open open = new Open()) {
            open.tx.lock(List.of(), List.of(open.store));
            Future<Long> staged = threads.submit(() -> stageAndDie("a", 2));
            awaitBlockedSession();
            open.tx.append(open.store, "a", Expected.absent(), booked(1));
            open.commit();

            assertThat(staged.get()).isEqualTo(2);
        }
    }

    @Test
    @DisplayName("T9: a write fails at once if its thread has locked the stream")
    void threadDoesNotWaitForItself() throws Exception {
        try (Open open = new Open();
                Connection inner = server.dataSource(database).getConnection()) {
            inner.setAutoCommit(false);
            JdbcTransactions nested = JdbcTransactions.of(open.service, backend);
            open.stage("a", 1);

            assertThatIllegalStateException().isThrownBy(() -> open.store.append("a", Expected.any(), booked(0)));
            assertThatIllegalStateException()
                    .isThrownBy(
                            () -> nested.execute(inner, tx -> tx.stage(open.store, "a", Expected.any(), booked(0))));
            assertThatIllegalStateException()
                    .isThrownBy(
                            () -> nested.execute(inner, tx -> tx.append(open.store, "b", Expected.any(), booked(0))));
            nested.execute(inner, tx -> tx.stage(open.store, "b", Expected.any(), booked(2)));
        }
        assertThat(all()).containsExactly(2);
    }

    @Test
    @DisplayName("T7: an aborted transaction with a staged append fails its commit")
    void abortedTransactionFails() throws Exception {
        try (Open open = new Open()) {
            open.stage("a", 1);
            assertThatThrownBy(() -> open.run("SELECT 1 / 0")).isInstanceOf(SQLException.class);

            assertThatThrownBy(open::commit).isInstanceOf(NotAppliedException.class);
        }
    }

    @Test
    @DisplayName("T21: ordinary writes to a locked stream time out, but an erasure succeeds")
    void lockedStreamTimesOut() throws Exception {
        events.append("a", Expected.absent(), booked(1));
        try (Open open = new Open();
                SyncService hasty = SyncService.builder(backend)
                        .timeout(Duration.ofSeconds(1))
                        .build();
                EventStore<Booked> store = Bank.open(hasty, name)) {
            open.stage("a", 2);

            assertThatThrownBy(() -> store.append("a", Expected.any(), booked(0)))
                    .isInstanceOf(SyncException.class);
            assertThatThrownBy(() -> store.deleteStream("a", Expected.any())).isInstanceOf(SyncException.class);
            assertThat(events.erase("a", 1)).isTrue();
            open.commitAndDie();
        }
        assertThat(all()).containsExactly(2);
    }

    @ParameterizedTest
    @MethodSource("levels")
    @DisplayName("T17: a cohort cannot extend a locked stream")
    void cohortIsSealed(String level) throws Exception {
        Supplier<List<CompletableFuture<AppendResult>>> round = () -> IntStream.range(0, 12)
                .mapToObj(i -> events.appendAsync("s" + i, Expected.any(), booked(0)))
                .toList();
        String pointers = "SELECT count(*) FROM sync_entry WHERE topic = 'shop|events:" + name
                + "' AND payload LIKE '_M%' AND key LIKE '_e_2_:_s_5%'";
        eventually().until(() -> {
            round.get().forEach(CompletableFuture::join);
            return !"0".equals(server.query(database, pointers));
        });
        try (Open open = new Open(level)) {
            long version = open.stage("s5", 1);
            List<CompletableFuture<AppendResult>> others = new ArrayList<>(round.get());
            CompletableFuture<AppendResult> member = others.remove(5);
            others.forEach(CompletableFuture::join);
            open.commitAndDie();

            assertThat(member.get().version()).isEqualTo(version + 1);
            assertThat(amounts(events.read("s5", version - 2, 10))).containsExactly(0, 1, 0);
        }
    }
}
