package io.distsync.boot.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.raft.RaftStatus;
import io.distsync.boot.autoconfigure.StatusSection;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.error.SyncException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how the state of a member and the outcome of a change appear in Actuator. */
class RaftActuatorRulesTest {

    @ParameterizedTest
    @CsvSource({
        "FOLLOWER, true, , UP",
        "LEADER, false, , DEGRADED",
        "LEADER, true, snapshot failed, DEGRADED",
        "DOWN, false, disk full, DOWN"
    })
    void healthReflectsTheMember(
            RaftStatus.Role role, boolean majority, @Nullable String problem, StatusSection.Level level) {
        StatusSection.Report report = new RaftStatusSection(() -> status(role, majority, problem)).health();

        assertThat(report.level()).isEqualTo(level);
        assertThat(report.details().get("problem")).isEqualTo(problem);
    }

    @ParameterizedTest
    @CsvSource({
        "LEADER, 0",
        "MAJORITY, 1",
        "TERM, 7",
        "VOTERS, 1",
        "LAG, 9",
        "APPLIED, 40",
        "SNAPSHOT, 30",
        "PENDING, 2",
        "TOPICS, 5"
    })
    void gaugeReadsItsValue(RaftMeter meter, long value) {
        assertThat(meter.read(status(RaftStatus.Role.FOLLOWER, true, null))).isEqualTo(value);
    }

    @Test
    void failedChangeStatesItsOutcome() {
        assertResponse(new RejectedException("reason"), 409, "not applied");
        assertResponse(new BackendUnavailableException("reason"), 503, "not applied");
        assertResponse(new OutcomeUnknownException("reason"), 504, "unknown");
    }

    private static void assertResponse(SyncException failure, int status, String outcome) {
        var response = SyncRaftEndpoint.respond(() -> CompletableFuture.failedStage(failure));

        assertThat(response.getStatus()).isEqualTo(status);
        assertThat(response.getBody()).isEqualTo(Map.of("outcome", outcome, "message", "reason"));
    }

    private static RaftStatus status(RaftStatus.Role role, boolean majority, @Nullable String problem) {
        List<RaftStatus.Member> members =
                List.of(new RaftStatus.Member("a", "a:1", true, 0), new RaftStatus.Member("b", "b:1", false, 9));
        return new RaftStatus("a", role, "a", 7, 41, 40, 30, majority, true, 2, 5, members, problem);
    }
}
