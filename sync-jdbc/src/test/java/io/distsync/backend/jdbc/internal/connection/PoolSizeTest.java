package io.distsync.backend.jdbc.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.jdbc.internal.postgres.PostgresDialect;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PoolSizeTest {

    private static final long SECOND = 1_000_000_000;

    private final PoolSize size = new PoolSize(true, 0);

    @ParameterizedTest
    @CsvSource({"95, 1, 32", "9, 1, 4", "77, 10, 3", "37, 30, 1", "0, 1, 1"})
    void aBusyPoolTakesItsShareOfTheRoomThatWasMeasuredMeanwhile(int free, int nodes, int expected) {
        size.setRoom(new PostgresDialect.Room(free, nodes));
        size.update(true, 0);
        size.update(false, SECOND);
        assertThat(size.toGrow()).isOne();

        size.setRoom(new PostgresDialect.Room(free, nodes));
        assertThat(size.toGrow()).isEqualTo(expected);

        size.update(false, 6 * SECOND);
        assertThat(size.toKeep()).isOne();
    }

    @ParameterizedTest
    @CsvSource({"9, 1, true, 3", "77, 10, true, 2", "59, 19, true, 1", "37, 30, false, 1"})
    void aWaitConnectionCountsAgainstTheShare(int free, int nodes, boolean affordable, int remaining) {
        size.update(true, 0);
        size.update(true, SECOND);
        size.setRoom(new PostgresDialect.Room(free, nodes));
        assertThat(size.affordsWaitConnection()).isEqualTo(affordable);

        size.setWaitConnection(true);

        assertThat(size.toGrow()).isEqualTo(remaining);
    }

    @Test
    void rareOverlapsDoNotMakeAPoolBusy() {
        for (long now = 0; now < 100 * SECOND; now += SECOND) {
            size.update(true, now);
            size.update(false, now + SECOND / 50);
            assertThat(size.dependsOnRoom()).isFalse();
        }
    }

    @Test
    void aCrowdedServerIsNotMeasuredWithEachHeartbeat() {
        size.update(true, 0);
        size.update(true, SECOND);
        assertThat(size.dependsOnRoom()).isTrue();

        size.setRoom(new PostgresDialect.Room(37, 30));
        assertThat(size.dependsOnRoom()).isFalse();
    }
}
