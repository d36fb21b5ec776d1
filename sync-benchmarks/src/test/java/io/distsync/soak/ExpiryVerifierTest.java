package io.distsync.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.MapChange;
import io.distsync.Versioned;
import io.distsync.backend.Change.Cause;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Feeds the listener of the expiring entries with the changes of a faulty store. */
class ExpiryVerifierTest {

    private static final long PAST = System.nanoTime() - Duration.ofDays(1).toNanos();
    private static final long FUTURE = System.nanoTime() + Duration.ofDays(1).toNanos();
    private static final Version CREATED = new Version(1, 1, 1);
    private static final Version REMOVED = new Version(1, 2, 2);

    @SuppressWarnings("NullAway") // these tests need no servers
    private final RunContext context = new RunContext(Plan.of(Plan.Mode.REDIS, Duration.ofMinutes(1), 1), null);

    private final ExpiryVerifier verifier = new ExpiryVerifier(context, "a");

    @Test
    void detectsEarlyExpiry() {
        create(FUTURE);
        remove(Cause.EXPIRED, FUTURE);

        assertViolation("ms early");
    }

    @Test
    void detectsExpiryThatArrivesAsADelete() {
        create(PAST);
        remove(Cause.DELETE, PAST);

        assertViolation("arrived as DELETE");
    }

    @Test
    void detectsWrongPreviousValue() {
        create(PAST);
        remove(Cause.EXPIRED, PAST - 1);

        assertViolation("came with the previous value");
    }

    @Test
    void detectsMissingExpiryUnlessAResetExcusesIt() {
        create(PAST);
        verifier.expect(List.of("excused"), PAST);
        verifier.onReset(CREATED, REMOVED);
        remove(Cause.EXPIRED, PAST);
        assertThat(verifier.hasReceivedAll()).isTrue();

        verifier.expect(List.of("missing"), PAST);
        verifier.checkOverdue();

        assertThat(verifier.hasReceivedAll()).isFalse();
        assertViolation("the expiry of missing has not arrived");
    }

    private void create(long deadline) {
        verifier.onChange(
                new MapChange<>("key", new Versioned<>(deadline, CREATED, true), Version.ABSENT, Cause.WRITE), null);
    }

    private void remove(Cause cause, long previous) {
        verifier.onChange(new MapChange<>("key", new Versioned<>(0L, REMOVED, false), CREATED, cause), previous);
    }

    private void assertViolation(String text) {
        assertThat(context.violations().reasons()).singleElement().asString().contains(text);
    }
}
