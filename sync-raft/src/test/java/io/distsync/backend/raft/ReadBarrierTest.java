package io.distsync.backend.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.raft.internal.state.StateSnapshot;
import io.distsync.backend.raft.internal.state.Topics;
import io.distsync.error.BackendUnavailableException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class ReadBarrierTest implements LeaderLink {

    private final List<CompletableFuture<Reply>> rounds = new ArrayList<>();
    private long term = 1;
    private Topics topics = new Topics(StateSnapshot.EMPTY);
    private final ReadBarrier barrier =
            new ReadBarrier(this, () -> Optional.of(new ReadBarrier.Local("a~1", term, topics)), Runnable::run);

    @Test
    void overdueReadDoesNotAbortItsRound() {
        var early = read(10);
        var late = read(20);
        rounds.get(0).complete(Leadership.NOT_LEADER);
        barrier.tick(0);
        reply(1, 5);

        barrier.tick(10);
        apply(5);

        assertThatThrownBy(() -> early.getNow(null))
                .hasCauseInstanceOf(BackendUnavailableException.class)
                .hasMessageContaining("lags behind");
        assertThat(late).isCompleted();
        assertThat(rounds).hasSize(2);
    }

    @Test
    void unansweredRoundEndsWithItsLastRead() {
        var early = read(10);
        var late = read(20);

        barrier.tick(10);
        reply(1, 5);
        apply(5);

        assertThat(early).isCompletedExceptionally();
        assertThat(late).isCompleted();
    }

    @Test
    void readDoesNotJoinARoundThatHasStarted() {
        var first = read(10);
        var second = read(10);

        reply(0, 5);
        apply(5);

        assertThat(first).isCompleted();
        assertThat(second).isNotDone();
    }

    @Test
    void newTermRepeatsTheRound() {
        var result = read(10);
        term = 2;

        barrier.tick(0);
        reply(1, 5);
        apply(5);

        assertThat(result).isCompleted();
    }

    private CompletableFuture<ReadBarrier.Current> read(long deadlineNanos) {
        CompletableFuture<ReadBarrier.Current> result = new CompletableFuture<>();
        barrier.submit(deadlineNanos, result);
        return result;
    }

    private void reply(int round, long index) {
        rounds.get(round).complete(new Reply.ReadPoint(index, 0));
    }

    private void apply(long index) {
        topics = new Topics(new StateSnapshot(index, 0, 0, List.of(), Map.of(), List.of()));
        barrier.onApplied();
    }

    @Override
    public long term() {
        return term;
    }

    @Override
    public CompletionStage<Reply> send(Request request) {
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        rounds.add(reply);
        return reply;
    }
}
