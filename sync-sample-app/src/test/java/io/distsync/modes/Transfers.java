package io.distsync.modes;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.MapEntry;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.event.Expected;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** A load that moves money between the accounts of one large map, and appends an event for each transfer. */
final class Transfers implements AutoCloseable {

    private static final Topic<Long> ACCOUNTS = Topic.of("accounts", Long.class);
    private static final int COUNT = 5_000;
    private static final String TRANSFERS = "transfers";

    private final AtomicLong count = new AtomicLong();
    private final CompletableFuture<Void> running;
    private volatile boolean closed;

    Transfers(SyncService service, Shop shop) {
        SyncMap<Long> accounts = service.map(ACCOUNTS);
        IntStream.range(0, COUNT / 50)
                .forEach(batch -> accounts.commit(commit ->
                        IntStream.range(0, 50).forEach(i -> commit.add("a" + (50 * batch + i), 1))));
        Random random = new Random(1);
        running = CompletableFuture.runAsync(
                () -> {
                    while (!closed) {
                        int from = random.nextInt(COUNT);
                        int to = (from + 1 + random.nextInt(COUNT - 1)) % COUNT;
                        accounts.commit(commit ->
                                commit.add("a" + from, -3).add("a" + to, 3).add(TRANSFERS, 1));
                        shop.events.append("till", Expected.any(), List.of(new Shop.Sold(1)));
                        count.incrementAndGet();
                    }
                },
                task -> new Thread(task, "transfers").start());
    }

    /** Returns the number of acknowledged transfers. */
    long count() {
        return count.get();
    }

    static void assertBalanced(SyncService service, long acknowledged) {
        SyncMap<Long> accounts = service.map(ACCOUNTS);
        assertThat(accounts.readAllAsync("a").join().entries().stream()
                        .mapToLong(MapEntry::value)
                        .sum())
                .isEqualTo(COUNT);
        assertThat(accounts.get(TRANSFERS).orElseThrow().value()).isGreaterThanOrEqualTo(acknowledged);
    }

    /** Stops the load, and throws its failure. */
    @Override
    public void close() {
        closed = true;
        running.join();
    }
}
