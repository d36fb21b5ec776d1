package io.distsync.backend.raft;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.RequestId;
import io.distsync.backend.raft.internal.state.Proposal;
import io.distsync.backend.raft.internal.state.Topics;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.OutcomeUnknownException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ProposerTest {

    private static final long DEADLINE = 100;

    private final List<Proposal> sent = new ArrayList<>();
    private final List<Runnable> loop = new ArrayList<>();
    private long term = 1;
    private CompletableFuture<Reply> reply = completedFuture(new Reply.Unknown("not leader"));

    private final Proposer proposer = new Proposer(
            new LeaderLink() {
                @Override
                public long term() {
                    return term;
                }

                @Override
                public CompletionStage<Reply> send(Request request) {
                    sent.add(((Request.Propose) request).proposal());
                    return reply;
                }
            },
            loop::add);

    @Test
    void entryThatTheNextLeaderCommitsSucceedsWithoutASecondProposal() {
        var result = submit();
        term = 2;
        proposer.tick(0);

        applySent(0);
        applyFirstEntryOf(2);

        assertThat(result).isCompletedWithValue("result");
        assertThat(sent).hasSize(1);
    }

    @Test
    void entryThatALaterTermHasOverwrittenIsProposedAgain() {
        var result = submit();

        applyFirstEntryOf(2);
        applySent(1);

        assertThat(sent).extracting(Proposal::term).containsExactly(1L, 2L);
        assertThat(result).isCompletedWithValue("result");
    }

    @Test
    void unconfirmedEntryHasAnUnknownOutcome() {
        var result = submit();

        proposer.tick(DEADLINE);

        assertThatThrownBy(() -> result.getNow("pending")).hasCauseInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void snapshotMayContainTheEntry() {
        var result = submit();

        proposer.onRestored();
        applyFirstEntryOf(2);

        assertThatThrownBy(() -> result.getNow("pending")).hasCauseInstanceOf(OutcomeUnknownException.class);
        assertThat(sent).hasSize(1);
    }

    @Test
    void refusedCommandIsNotAppliedAndNeverSentAfterItsDeadline() {
        reply = completedFuture(Leadership.NOT_LEADER);
        var result = submit();
        proposer.tick(DEADLINE - 1);

        proposer.tick(DEADLINE);
        applyFirstEntryOf(2);

        assertThatThrownBy(() -> result.getNow("pending")).hasCauseInstanceOf(BackendUnavailableException.class);
        assertThat(sent).hasSize(2);
    }

    @Test
    void immediateRefusalKeepsTheOutcomeKnownAcrossARestore() {
        reply = completedFuture(Leadership.NOT_LEADER);
        var result = submit();

        proposer.onRestored();
        proposer.tick(DEADLINE);

        assertThatThrownBy(() -> result.getNow("pending")).hasCauseInstanceOf(BackendUnavailableException.class);
    }

    @Test
    void refusalOfARemoteLeaderMeansNotApplied() {
        reply = new CompletableFuture<>();
        var result = submit();

        reply.complete(Leadership.NOT_LEADER);
        loop.forEach(Runnable::run);
        proposer.tick(DEADLINE);

        assertThatThrownBy(() -> result.getNow("pending")).hasCauseInstanceOf(BackendUnavailableException.class);
    }

    @Test
    void waitingCommandsShareOneEntry() {
        var results = Stream.generate(this::submit).limit(100).toList();

        applySent(0);
        applySent(4);

        assertThat(sent).extracting(proposal -> proposal.commands().size()).containsExactly(1, 1, 1, 1, 96);
        assertThat(results).filteredOn(CompletableFuture::isDone).hasSize(97);
    }

    private CompletableFuture<Object> submit() {
        Proposer.Call call = new Proposer.Call(new byte[1], DEADLINE, new CompletableFuture<>());
        proposer.submit(call);
        return call.result();
    }

    private void applySent(int index) {
        Proposal proposal = sent.get(index);
        Topics.Effects effects = Topics.Effects.empty(proposal.id());
        proposal.commands().forEach(command -> effects.results().add("result"));
        proposer.onApplied(proposal.term(), effects);
    }

    private void applyFirstEntryOf(long newTerm) {
        term = newTerm;
        proposer.onApplied(newTerm, Topics.Effects.empty(RequestId.NONE));
    }
}
