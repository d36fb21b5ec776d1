package io.distsync.event;

import static io.distsync.event.Accounts.booked;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import io.distsync.SyncService;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.error.RejectedException;
import io.distsync.error.UndecodableStateException;
import io.distsync.event.Accounts.Booked;
import io.distsync.event.Accounts.Event;
import io.distsync.event.States.Release;
import io.distsync.event.internal.format.IndexItem;
import io.distsync.event.internal.format.Origin;
import io.distsync.event.internal.format.Totals;
import io.distsync.event.internal.format.TrimmedStream;
import io.distsync.internal.service.RawTopic;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.random.RandomValues;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/**
 * Compares random histories with a list of amounts for each stream. A load returns the state of that list, or fails
 * because the stream was trimmed. A trim that does not accept a loss keeps every aggregate loadable.
 */
@SlowTest
class AggregateModelTest {

    private static final List<String> STREAMS = List.of("a", "b", "c", "d");
    private static final List<Release<?>> RELEASES = List.of(
            States.BALANCE,
            States.COUNTED,
            States.FROZEN,
            States.BARE,
            States.RETIRED,
            States.RENAMED,
            States.ALIASED,
            States.HIDDEN,
            States.HISTOGRAM);

    record Extended(long amount, long fee) {}

    record Aliased(@JsonAlias("amount") long cents) {}

    record Renamed(long cents) {}

    private final CommitGate gate = new CommitGate();
    private final LocalSyncBackend backend = LocalSyncBackend.create();
    private final SyncService service = SyncService.builder(backend)
            .timeout(Duration.ofSeconds(30))
            .tracing(gate)
            .build();

    @AfterEach
    void close() {
        service.close();
        backend.close();
    }

    @Test
    void aggregatesBehaveLikeListsOfAmounts() {
        RandomTrials.run(40, random -> new History(random).run());
    }

    private static final class Booking {
        final Version position;
        long amount;
        boolean erased;
        boolean trimmed;

        Booking(Version position, long amount) {
            this.position = position;
            this.amount = amount;
        }
    }

    private static final class Account {
        final List<Booking> bookings = new ArrayList<>();
        int deleted;
        boolean isAggregate;

        List<Booking> current() {
            return bookings.subList(deleted, bookings.size());
        }

        boolean isComplete() {
            return current().stream().noneMatch(each -> each.trimmed);
        }

        <S> S state(Release<S> release) {
            S state = release.initial();
            for (Booking each : current()) {
                state = each.erased ? state : release.add().apply(state, each.amount);
            }
            return state;
        }
    }

    private final class History {
        private final RandomValues random;
        private final String name = UUID.randomUUID().toString();
        private final RawTopic topic = new RawTopic(service, "events:" + name, TopicOptions.Retention.changes(20_000));
        private final Map<String, Account> accounts = new HashMap<>();
        private Version trimmed = Version.ABSENT;

        History(RandomValues random) {
            this.random = random;
        }

        void run() {
            for (int deployments = 0; deployments < 4; deployments++) {
                try (EventStore<Event> store = EventStore.open(service, name, Accounts.TYPES)) {
                    new Deployment<>(store, RELEASES.get(random.below(RELEASES.size()))).run();
                }
            }
            assertThat(readAs(Extended.class, Extended::amount)).isEqualTo(retainedAmounts());
            assertThat(readAs(Aliased.class, Aliased::cents)).isEqualTo(retainedAmounts());
            if (!retainedAmounts().isEmpty()) {
                assertThatThrownBy(() -> readAs(Renamed.class, Renamed::cents))
                        .isInstanceOf(UndecodableStateException.class);
            }
            assertNothingRemainsAfterDeletion();
        }

        private <E> List<Long> readAs(Class<E> type, ToLongFunction<E> amount) {
            try (EventStore<E> store =
                    EventStore.open(service, name, EventTypes.of(type).with("booked", type))) {
                return store.readAll(Version.ABSENT, 10_000).stream()
                        .map(event -> amount.applyAsLong(event.data()))
                        .toList();
            }
        }

        private void assertNothingRemainsAfterDeletion() {
            try (EventStore<Event> store = EventStore.open(service, name, Accounts.TYPES)) {
                store.streams(null, 10).forEach(stream -> store.deleteStream(stream, Expected.exists()));
                store.trim(Accounts.fill(store, "z", 1));
            }
            assertThat(topic.map().readAllAsync("").join().entries())
                    .as("three totals, one index entry and the remains of one stream")
                    .hasSize(6);
            assertThat(Totals.of(topic.map().read(Totals.SELECTION).entries()).bytes())
                    .isEqualTo(IndexItem.ENTRY_OVERHEAD + TrimmedStream.remainingBytes(Origin.none("z")));
        }

        private Account account(String stream) {
            return accounts.computeIfAbsent(stream, any -> new Account());
        }

        private List<Booking> untrimmed() {
            return accounts.values().stream()
                    .flatMap(account -> account.bookings.stream())
                    .filter(each -> !each.trimmed)
                    .sorted(Comparator.comparing(each -> each.position))
                    .toList();
        }

        private List<Long> retainedAmounts() {
            return untrimmed().stream()
                    .filter(each -> !each.erased)
                    .map(each -> each.amount)
                    .toList();
        }

        /** One release of the application. */
        private final class Deployment<S> {
            private final EventStore<Event> store;
            private final Release<S> release;
            private final Aggregates<S, Long, Event> aggregates;

            Deployment(EventStore<Event> store, Release<S> release) {
                this.store = store;
                this.release = release;
                this.aggregates = release.on(store, random.of(1, 3, 100));
            }

            void run() {
                for (int steps = random.count(1, 15); steps > 0; steps--) {
                    step(STREAMS.get(random.below(STREAMS.size())));
                    STREAMS.forEach(this::loads);
                    assertThat(Accounts.amounts(store.readAll(Version.ABSENT, 10_000)))
                            .isEqualTo(retainedAmounts());
                    assertThat(store.streams(null, 10))
                            .isEqualTo(STREAMS.stream()
                                    .filter(stream -> !account(stream).current().isEmpty())
                                    .toList());
                }
            }

            private void step(String stream) {
                switch (random.below(14)) {
                    case 0, 1, 2, 3 -> handle(stream);
                    case 4 -> append(stream);
                    case 5 -> appendToSharedEntries();
                    case 6 -> saveSnapshot(stream);
                    case 7 -> storeUnchecked(stream);
                    case 8, 9 -> trim();
                    case 10 -> trimAcceptingLoss();
                    case 11, 12 -> eraseOrRedact(stream);
                    default -> delete(stream);
                }
            }

            /** Returns whether the aggregate can be loaded. */
            private boolean loads(String stream) {
                Account account = account(stream);
                try {
                    Aggregate<S> loaded = aggregates.load(stream);
                    assertThat(describe(loaded.state())).isEqualTo(describe(account.state(release)));
                    assertThat(loaded.version()).isEqualTo(account.bookings.size());
                    return true;
                } catch (EventsGoneException | UndecodableStateException e) {
                    assertThat(account.isComplete()).as(e.getMessage()).isFalse();
                    return false;
                }
            }

            private Object describe(S state) {
                return state instanceof States.Hidden hidden ? hidden.cents() : state;
            }

            private void handle(String stream) {
                if (loads(stream)) {
                    long amount = random.between(1, 5);
                    Version position =
                            aggregates.handle(stream, amount).aggregate().position();
                    account(stream).bookings.add(new Booking(position, amount));
                    account(stream).isAggregate = true;
                }
            }

            private void append(String stream) {
                Version before = store.position();
                store.append(stream, Expected.any(), booked(new long[random.of(1, 2, 70)]));
                recordAfter(before);
            }

            private void appendToSharedEntries() {
                Version before = store.position();
                IntStream.range(0, 5).forEach(i -> gate.append(store, STREAMS, stream -> booked(i)));
                recordAfter(before);
            }

            private void recordAfter(Version position) {
                for (RecordedEvent<Event> event : store.readAll(position, 1_000)) {
                    account(event.stream())
                            .bookings
                            .add(new Booking(event.position(), event.data().amount()));
                }
            }

            /** Returns false if the state was refused. */
            private boolean saveSnapshot(String stream) {
                if (!loads(stream)) {
                    return false;
                }
                account(stream).isAggregate |= !account(stream).current().isEmpty();
                try {
                    aggregates.saveSnapshot(stream);
                    return true;
                } catch (RejectedException e) {
                    assertThat(release).isEqualTo(States.HIDDEN);
                    return false;
                }
            }

            private void storeUnchecked(String stream) {
                Account account = account(stream);
                if (!account.current().isEmpty() && account.isComplete()) {
                    int version = account.bookings.size();
                    AppendResult last = new AppendResult(version, account.bookings.get(version - 1).position);
                    States.storeUnchecked(
                            topic, stream, last, JsonMapper.shared().writeValueAsString(account.state(release)));
                    account.isAggregate = true;
                }
            }

            private void trim() {
                List<Booking> candidates = untrimmed();
                if (candidates.isEmpty()) {
                    return;
                }
                Version through = candidates.get(random.below(candidates.size())).position;
                List<String> loadable = STREAMS.stream()
                        .filter(stream -> account(stream).isAggregate && loads(stream))
                        .toList();
                try {
                    store.trim(through);
                } catch (RejectedException e) {
                    assertThat(accounts.values()).anyMatch(account -> account.isAggregate);
                    if (!STREAMS.stream().allMatch(this::saveSnapshot)) {
                        return;
                    }
                    store.trim(through);
                }
                onTrimmed(through);
                assertThat(loadable).allMatch(this::loads);
            }

            private void trimAcceptingLoss() {
                List<Booking> candidates = untrimmed();
                if (!candidates.isEmpty()) {
                    Version through = candidates.get(random.below(candidates.size())).position;
                    store.trimAcceptingLoss(through);
                    onTrimmed(through);
                }
            }

            private void onTrimmed(Version through) {
                trimmed = through;
                untrimmed().forEach(each -> each.trimmed = !each.position.isNewerThan(through));
                STREAMS.forEach(this::forgetIfRemoved);
            }

            /** A stream in a shared entry can keep its version until a later trim. */
            private void forgetIfRemoved(String stream) {
                Account account = account(stream);
                if (!account.bookings.isEmpty() && store.version(stream) == 0) {
                    assertThat(account.current()).isEmpty();
                    assertThat(account.bookings).allMatch(each -> trimmed.isNewerThan(each.position));
                    accounts.remove(stream);
                }
            }

            private void eraseOrRedact(String stream) {
                Account account = account(stream);
                if (account.bookings.isEmpty()) {
                    return;
                }
                int index = random.below(account.bookings.size());
                Booking booking = account.bookings.get(index);
                boolean exists = index >= account.deleted && !booking.trimmed;
                boolean loadable = loads(stream);
                try {
                    if (random.of(true, false)) {
                        assertThat(store.erase(stream, index + 1)).isEqualTo(exists && !booking.erased);
                        booking.erased |= exists;
                    } else if (store.redact(stream, index + 1, new Booked(9), Map.of())) {
                        assertThat(exists).isTrue();
                        booking.erased = false;
                        booking.amount = 9;
                    } else {
                        assertThat(exists).isFalse();
                    }
                } catch (RejectedException e) {
                    assertThat(account.bookings.get(0).trimmed).isTrue();
                }
                assertThat(loads(stream)).isEqualTo(loadable);
            }

            private void delete(String stream) {
                Account account = account(stream);
                assertThat(store.deleteStream(stream, Expected.version(account.bookings.size())))
                        .isEqualTo(!account.current().isEmpty());
                account.bookings.forEach(each -> each.erased = true);
                account.deleted = account.bookings.size();
                account.isAggregate = false;
                forgetIfRemoved(stream);
            }
        }
    }
}
