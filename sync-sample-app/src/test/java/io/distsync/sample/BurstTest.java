package io.distsync.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchRuntimeException;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

import io.distsync.Versioned;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.version.Version;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Tests the response to a burst of 100 increments that stops early. */
class BurstTest {

    private static final Versioned<AppState> WRITTEN = new Versioned<>(new AppState(), new Version(1, 1, 1), true);

    private final RuntimeException notSent = new NotAppliedException("it was not sent");
    private final StateUpdater updater = mock();

    @Test
    void burstWithoutAnyEffectIsNotApplied() throws Exception {
        given(updater.increment(1)).willThrow(notSent);

        assertProblem(503, "not-applied", "0 of 100 increments confirmed, 100 not applied, 0 unknown.");
    }

    @Test
    void confirmedIncrementMakesTheBurstPartlyApplied() throws Exception {
        given(updater.increment(1)).willReturn(WRITTEN).willThrow(notSent);

        assertProblem(503, "partly-applied", "1 of 100 increments confirmed, 99 not applied, 0 unknown.");
    }

    @Test
    void oneLostReplyAmongOtherFailuresMakesTheOutcomeUnknown() throws Exception {
        given(updater.increment(1))
                .willReturn(WRITTEN)
                .willThrow(notSent, new OutcomeUnknownException("the reply was lost"), notSent);

        assertProblem(504, "unknown", "1 of 100 increments confirmed, 98 not applied, 1 unknown.");
    }

    private void assertProblem(int status, String outcome, String counts) throws Exception {
        Burst burst = new Burst(updater, mock());
        try {
            JsonNode problem =
                    ProblemHandlerTest.json(ProblemHandlerTest.responseTo(catchRuntimeException(() -> burst.run(100))));

            assertThat(problem.at("/status").asInt()).isEqualTo(status);
            assertThat(problem.at("/outcome").asString()).isEqualTo(outcome);
            assertThat(problem.at("/detail").asString()).startsWith(counts);
        } finally {
            burst.destroy();
        }
    }
}
