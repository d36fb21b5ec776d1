package io.distsync.backend.raft;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Commit;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.RequestId;
import io.distsync.backend.Turns;
import io.distsync.backend.Turns.Place;
import io.distsync.backend.raft.internal.state.Command;
import io.distsync.backend.raft.internal.state.CommandCodec;
import io.distsync.backend.raft.internal.state.LogRecord;
import io.distsync.backend.raft.internal.state.Proposal;
import io.distsync.backend.raft.internal.state.StateSnapshot;
import io.distsync.backend.raft.internal.state.Topics;
import io.distsync.time.VirtualTime;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The members share a log in memory, and apply each entry immediately. */
class RaftTurnsTest {

    private final VirtualTime time = new VirtualTime();
    private final List<LogRecord> log = new ArrayList<>();
    private final Member a = new Member(1);
    private final Member b = new Member(2);
    private final Member c = new Member(3);
    private long term = 1;

    @Test
    void commitHandsTheTurnOnWithoutAnotherEntry() {
        assertThat(a.hasTurn()).isTrue();
        var second = b.request();
        var third = c.request();

        a.commit();

        assertThat(second).isCompletedWithValue(Optional.of(a.topics.entries("topic")));
        assertThat(third).isNotDone();
        assertThat(a.turns.isContended("topic", "key")).isTrue();
        assertThat(log).hasSize(4);
    }

    @Test
    void silentHolderCostsFourRenewalsThatKeepTheOrder() {
        assertThat(a.hasTurn()).isTrue();
        assertThat(b.hasTurn()).isFalse();

        for (int renewal = 1; renewal <= 4; renewal++) {
            time.advance(Turns.MAX_WAIT);
            assertThat(c.hasTurn()).isFalse();
            assertThat(b.hasTurn()).isEqualTo(renewal == 4);
        }
    }

    @Test
    void membersWithDifferentQueuesDoNotWaitForEachOther() {
        assertThat(a.hasTurn()).isTrue();
        assertThat(b.hasTurn()).isFalse();
        assertThat(c.hasTurn()).isFalse();
        b.turns.onRestored();
        a.commit();

        var waiting = c.request();
        assertThat(waiting).isNotDone();

        assertThat(b.hasTurn()).isTrue();
        assertThat(waiting).isCompletedWithValueMatching(Optional::isPresent);
    }

    @Test
    void newTermDropsThePlaces() {
        assertThat(a.hasTurn()).isTrue();
        var waiting = b.request();

        term++;
        append(new Command.Sweep(List.of()));

        assertThat(waiting).isCompletedWithValue(Optional.empty());
        assertThat(b.hasTurn()).isTrue();
    }

    @Test
    void replayRevivesNoPlace() {
        assertThat(a.hasTurn()).isTrue();
        time.advance(Turns.PLACE_LIFETIME);
        append(new Command.Sweep(List.of()));

        b.topics = new Topics(StateSnapshot.EMPTY);
        b.turns.onRestored();
        IntStream.range(0, log.size()).forEach(b::apply);

        assertThat(b.hasTurn()).isTrue();
    }

    @Test
    void stateThatIsBeingReplacedSuppliesNoEntries() {
        assertThat(a.hasTurn()).isTrue();
        var waiting = b.request();

        b.loading = true;
        a.commit();

        assertThat(waiting).isCompletedWithValue(Optional.empty());
        assertThat(b.request()).isCompletedWithValue(Optional.of(a.topics.entries("topic")));
    }

    @Test
    void closingEndsTheWait() {
        assertThat(a.hasTurn()).isTrue();
        var waiting = b.request();

        b.turns.close();

        assertThat(waiting).isDone();
    }

    @Test
    void placeIsASweepWithoutTopicsForEarlierReleases() {
        Command<?> sweep = new Command.Sweep(List.of());
        Topics earlier = new Topics(StateSnapshot.EMPTY);
        earlier.apply(term, 0, entry(sweep));

        assertThat(a.hasTurn()).isTrue();

        assertThat(log.get(0).proposal().commands().get(0)).startsWith(CommandCodec.encode(sweep));
        assertThat(a.topics.snapshot().digest()).isEqualTo(earlier.snapshot().digest());
    }

    private LogRecord entry(Command<?> command) {
        return new LogRecord(
                time.epochMillis(),
                time.epochMillis(),
                new Proposal(term, RequestId.NONE, List.of(CommandCodec.encode(command))));
    }

    @SuppressWarnings("unchecked") // the result comes from the command
    private <R> CompletionStage<R> append(Command<R> command) {
        int index = log.size();
        log.add(entry(command));
        return completedFuture((R)
                Stream.of(a, b, c).map(member -> member.apply(index)).toList().get(0));
    }

    private final class Member {

        final Place place;
        final RaftTurns turns;
        Topics topics = new Topics(StateSnapshot.EMPTY);
        boolean loading;

        Member(long sender) {
            place = new Place("topic", new RequestId(sender, 1), List.of("key"));
            turns = new RaftTurns(
                    RaftTurnsTest.this::append,
                    () -> Optional.of(loading ? new Topics(StateSnapshot.EMPTY) : topics),
                    time);
            turns.onApplied(1, Topics.Effects.empty(RequestId.NONE));
        }

        CompletableFuture<Optional<Page>> request() {
            return turns.request(place).toCompletableFuture();
        }

        boolean hasTurn() {
            return request().getNow(Optional.empty()).isPresent();
        }

        void commit() {
            append(new Command.Write(
                    Commit.of("topic", place.id(), Version.ABSENT, List.of(), List.of(Mutation.add("key", 1)))));
        }

        Object apply(int index) {
            long entryTerm = log.get(index).proposal().term();
            Topics.Effects effects = topics.apply(entryTerm, index, log.get(index));
            turns.onApplied(entryTerm, effects);
            return effects.results().get(0);
        }
    }
}
