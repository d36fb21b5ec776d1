package io.distsync.backend.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.redis.internal.connection.NoServers;
import io.distsync.backend.redis.internal.script.Names;
import io.distsync.backend.redis.internal.script.Sharding;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class DueSlotsTest {

    private static final int SLOT = 7;

    private final DueSlots slots =
            new DueSlots(new NoServers(), new Names("", Sharding.CLUSTER, 0, false), Duration.ofMillis(500));

    @Test
    void slotIsSelectedInTheRoundOfItsDueTime() {
        slots.expect(SLOT, 1_700);

        assertThat(slots.nextRound()).isEmpty();
        assertThat(slots.nextRound()).isEmpty();
        assertThat(slots.nextRound()).containsExactly(SLOT);
        assertThat(slots.nextRound()).isEmpty();
    }

    @Test
    void earliestDueTimeWins() {
        slots.expect(SLOT, 60_000);
        slots.expect(SLOT, 1_000);
        slots.expect(SLOT, 30_000);

        assertThat(slots.nextRound()).isEmpty();
        assertThat(slots.nextRound()).containsExactly(SLOT);
    }

    @Test
    void overdueSlotIsSelectedInTheNextRound() {
        slots.expect(SLOT, 0);

        assertThat(slots.nextRound()).containsExactly(SLOT);
    }

    @Test
    void standaloneSlotIsSelectedInEveryRound() {
        Names names = new Names("", Sharding.NONE, 0, false);
        DueSlots only = new DueSlots(new NoServers(), names, Duration.ofMillis(500));

        assertThat(only.nextRound()).containsExactly(names.slot("any"));
        assertThat(only.nextRound()).containsExactly(names.slot("any"));
    }
}
