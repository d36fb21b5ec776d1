package io.distsync.internal.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.internal.concurrent.MemoryBudget;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WaitingCallsTest {

    private final WaitingCalls calls = new WaitingCalls(new MemoryBudget());

    @Test
    void backlogSharesFewStackTraces() {
        assertThat(Stream.generate(() -> calls.sharedFailure("shed", null))
                        .limit(1_024)
                        .distinct())
                .hasSize(4);
    }

    @Test
    void failureHasItsOwnMessageAndCause() {
        Throwable outage = new IllegalStateException("outage");

        assertThat(calls.sharedFailure("one", null)).hasMessage("one");
        assertThat(calls.sharedFailure("other", null)).hasMessage("other");
        assertThat(calls.sharedFailure("other", outage)).hasCause(outage);
    }
}
