package io.distsync.release;

import static io.distsync.testsupport.wait.Waits.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.PostgresStore;
import io.distsync.testsupport.tier.FullBuildTest;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the release compatibility suite of the log in PostgreSQL mode, and checks the waits in the server. */
@FullBuildTest
class PostgresLayoutReleaseTest extends LogReleaseConformance {

    private static final int BATCH = 20;
    private static final String SLEEPS_FOR_TURN = "wait_event = 'PgSleep' AND query LIKE '%sync_await_turn%'";

    PostgresLayoutReleaseTest() {
        super(PostgresStore.EMPTY);
    }

    /** The commits of a group share a transaction. */
    @Override
    long groupsOf(Node writer) {
        return number("SELECT count(*) - count(DISTINCT xmin::text) FROM sync_log WHERE topic LIKE '" + GROUPED + "%'");
    }

    @Override
    long surplusBytes(String topic) {
        return number("SELECT coalesce(sum(bytes), 0) FROM sync_surplus WHERE topic = '" + topic + "'");
    }

    @Override
    void outdateSurplus(String topic) {
        ((PostgresStore) servers).server().execute("postgres", """
            UPDATE sync_log SET logged_at = 1 WHERE topic = '%1$s';
            UPDATE sync_surplus SET kept_until = 1, due_at = 1 WHERE topic = '%1$s'
            """.formatted(topic));
    }

    /** A node has one connection for waits and closes it after a failure. An idle connection shows its last statement. */
    @Test
    void lockExcludesNodesThatBothWaitInTheServer() {
        AtomicInteger updates = new AtomicInteger();

        eventually("both nodes wait in the server").until(() -> {
            CompletableFuture<Void> first =
                    CompletableFuture.runAsync(() -> published.incrementLocked("guarded", "guard", BATCH));
            current.incrementLocked("guarded", "guard", BATCH);
            first.join();
            updates.addAndGet(2 * BATCH);
            return sessions("state = 'idle' AND query LIKE '%sync_await_removals%'") == 2;
        });

        assertThat(published.stored("guarded")).containsExactly(Map.entry("", updates.toString()));
    }

    /** A wait is short, so the scenario is repeated until the commit falls into it. */
    @ParameterizedTest
    @MethodSource("directions")
    void commitOfOtherNodeEndsAWaitForTheTurn(Node holder, Node waiter) {
        eventually("the wait returns the turn with the new value").until(() -> {
            String state = UUID.randomUUID().toString();
            holder.increment(state, 1);
            holder.requestTurn(state);
            CompletableFuture<Boolean> receivedTurn =
                    CompletableFuture.supplyAsync(() -> "2".equals(waiter.requestTurn(state)));
            eventually().until(() -> receivedTurn.isDone() || sessions(SLEEPS_FOR_TURN) > 0);
            boolean waited = !receivedTurn.isDone();

            holder.writeInTurn(state, 2);

            return receivedTurn.join() && waited;
        });
    }

    private long sessions(String condition) {
        return number("SELECT count(*) FROM pg_stat_activity WHERE " + condition);
    }

    private long number(String query) {
        return Long.parseLong(requireNonNull(((PostgresStore) servers).server().query("postgres", query)));
    }
}
