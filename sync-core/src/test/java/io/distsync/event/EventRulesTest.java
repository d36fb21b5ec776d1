package io.distsync.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.distsync.event.Accounts.Booked;
import io.distsync.event.Accounts.Event;
import io.distsync.version.Version;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the parts of the event store that need no store. */
class EventRulesTest {

    @Test
    void everySubtypeOfSealedInterfaceNeedsName() {
        assertThatIllegalArgumentException()
                .isThrownBy(EventTypes.of(Event.class).with("booked", Booked.class)::requireComplete)
                .withMessageContaining("Noted has no type name");
    }

    @Test
    void namesAndClassesAreRegisteredOnce() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Accounts.TYPES.with("again", Booked.class))
                .withMessageContaining("already named 'booked'");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Accounts.TYPES.withUpcaster("booked", Long.class, Booked::new))
                .withMessageContaining("already registered");
    }

    @Test
    void keysSortByNumber() {
        List<Long> numbers = List.of(0L, 9L, 10L, 99L, 100L, 10_000_000_000L, Long.MAX_VALUE);

        assertThat(numbers)
                .map(number -> Keys.chunk("a/b:c", number))
                .isSorted()
                .map(Keys::numberOf)
                .isEqualTo(numbers);
    }

    @Test
    void storedFormatIsStable() {
        assertThat(Keys.chunk("order-7", 12)).isEqualTo("e7:order-7/b12");
        assertThat(StoredEvent.encode("i", "t", 5, Map.of("k", "v"), new byte[] {9}))
                .asHexString()
                .isEqualTo("014C" + "000169" + "000174" + "0000000000000005" + "0001" + "00016B" + "000176" + "09");
        assertThat(IndexItem.encode(Map.of("k", List.of(new byte[1]))))
                .asHexString()
                .isEqualTo("01" + "01" + "00016B" + "01" + "00000135");
        assertThat(Chunk.encode(null, 7, List.of(new byte[] {9})))
                .asHexString()
                .isEqualTo("0100" + "0000000000000007" + "00000001" + "09");
        assertThat(Chunk.position(new Version(1, 2, 3), 1)).isEqualTo(new Version(1, 127, 3));
        assertThat(Checkpoint.parse("1:2:-3:4")).isEqualTo(new Checkpoint(new Version(1, 2, -3), 4));
    }

    @Test
    void projectionStopsWhenTooManyEventsAreParked() {
        Progress progress = Progress.start(1);
        for (int i = 1; i <= Progress.MAX_PARKED + 1; i++) {
            assertThat(progress.halted()).isFalse();
            progress = progress.afterFailure(
                    new ProjectionStatus.FailedEvent("a", i, new Version(1, i, 0), "Exception"), FailurePolicy.PARK);
        }

        assertThat(progress.halted()).isTrue();
        assertThat(progress.omits(new Version(1, Progress.MAX_PARKED, 0))).isTrue();
        assertThat(progress.omits(new Version(1, Progress.MAX_PARKED + 1, 0))).isFalse();
    }

    @Test
    void constraintViolationIsNoOutage() {
        assertThat(Outages.isOutage(new SQLException("duplicate key", "23505"))).isFalse();
        assertThat(Outages.isOutage(new IllegalStateException(new SQLException("deadlock", "40001"))))
                .isTrue();
    }

    @Test
    void failureOfRebuildIsShownOnlyTogetherWithThatRebuild() {
        ProjectionRecord.Report failed = ProjectionRecord.INITIAL
                .report()
                .withGenerations(Progress.start(1), Progress.start(2).asGone());
        ProjectionRecord.Commands outdated = ProjectionRecord.INITIAL.commands();
        ProjectionRecord.Commands requested = outdated.rebuildAfter(1, false);

        assertThat(new ProjectionRecord(requested, failed).state()).isEqualTo(ProjectionStatus.State.FAILED);
        for (var commands : List.of(outdated, requested.cancelRebuild(), requested.rebuildAfter(1, false))) {
            assertThat(new ProjectionRecord(commands, failed))
                    .extracting(ProjectionRecord::state, ProjectionRecord::problem)
                    .containsExactly(ProjectionStatus.State.RUNNING, null);
        }
    }
}
