package io.distsync.backend.jdbc;

import static io.distsync.backend.jdbc.Contention.COUNT;
import static io.distsync.backend.jdbc.Contention.inThread;
import static io.distsync.backend.jdbc.Contention.join;
import static io.distsync.backend.jdbc.Contention.place;
import static io.distsync.backend.jdbc.Contention.put;
import static io.distsync.testsupport.wait.Waits.eventually;
import static java.sql.Connection.TRANSACTION_READ_COMMITTED;
import static java.sql.Connection.TRANSACTION_REPEATABLE_READ;
import static java.sql.Connection.TRANSACTION_SERIALIZABLE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.backend.Check;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Turns.Place;
import io.distsync.lease.Fence;
import io.distsync.lease.FencingToken;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.transaction.SyncTransaction;
import io.distsync.transaction.jdbc.JdbcTransactions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how joined writes give way to places. The clock of the store stands still, so no wait ends by itself. */
@ServerTest
class JoinedTurnsTest {

    private final PostgresServer server = PostgresServer.shared();
    private final JdbcFixture store = new JdbcFixture(server, server.createDatabase());
    private final JdbcSyncBackend node =
            store.builder(server.port()).withoutSweeps().build();
    private final SyncService service = Contention.service(node);
    private final JdbcTransactions transactions = JdbcTransactions.of(service, node);

    @BeforeEach
    void createTheState() {
        service.send(COUNT, 0L);
    }

    @AfterEach
    void close() {
        store.execute("UPDATE clock SET now = now + 1000");
        service.close();
        node.close();
        store.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"update", "send", "lock", "fence"})
    @DisplayName("S38: a joined write waits for the earlier places, and not for later ones")
    void joinedWriteWaitsForEarlierPlacesOnly(String first) {
        request(place(1, ""));
        CompletableFuture<Long> joined = inThread(() -> transact(TRANSACTION_READ_COMMITTED, tx -> {
            switch (first) {
                case "send" -> tx.send(COUNT, 7L);
                case "lock" -> tx.lock(COUNT);
                case "fence" -> tx.fence(COUNT, new Fence(Map.of("holder", new FencingToken(1, 1))));
                default -> {}
            }
            return update(tx);
        }));
        awaitWaitingTransaction();
        request(place(2, ""));

        assertThat(join(node.commit(put(1, 7))).head().revision()).isEqualTo(2);

        assertThat(join(joined)).isEqualTo(8);
    }

    @Test
    @DisplayName("S39: an abandoned place delays a joined write by less than a second")
    void waitIsBounded() {
        request(place(1, ""));
        CompletableFuture<Long> joined = updateAt(TRANSACTION_READ_COMMITTED);
        awaitWaitingTransaction();

        store.execute("UPDATE clock SET now = now + 850");

        assertThat(join(joined)).isOne();
    }

    @Test
    @DisplayName("S40: a joined write waits neither for other keys, nor once it holds the head")
    void otherKeysAndPlacesBehindTheTransactionDoNotCount() {
        request(place(1, "other"));

        assertThat(join(inThread(() -> transact(TRANSACTION_READ_COMMITTED, tx -> {
                    update(tx);
                    request(place(2, ""));
                    return update(tx);
                }))))
                .isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {TRANSACTION_REPEATABLE_READ, TRANSACTION_SERIALIZABLE})
    void transactionWithASnapshotGivesWayOnlyToAnOvertakenPlace(int isolation) {
        request(place(1, ""));
        assertThat(join(updateAt(isolation))).isOne();
        assertThat(join(node.commit(put(1, 7, Check.absent(""))))).isInstanceOf(CommitResult.Conflict.class);

        CompletableFuture<Long> second = updateAt(isolation);
        awaitWaitingTransaction();
        join(node.commit(put(1, 7)));

        assertThatThrownBy(() -> join(second)).hasMessageContaining("could not serialize");
        assertThat(join(updateAt(isolation))).isEqualTo(8);
    }

    /** The ordinary function is as slow as it can be: it returns only once it was overtaken, or a transaction waits for it. */
    @Test
    @DisplayName("S38: two loops of joined updates and a loop of ordinary updates all make progress")
    void loopsDoNotStarveEachOther() {
        AtomicBoolean stopped = new AtomicBoolean();
        AtomicLong joined = new AtomicLong();
        List<CompletableFuture<Boolean>> loops = Stream.generate(() -> inThread(() -> {
                    try (Connection connection = store.connect()) {
                        connection.setAutoCommit(false);
                        while (!stopped.get()) {
                            transactions.execute(connection, JoinedTurnsTest::update);
                            joined.incrementAndGet();
                        }
                        return true;
                    }
                }))
                .limit(2)
                .toList();
        try {
            for (int i = 0; i < 5; i++) {
                AtomicInteger attempts = new AtomicInteger();
                service.optimisticUpdate(COUNT, count -> {
                    assertThat(attempts.incrementAndGet()).isLessThan(20);
                    long before = joined.get();
                    eventually().until(() -> joined.get() > before || hasWaitingTransaction());
                    return count + 1;
                });
            }
        } finally {
            stopped.set(true);
        }
        store.execute("UPDATE clock SET now = now + 1000");
        loops.forEach(Contention::join);

        assertThat(joined).hasPositiveValue();
        assertThat(service.fetchLatest(COUNT).orElseThrow().value()).isEqualTo(joined.get() + 5);
    }

    private void request(Place place) {
        join(node.turns().orElseThrow().request(place));
    }

    private void awaitWaitingTransaction() {
        eventually().until(this::hasWaitingTransaction);
    }

    private boolean hasWaitingTransaction() {
        return store.holds(
                "count(*) > 0 FROM pg_stat_activity WHERE datname = current_database() AND wait_event = 'PgSleep'");
    }

    private CompletableFuture<Long> updateAt(int isolation) {
        return inThread(() -> transact(isolation, JoinedTurnsTest::update));
    }

    private long transact(int isolation, JdbcTransactions.Work<Long> work) throws SQLException {
        try (Connection connection = store.connect()) {
            connection.setTransactionIsolation(isolation);
            connection.setAutoCommit(false);
            return transactions.execute(connection, work);
        }
    }

    private static long update(SyncTransaction tx) {
        return tx.update(COUNT, count -> count + 1).value();
    }
}
