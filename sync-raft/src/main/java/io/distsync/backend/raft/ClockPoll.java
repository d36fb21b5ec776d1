package io.distsync.backend.raft;

import io.distsync.backend.raft.internal.disk.Peer;
import java.time.Clock;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** One read of the wall clocks of the voters. It ends when {@link ClockRule} is settled or all voters have replied. */
final class ClockPoll {

    /* Threads. Replies arrive on any thread. The monitor guards the counts and the readings. */

    /** Unlike a {@code TimeSource}, this clock follows corrections of the system's time. */
    static final Clock SYSTEM_CLOCK = Clock.systemUTC();

    private final int voters;
    private final Map<String, Instant> readings = new HashMap<>();
    private int replies;

    private ClockPoll(int voters) {
        this.voters = voters;
    }

    /**
     * Asks all voters at once.
     *
     * @param ask sends a {@link Request.Term}; its stage must complete normally within a bounded time
     */
    static CompletionStage<Optional<Instant>> take(List<Peer> voters, Function<Peer, CompletionStage<Reply>> ask) {
        ClockPoll poll = new ClockPoll(voters.size());
        CompletableFuture<ClockRule> outcome = new CompletableFuture<>();
        for (Peer voter : voters) {
            ask.apply(voter).thenAccept(reply -> poll.add(voter, reply).ifPresent(outcome::complete));
        }
        return outcome.thenApply(rule -> Optional.of(rule.decide()));
    }

    /** Records a reply, and returns all replies if the poll has ended. */
    private synchronized Optional<ClockRule> add(Peer voter, Reply reply) {
        replies++;
        if (reply instanceof Reply.Term term) {
            readings.put(voter.name(), term.clock());
        }
        ClockRule rule = new ClockRule(voters, Map.copyOf(readings));
        return replies == voters || rule.isSettled() ? Optional.of(rule) : Optional.empty();
    }
}
