package io.distsync.backend.redis;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.LeaseOptions;
import io.distsync.MapChange;
import io.distsync.MapReplica;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.BackendFixture;
import io.distsync.backend.Change;
import io.distsync.backend.Subscription;
import io.distsync.backend.SyncBackend;
import io.distsync.testsupport.wait.Waits;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** Lets many entries of a map with the default retention expire at the same instant, beside other writes. */
public final class ExpiryBurst {

    private static final Topic<Integer> SEATS = Topic.of("seats", Integer.class);
    private static final Duration TTL = Duration.ofHours(1);
    private static final int PER_COMMIT = 250;

    private ExpiryBurst() {}

    /** Asserts that a listener receives each expiry as such. Its node loses its connections for the second half of the entries. */
    public static void assertAllArriveAsExpired(BackendFixture store, int entriesPerHalf) {
        try (SyncBackend writing = store.open();
                SyncBackend reading = store.open();
                SyncService writer =
                        SyncService.builder(writing).timeout(Waits.BOUND).build();
                SyncService reader =
                        SyncService.builder(reading).timeout(Waits.BOUND).build()) {
            SyncMap<Integer> seats = writer.map(SEATS);
            fill(seats, "connected/", entriesPerHalf, TTL);
            fill(seats, "disconnected/", entriesPerHalf, TTL.multipliedBy(2));
            AtomicLong expired = new AtomicLong();
            AtomicLong deleted = new AtomicLong();
            MapReplica<Integer> replica = reader.map(SEATS).replicaAsync().join();
            Subscription unused = replica.onChange(changes -> {
                expired.addAndGet(count(changes, Change.Cause.EXPIRED));
                deleted.addAndGet(count(changes, Change.Cause.DELETE));
            });

            CompletableFuture<Void> traffic = CompletableFuture.runAsync(() -> write(seats));
            store.advance(TTL);
            traffic.join();
            eventually()
                    .untilAsserted(
                            () -> assertThat(expired.get() + deleted.get()).isEqualTo(entriesPerHalf));
            assertThat(expired).as("expiries while connected").hasValue(entriesPerHalf);

            store.cut(reading);
            write(seats);
            store.advance(TTL);
            write(seats);
            store.heal(reading);
            eventually()
                    .untilAsserted(
                            () -> assertThat(expired.get() + deleted.get()).isEqualTo(2L * entriesPerHalf));
            assertThat(deleted).as("expiries that arrived as deletions").hasValue(0);
        }
    }

    private static void fill(SyncMap<Integer> seats, String prefix, int entries, Duration ttl) {
        for (int first = 0; first < entries; first += PER_COMMIT) {
            int from = first;
            seats.commit(commit -> IntStream.range(from, from + PER_COMMIT)
                    .forEach(i -> commit.put(prefix + i, i, LeaseOptions.ttl(ttl))));
        }
    }

    /** Writes often enough to make the log trim. */
    private static void write(SyncMap<Integer> seats) {
        IntStream.range(0, 300).forEach(i -> seats.put("other", i));
    }

    private static long count(List<MapChange<Integer>> changes, Change.Cause cause) {
        return changes.stream().filter(change -> change.cause() == cause).count();
    }
}
