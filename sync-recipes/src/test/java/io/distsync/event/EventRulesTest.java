package io.distsync.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.distsync.event.Accounts.Booked;
import io.distsync.event.Accounts.Event;
import io.distsync.event.internal.format.AggregateSnapshot;
import io.distsync.event.internal.format.Chunk;
import io.distsync.event.internal.format.Cohort;
import io.distsync.event.internal.format.CohortPointer;
import io.distsync.event.internal.format.EventId;
import io.distsync.event.internal.format.IndexItem;
import io.distsync.event.internal.format.Keys;
import io.distsync.event.internal.format.Run;
import io.distsync.event.internal.format.StoredEvent;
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
        StoredEvent.Content content = new StoredEvent.Content("t", 5, Map.of("k", "v"), new byte[] {9});
        assertThat(StoredEvent.commanded(new EventId.Chosen("i"), content))
                .asHexString()
                .startsWith("0243");
        assertThat(new AggregateSnapshot("s", 3, new Version(4, 5, 6), new byte[] {9}, "h", "o").encode())
                .asHexString()
                .isEqualTo("02" + "0173" + "03" + "040506" + "0109" + "0168" + "016F");
        assertThat(StoredEvent.appended(new EventId.Chosen("i"), content))
                .asHexString()
                .isEqualTo("024C" + "0169" + "0174" + "05" + "01" + "016B" + "0176" + "0109");
        List<Run> runs = List.of(new Run("a", 300, 7, List.of(new byte[] {9})));
        assertThat(IndexItem.encode(Map.of("k", runs))).asHexString().isEqualTo("02" + "01" + "016B" + "01" + "B502");
        assertThat(Chunk.encode(Keys.chunk("a", 300), null, runs))
                .asHexString()
                .isEqualTo("0200" + "08" + "01" + "0109");
        assertThat(Chunk.encode(Keys.sharedChunk("g", 0), null, runs))
                .asHexString()
                .isEqualTo("0200" + "0161" + "AC02" + "08" + "01" + "0109");
        assertThat(new CohortPointer("g", 3).encode()).asHexString().isEqualTo("024D" + "0167" + "03");
        assertThat(Cohort.create().withChunk(new int[] {1, 2}).encode())
                .asHexString()
                .isEqualTo("02" + "02" + "01" + "02010D");
        assertThat(Chunk.position(new Version(1, 2, 3), 1)).isEqualTo(new Version(1, 127, 3));
        assertThat(Checkpoint.parse("1:2:-3:4")).isEqualTo(new Checkpoint(new Version(1, 2, -3), 4, 1));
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

        assertThat(ProjectionRecord.INITIAL.with(requested).with(failed).state())
                .isEqualTo(ProjectionStatus.State.FAILED);
        for (var commands : List.of(outdated, requested.cancelRebuild(), requested.rebuildAfter(1, false))) {
            assertThat(ProjectionRecord.INITIAL.with(commands).with(failed))
                    .extracting(ProjectionRecord::state, ProjectionRecord::problem)
                    .containsExactly(ProjectionStatus.State.RUNNING, null);
        }
    }
}
