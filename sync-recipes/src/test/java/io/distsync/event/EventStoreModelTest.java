package io.distsync.event;

import static io.distsync.event.Accounts.booked;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.event.Accounts.Event;
import io.distsync.event.internal.append.CohortRule;
import io.distsync.internal.service.RawTopic;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.random.RandomValues;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares random appends, erasures, trims and reads with a list, across the boundaries of chunks and pages. */
@SlowTest
class EventStoreModelTest {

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
    void eventStoreBehavesLikeList() {
        RandomTrials.run(25, random -> runTrial(random, List.of("a", "b"), 0));
    }

    @Test
    @FullBuildTest
    void busyStreamsBehaveLikeList() {
        RandomTrials.run(25, random -> runTrial(random, streams(random.of(5, 8, 30)), 10));
    }

    @ParameterizedTest
    @CsvSource({"4, 240, 1", "84, 16, 8", "160, 60, 1"})
    @FullBuildTest
    void fullCohortsAreReadAndTrimmed(int streams, int rounds, int eventsPerAppend) {
        try (EventStore<Event> store = EventStore.open(service, "full", Accounts.TYPES)) {
            for (int round = 0; round < rounds; round++) {
                gate.append(store, streams(streams), stream -> booked(new long[eventsPerAppend]));
            }
            SyncMap<byte[]> map = new RawTopic(service, "events:full", TopicOptions.Retention.changes(20_000)).map();
            assertThat(map.read(Selection.first("g", 1_000)).entries()).hasSizeGreaterThan(CohortRule.FULL_CHUNKS);
            List<RecordedEvent<Event>> all = store.readAll(Version.ABSENT, 100_000);
            List<RecordedEvent<Event>> backwards = new ArrayList<>(store.readBackwards("s3", Long.MAX_VALUE, 1_000));
            Collections.reverse(backwards);

            assertThat(all)
                    .filteredOn(event -> event.stream().equals("s3"))
                    .hasSize(rounds * eventsPerAppend)
                    .isEqualTo(store.read("s3", 0, 1_000))
                    .isEqualTo(backwards);
            assertThat(store.trim(Accounts.fill(store, "later", 1))).isEqualTo(all.size() + 1);
            assertThat(map.read(Selection.first("g", 1)).entries()).isEmpty();
            assertThat(streams(streams)).map(store::version).containsOnly((long) rounds * eventsPerAppend);
        }
    }

    private static List<String> streams(int count) {
        return IntStream.range(0, count).mapToObj(i -> "s" + i).toList();
    }

    private void runTrial(RandomValues random, List<String> streams, int maxBatchesPerStep) {
        String name = UUID.randomUUID().toString();
        try (EventStore<Event> first = EventStore.open(service, name, Accounts.TYPES);
                EventStore<Event> second = EventStore.open(service, name, Accounts.TYPES)) {
            Trial trial = new Trial(random);
            for (int step = 0; step < 20; step++) {
                EventStore<Event> busy = random.of(first, first, second);
                for (int batches = random.below(maxBatchesPerStep + 1); batches > 0; batches--) {
                    trial.appendBatch(busy, streams);
                }
                trial.step(random.of(first, second), streams.get(random.below(streams.size())));
            }
        }
    }

    private final class Trial {
        private final RandomValues random;
        private final List<RecordedEvent<Event>> retained = new ArrayList<>();
        private final Map<String, Long> versions = new HashMap<>();

        Trial(RandomValues random) {
            this.random = random;
        }

        void step(EventStore<Event> store, String stream) {
            append(store, stream);
            int index = random.below(retained.size());
            RecordedEvent<Event> pivot = retained.get(index);
            switch (random.below(4)) {
                case 0 -> {
                    assertThat(store.erase(pivot.stream(), pivot.number())).isTrue();
                    retained.remove(index);
                }
                case 1 -> {
                    store.trim(pivot.position());
                    retained.subList(0, index + 1).clear();
                }
                default -> assertThat(store.readAll(Version.ABSENT, 10_000)).isEqualTo(retained);
            }
            readAround(store, pivot, random.of(1, 2, 64, 1_000));
        }

        void appendBatch(EventStore<Event> store, List<String> candidates) {
            List<String> streams = candidates.stream()
                    .map(any -> candidates.get(random.below(candidates.size())))
                    .toList();
            Version before = store.position();
            List<Event> events =
                    booked(LongStream.range(0, random.of(1, 1, 2, 3)).toArray());
            List<AppendResult> results = gate.append(store, streams, stream -> events);
            List<RecordedEvent<Event>> appended = store.readAll(before, 1_000);
            assertThat(appended).hasSize(streams.size() * events.size());
            for (int i = 0; i < streams.size(); i++) {
                String stream = streams.get(i);
                AppendResult result = results.get(i);
                assertThat(result.version()).isEqualTo(versions.merge(stream, (long) events.size(), Long::sum));
                assertThat(appended)
                        .anyMatch(event -> event.stream().equals(stream)
                                && result.equals(new AppendResult(event.number(), event.position())));
            }
            retained.addAll(appended);
        }

        private void append(EventStore<Event> store, String stream) {
            long version = versions.getOrDefault(stream, 0L);
            if (version > 0) {
                assertThatThrownBy(
                                () -> store.append(stream, Expected.version(random.between(0, version - 1)), booked(0)))
                        .isInstanceOf(WrongVersionException.class);
            }
            List<Event> events = booked(LongStream.range(version, version + random.of(1, 1, 2, 3, 64, 65))
                    .toArray());
            AppendResult result = store.append(stream, random.of(Expected.any(), Expected.version(version)), events);
            List<RecordedEvent<Event>> appended = store.read(stream, version, 1_000);
            assertThat(appended).extracting(RecordedEvent::data).isEqualTo(events);
            assertThat(result).isEqualTo(new AppendResult(version + events.size(), store.position()));
            versions.put(stream, result.version());
            retained.addAll(appended);
        }

        private void readAround(EventStore<Event> store, RecordedEvent<Event> pivot, int limit) {
            List<RecordedEvent<Event>> stream = retained.stream()
                    .filter(event -> event.stream().equals(pivot.stream()))
                    .collect(Collectors.toCollection(ArrayList::new));
            assertThat(store.readAll(pivot.position(), limit))
                    .isEqualTo(retained.stream()
                            .filter(event -> event.position().isNewerThan(pivot.position()))
                            .limit(limit)
                            .toList());
            assertThat(store.read(pivot.stream(), pivot.number(), limit))
                    .isEqualTo(stream.stream()
                            .filter(event -> event.number() > pivot.number())
                            .limit(limit)
                            .toList());
            Collections.reverse(stream);
            assertThat(store.readBackwards(pivot.stream(), pivot.number(), limit))
                    .isEqualTo(stream.stream()
                            .filter(event -> event.number() < pivot.number())
                            .limit(limit)
                            .toList());
        }
    }
}
