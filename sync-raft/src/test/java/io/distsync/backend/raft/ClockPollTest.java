package io.distsync.backend.raft;

import static io.distsync.backend.raft.TestCluster.answer;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.raft.internal.disk.Peer;
import io.distsync.backend.raft.internal.state.Decoder;
import io.distsync.backend.raft.internal.state.Encoder;
import io.distsync.error.BackendUnavailableException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each case lists the voters in the order of their replies. A number is the error of a voter's clock in seconds. */
class ClockPollTest {

    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    @ParameterizedTest
    @CsvSource({
        "7, 7",
        "3 0, 0",
        "31536000 0 2, 2",
        "0 -31536000 2, 0",
        "-50 0 5, 0",
        "5 -5 down, -5",
        "60 down 0, 0",
        "31536000 0 2 4, 2",
        "31536000 31536000 0 2 4, 4",
        "-31536000 -31536000 0 2 4, 0",
        "31536000 down 0 2 4, 2"
    })
    void resultIsTheLatestTimeThatAMajorityHasReached(String voters, long seconds) {
        assertThat(answer(poll(voters))).contains(NOW.plusSeconds(seconds));
    }

    @Test
    void majorityThatAgreesDoesNotWaitForTheOthers() {
        assertThat(poll("0 silent 1")).isCompletedWithValue(Optional.of(NOW));
        assertThat(poll("0 silent 2")).isNotDone();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0 down down", "0 down", "0 0 down down down"})
    void readFailsWithoutAMajority(String voters) {
        assertThatThrownBy(() -> answer(poll(voters)))
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageContaining("voters replied");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0 31536000 down", "0 -31536000 down", "0 61", "0 0 31536000 31536000"})
    void readFailsIfNoMajorityIdentifiesTheWrongClock(String voters) {
        assertThatThrownBy(() -> answer(poll(voters)))
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageContaining("0=" + NOW);
    }

    private static CompletionStage<Optional<Instant>> poll(String voters) {
        List<String> replies = List.of(voters.split(" "));
        List<Peer> peers = IntStream.range(0, replies.size())
                .mapToObj(index -> new Peer(index + "~directory", "", true))
                .toList();
        return ClockPoll.take(peers, peer -> reply(replies.get(peers.indexOf(peer))));
    }

    private static CompletionStage<Reply> reply(String voter) {
        return switch (voter) {
            case "silent" -> new CompletableFuture<>();
            case "down" -> completedFuture(new Reply.Unavailable("down"));
            default -> received(Encoder.encode(new Reply.Term(1, null, NOW.plusSeconds(Long.parseLong(voter)))::write));
        };
    }

    private static CompletionStage<Reply> received(byte[] message) {
        return completedFuture(Reply.read(new Decoder(message)));
    }
}
