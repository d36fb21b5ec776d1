package io.distsync.event;

import static io.distsync.event.Accounts.booked;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.event.Accounts.Event;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.random.RandomValues;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Compares random appends, erasures, trims and reads with a list, across the boundaries of chunks and pages. */
class EventStoreModelTest {

    @Test
    void eventStoreBehavesLikeList() {
        try (LocalSyncBackend backend = LocalSyncBackend.create();
                SyncService service = SyncService.builder(backend)
                        .timeout(Duration.ofSeconds(30))
                        .build()) {
            RandomTrials.run(25, random -> {
                String name = UUID.randomUUID().toString();
                try (EventStore<Event> first = EventStore.open(service, name, Accounts.TYPES);
                        EventStore<Event> second = EventStore.open(service, name, Accounts.TYPES)) {
                    Trial trial = new Trial(random);
                    for (int step = 0; step < 20; step++) {
                        trial.step(random.of(first, second), random.of("a", "b"));
                    }
                }
            });
        }
    }

    private static final class Trial {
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
