package io.distsync.event;

import static io.distsync.event.Accounts.booked;
import static io.distsync.event.Accounts.fill;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.event.Accounts.Event;
import io.distsync.event.internal.format.Origin;
import io.distsync.internal.service.RawTopic;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Lets another node act between any two calls that one node makes to the store. */
@SlowTest
class EventRacesTest {

    private static final Decider<Long, Long, Event> WITH_SNAPSHOTS =
            Accounts.BALANCE.withSnapshots(Long.class, "1", 1_000_000);

    private final LocalSyncBackend backend = LocalSyncBackend.create();
    private volatile Runnable beforeCall = () -> {};
    private final SyncService others = SyncService.builder(backend).build();
    private final SyncService observed = SyncService.builder(new ForwardingSyncBackend(backend) {
                @Override
                public CompletionStage<Page> read(String topic, Selection selection) {
                    beforeCall.run();
                    return super.read(topic, selection);
                }

                @Override
                public CompletionStage<CommitResult> commit(Commit commit) {
                    try {
                        beforeCall.run();
                    } catch (RejectedException e) {
                        return CompletableFuture.failedFuture(e);
                    }
                    return super.commit(commit);
                }
            })
            .timeout(Duration.ofSeconds(40))
            .build();

    private int interruptedCall;
    private boolean interrupted;

    @AfterEach
    void close() {
        observed.close();
        others.close();
        backend.close();
    }

    /** Repeats the scenario with a new event store, until {@link #interleave} has had its turn before every call. */
    private void forEachCall(BiConsumer<EventStore<Event>, EventStore<Event>> scenario) {
        do {
            interruptedCall++;
            interrupted = false;
            once(scenario);
        } while (interrupted);
        assertThat(interruptedCall).isGreaterThan(2);
    }

    private void once(BiConsumer<EventStore<Event>, EventStore<Event>> scenario) {
        String name = UUID.randomUUID().toString();
        beforeCall = () -> {};
        try (EventStore<Event> node = EventStore.open(observed, name, Accounts.TYPES);
                EventStore<Event> other = EventStore.open(others, name, Accounts.TYPES)) {
            scenario.accept(node, other);
        }
    }

    private void interleave(Runnable action) {
        AtomicInteger calls = new AtomicInteger();
        beforeCall = () -> {
            if (calls.incrementAndGet() == interruptedCall) {
                interrupted = true;
                action.run();
            }
        };
    }

    @Test
    void readFromOldestEventOutlastsManyTrims() {
        once((node, other) -> {
            List<Version> positions =
                    IntStream.range(0, 30).mapToObj(i -> fill(other, "a", 1)).toList();
            AtomicInteger trims = new AtomicInteger();
            beforeCall = () -> other.trim(positions.get(Math.min(trims.getAndIncrement(), 24)));

            assertThat(node.readAll(Version.ABSENT, 100)).hasSize(5);
        });
    }

    @Test
    void readFromOldestEventStartsAgainWhenTrimOvertakesIt() {
        forEachCall((node, other) -> {
            Version through = fill(other, "a", 700);
            fill(other, "a", 3);
            interleave(() -> other.trim(through));

            assertThat(node.readAll(Version.ABSENT, 1_000).size()).isIn(3, 703);
        });
    }

    @Test
    void trimThatAnotherTrimOvertakesSucceeds() {
        forEachCall((node, other) -> {
            Version near = fill(other, "a", 70);
            Version far = fill(other, "a", 70);
            AtomicInteger trimmed = new AtomicInteger();
            interleave(() -> trimmed.set((int) other.trim(far)));

            long own = node.trim(near);

            assertThat(own + trimmed.get()).isEqualTo(interrupted ? 140 : 70);
        });
    }

    @Test
    void overtakenReaderLearnsThatEventsWereTrimmed() {
        once((node, other) -> {
            Version first = fill(other, "a", 1);
            other.trim(fill(other, "a", 2));

            assertThatThrownBy(() -> node.readAll(first, 1)).hasMessageEndingWith("they were trimmed");
            assertThatThrownBy(() -> node.read("a", 1, 1)).hasMessageEndingWith("it was trimmed");
        });
    }

    @Test
    void loadUsesSnapshotThatReplacesItsEvents() {
        forEachCall((node, other) -> {
            var accounts = other.aggregates(WITH_SNAPSHOTS);
            fill(other, "a", 1);
            accounts.saveSnapshot("a");
            fill(other, "a", 2);
            interleave(() -> other.trim(accounts.saveSnapshot("a").position()));

            assertThat(node.aggregates(WITH_SNAPSHOTS).load("a").state()).isEqualTo(3);
        });
    }

    @Test
    void loadDuringDeletionSeesAllEventsOrNone() {
        forEachCall((node, other) -> {
            fill(other, "a", 600);
            interleave(() -> other.deleteStream("a", Expected.any()));

            assertThat(node.aggregates(Accounts.BALANCE).load("a").state()).isIn(0L, 600L);
        });
    }

    @Test
    void commandDuringDeletionIsNotDecidedOnDeletedSnapshot() {
        forEachCall((node, other) -> {
            fill(other, "a", 5);
            other.aggregates(WITH_SNAPSHOTS).saveSnapshot("a");
            interleave(() -> other.deleteStream("a", Expected.any()));

            long balance = node.aggregates(WITH_SNAPSHOTS).handle("a", 1L).state();

            assertThat(balance).isEqualTo(interrupted ? 1 : 6);
        });
    }

    @Test
    void failedDeletionIsAtomicForLoadsAndCanBeRepeated() {
        forEachCall((node, other) -> {
            IntStream.range(0, 70).forEach(i -> other.append("a", Expected.any(), booked(1)));
            interleave(() -> {
                throw new RejectedException("the store has failed");
            });
            long expected = 0;
            try {
                node.deleteStream("a", Expected.any());
            } catch (RejectedException notApplied) {
                expected = 70;
            } catch (OutcomeUnknownException partlyErased) {
                assertThat(partlyErased).hasMessageContaining("repeat");
            }

            assertThat(other.aggregates(Accounts.BALANCE).load("a").state()).isEqualTo(expected);
            other.deleteStream("a", Expected.any());
            assertThat(other.readAll(Version.ABSENT, 100)).isEmpty();
        });
    }

    @Test
    void lateSnapshotDoesNotOutliveItsDeletedStream() {
        forEachCall((node, other) -> {
            fill(other, "a", 1);
            interleave(() -> {
                other.deleteStream("a", Expected.any());
                other.trim(fill(other, "later", 1));
            });

            node.aggregates(WITH_SNAPSHOTS).saveSnapshot("a");

            var topic = new RawTopic(others, "events:" + other.name(), TopicOptions.Retention.changes(20_000));
            assertThat(Origin.read(topic.map(), "a").holdsState()).isEqualTo(!interrupted);
        });
    }
}
