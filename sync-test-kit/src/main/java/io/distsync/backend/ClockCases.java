package io.distsync.backend;

import static io.distsync.backend.Answers.answer;
import static io.distsync.testsupport.prerequisite.Prerequisite.CONNECTION;
import static io.distsync.testsupport.prerequisite.Prerequisite.SECOND_CLIENT;
import static io.distsync.testsupport.prerequisite.Prerequisite.SILENCE;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.error.BackendUnavailableException;
import io.distsync.error.NotAppliedException;
import io.distsync.testsupport.prerequisite.Needs;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A backend that reports no clock passes these cases. They ignore the clock of the test, because a fixture may set its own. */
abstract class ClockCases {

    /** The servers of one store may have different clocks. */
    private static final Duration TOLERANCE = Duration.ofSeconds(1);

    @Test
    @Needs(SECOND_CLIENT)
    @DisplayName("B61: all clients read the same clock, or none does")
    void clientsReadTheSameClock(StoreUnderTest store) {
        Optional<Instant> before = readWithRetries(store.client());
        Optional<Instant> reading = readWithRetries(store.open());
        Optional<Instant> after = readWithRetries(store.client());

        assertThat(reading.isPresent()).isEqualTo(before.isPresent()).isEqualTo(after.isPresent());
        reading.ifPresent(time -> assertThat(time)
                .isBetween(
                        before.orElseThrow().minus(TOLERANCE),
                        after.orElseThrow().plus(TOLERANCE)));
    }

    @Test
    @Needs(CONNECTION)
    @DisplayName("B61: a read of the clock is not applied during an outage, and succeeds afterwards")
    void readFailsDuringOutage(StoreUnderTest store) {
        SyncBackend client = store.client();
        if (readWithRetries(client).isEmpty()) {
            return;
        }

        store.cut(client);
        assertNotApplied(client.readClock());
        store.heal(client);

        assertThat(readWithRetries(client)).isPresent();
    }

    @Test
    @Needs(SILENCE)
    @DisplayName("B61: a read of the clock on a half-open connection ends as not applied")
    void readFailsOnHalfOpenConnection(StoreUnderTest store) {
        SyncBackend client = store.client();
        if (readWithRetries(client).isEmpty()) {
            return;
        }
        store.skipTopicInvariants();

        store.silence(client);
        assertNotApplied(client.readClock());
        store.heal(client);
    }

    @Test
    @DisplayName("B61: a read of the clock is not applied after the backend is closed")
    void readFailsAfterClose(StoreUnderTest store) {
        SyncBackend client = store.client();
        if (readWithRetries(client).isEmpty()) {
            return;
        }
        store.skipTopicInvariants();

        client.close();

        assertNotApplied(client.readClock());
    }

    private static void assertNotApplied(CompletionStage<?> read) {
        assertThatThrownBy(() -> answer(read)).isInstanceOf(NotAppliedException.class);
    }

    private static Optional<Instant> readWithRetries(SyncBackend client) {
        return eventually()
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(BackendUnavailableException.class)
                .until(() -> answer(client.readClock()), reading -> true);
    }
}
