package io.distsync.internal.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Check;
import io.distsync.backend.CommitResult;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.CommitResult.Conflict;
import io.distsync.backend.CommitResult.FailedCheck;
import io.distsync.backend.Page;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.internal.call.RetryDelays;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommitStateTest {

    private static final Version HEAD = new Version(1, 7, 0);
    private static final Page NOTHING = new Page(HEAD, List.of(), false);

    private static final Map<String, Throwable> FAILURES = Map.of(
            "no reply", new OutcomeUnknownException("test"),
            "unavailable", new BackendUnavailableException("test"),
            "rejected", new RejectedException("test"),
            "bad argument", new IllegalArgumentException("test"),
            "undeclared", new IllegalStateException("test"));

    private static final Map<String, CommitResult> REPLIES = Map.of(
            "committed", new Committed(HEAD, List.of(), NOTHING),
            "too old", new CommitResult.TooOld(HEAD),
            "version replaced", conflict(Check.versionIs("key", HEAD)),
            "fence raised", conflict(Check.fence("lock", HEAD)),
            "not absent", conflict(Check.absent("key")),
            "not present", conflict(Check.exists("key")));

    @ParameterizedTest
    @CsvSource({
        "no reply,     UNSENT,   UNCERTAIN, UNCERTAIN",
        "unavailable,  UNSENT,   UNSENT,    UNCERTAIN",
        "rejected,     REJECTED, REJECTED,  ABANDONED",
        "bad argument, REJECTED, REJECTED,  ABANDONED",
        "undeclared,   REJECTED, ABANDONED, ABANDONED"
    })
    void failureNeverResolvesAnUncertainCommit(
            String name, CommitState fromUnsent, CommitState fromInFlight, CommitState fromUncertain) {
        Throwable failure = Objects.requireNonNull(FAILURES.get(name));

        assertThat(CommitState.UNSENT.afterFailure(failure)).isEqualTo(fromUnsent);
        assertThat(CommitState.IN_FLIGHT.afterFailure(failure)).isEqualTo(fromInFlight);
        assertThat(CommitState.UNCERTAIN.afterFailure(failure)).isEqualTo(fromUncertain);
    }

    @ParameterizedTest
    @CsvSource({
        "committed,        COMMITTED, COMMITTED",
        "too old,          UNSENT,    ABANDONED",
        "version replaced, UNSENT,    UNSENT",
        "fence raised,     UNSENT,    UNSENT",
        "not absent,       UNSENT,    ABANDONED",
        "not present,      UNSENT,    ABANDONED"
    })
    void commitIsPlannedAgainOnlyIfNoCopyCanBeApplied(
            String name, CommitState fromInFlight, CommitState fromUncertain) {
        CommitResult reply = Objects.requireNonNull(REPLIES.get(name));

        assertThat(CommitState.IN_FLIGHT.afterReply(reply)).isEqualTo(fromInFlight);
        assertThat(CommitState.UNCERTAIN.afterReply(reply)).isEqualTo(fromUncertain);
    }

    @Test
    void everySecondRetryIsDelayedAfterThreeConflicts() {
        assertThat(IntStream.rangeClosed(1, 9)
                        .filter(retry ->
                                !RetryDelays.afterConflict(retry, false).isZero()))
                .containsExactly(4, 6, 8);
        assertThat(RetryDelays.afterConflict(1_000, true)).isBetween(Duration.ofMillis(8), Duration.ofMillis(16));
    }

    private static Conflict conflict(Check check) {
        return new Conflict(
                HEAD, List.of(new FailedCheck(check, null, check instanceof Check.Fence ? HEAD : null)), NOTHING);
    }
}
