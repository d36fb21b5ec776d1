package io.distsync;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Entry;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.backend.redis.RedisFixture;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.counter.SyncCounters;
import io.distsync.error.NotAppliedException;
import io.distsync.lock.SyncLocks;
import io.distsync.semaphore.SyncSemaphores;
import io.distsync.testsupport.wait.Waits;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The workloads of {@link SmallHeapTest}. The arguments are the name of one, and the port of Redis or 0 for local mode. */
final class SmallHeapProgram {

    enum Workload {
        LARGE_VALUES(SmallHeapProgram::largeValues),
        FLOOD(SmallHeapProgram::flood),
        BURST(SmallHeapProgram::burst),
        MANY_NAMES(SmallHeapProgram::manyNames),
        CONFLICTS_WITH_LARGE_ENTRIES(SmallHeapProgram::conflictsWithLargeEntries),
        UPDATES_OF_MANY_ENTRIES(service -> updates(service, 500, 100_000, text -> text + "y")),
        SHORTENED_ENTRIES(service -> updates(service, 200, 900_000, text -> "short")),
        SMALL_PUTS(SmallHeapProgram::smallPuts),
        OVERSIZED_VALUES(SmallHeapProgram::oversizedValues);

        @SuppressWarnings("ImmutableEnumChecker") // a static method
        private final Consumer<SyncService> action;

        Workload(Consumer<SyncService> action) {
            this.action = action;
        }
    }

    private static final long MEGABYTE = 1 << 20;

    /** The size of the entries that reads and conflicts have returned. */
    private static final AtomicLong RECEIVED_BYTES = new AtomicLong();

    private SmallHeapProgram() {}

    public static void main(String[] arguments) {
        int port = Integer.parseInt(arguments[1]);
        SyncBackend backend = port == 0
                ? LocalSyncBackend.create()
                : RedisSyncBackend.builder(RedisFixture.driver(), RedisURI.create("127.0.0.1", port))
                        .build();
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            System.out.println(failure + " " + Arrays.toString(failure.getStackTrace()));
            Runtime.getRuntime().halt(1);
        });
        Workload.valueOf(arguments[0])
                .action
                .accept(SyncService.builder(counting(backend))
                        .timeout(Duration.ofMinutes(2))
                        .build());
        Runtime.getRuntime().halt(0);
    }

    private static SyncBackend counting(SyncBackend backend) {
        return new ForwardingSyncBackend(backend) {
            @Override
            public CompletionStage<Page> read(String topic, Selection selection) {
                return super.read(topic, selection).thenApply(page -> {
                    page.entries().forEach(SmallHeapProgram::count);
                    return page;
                });
            }

            @Override
            public CompletionStage<CommitResult> commit(Commit commit) {
                return super.commit(commit).thenApply(result -> {
                    if (result instanceof CommitResult.Conflict conflict) {
                        conflict.failed().forEach(failed -> count(failed.entry()));
                    }
                    return result;
                });
            }
        };
    }

    private static void count(@Nullable Entry entry) {
        RECEIVED_BYTES.addAndGet(entry == null ? 0 : entry.payload().knownSize());
    }

    /** Returns a map whose entries another service has written, so that this one knows neither them nor their size. */
    private static SyncMap<String> filled(SyncService service, int entries, int length) {
        try (SyncService writer = SyncService.using(service.backend())) {
            IntStream.range(0, entries)
                    .forEach(i -> withoutLog(writer, "filled").put("k" + i, "x".repeat(length)));
        }
        return withoutLog(service, "filled");
    }

    private static void conflictsWithLargeEntries(SyncService service) {
        SyncMap<String> map = filled(service, 200, 900_000);
        List<CompletableFuture<Boolean>> outcomes = IntStream.range(0, 200)
                .mapToObj(i -> map.commitAsync(
                                commit -> commit.expectAbsent("k" + i).put("k" + i, "new"))
                        .thenApply(CommitOutcome::isCommitted))
                .toList();
        assertThat(outcomes).map(Nodes::join).containsOnly(false);
    }

    private static void updates(SyncService service, int entries, int length, UnaryOperator<String> function) {
        SyncMap<String> map = filled(service, entries, length);
        List<CompletableFuture<Boolean>> outcomes = IntStream.range(0, entries)
                .mapToObj(i -> map.updateAsync("k" + i, function).thenApply(Versioned::present))
                .toList();
        assertThat(outcomes).map(Nodes::join).containsOnly(true);
        assertThat(RECEIVED_BYTES).hasValueBetween((long) entries * length, 2L * entries * length);
    }

    /** No put leaves the node until all have been started. */
    private static void smallPuts(SyncService service) {
        SyncMap<Long> map = service.map(Topic.of("map", Long.class).withInitial(() -> 0L));
        Runnable release = block(service, map);
        CompletableFuture<?>[] calls = IntStream.range(0, 200_000)
                .mapToObj(i -> map.putAsync("k" + i, (long) i))
                .toArray(CompletableFuture<?>[]::new);
        release.run();
        eventually().until(() -> Arrays.stream(calls).allMatch(CompletableFuture::isDone));
        long failed = Arrays.stream(calls)
                .filter(CompletableFuture::isCompletedExceptionally)
                .count();
        assertThat(failed).isBetween(1L, 55_000L);
        assertThat(Nodes.failureOf(() -> calls[199_999])).hasMessageContaining("overload");
    }

    private static void largeValues(SyncService service) {
        for (int i = 0; i < 120; i++) {
            withoutLog(service, "one").put("k" + i, "x".repeat(900_000));
        }
        for (int i = 0; i < 2_000; i++) {
            withoutLog(service, "map" + i % (i < 1_000 ? 8 : 100)).put("k" + i % 1_000, "x".repeat(64_000));
        }
        for (int i = 0; i < 120; i++) {
            withoutLog(service, "state" + i).put("", "x".repeat(900_000));
        }
        eventually().untilAsserted(() -> assertThat(retainedBytes()).isLessThan(48 * MEGABYTE));
    }

    private static SyncMap<String> withoutLog(SyncService service, String name) {
        return service.map(Topic.of(name, String.class).withKeysOnlyLog());
    }

    /** A blocked function stands for a store without capacity. */
    private static void flood(SyncService service) {
        SyncMap<Long> map = service.map(Topic.of("map", Long.class).withInitial(() -> 0L));
        Runnable release = block(service, map);
        AtomicLong applied = new AtomicLong();
        AtomicLong refused = new AtomicLong();
        int calls = 500_000;

        for (int i = 0; i < calls; i++) {
            String key = "k" + i % 100;
            CompletableFuture<?> call =
                    i < 70_000 ? map.updateAsync("", n -> n + 1) : map.commitAsync(commit -> commit.add(key, 1));
            var unused = call.whenComplete((result, failure) -> {
                if (failure == null || failure instanceof NotAppliedException) {
                    (failure == null ? applied : refused).incrementAndGet();
                }
            });
        }
        release.run();

        eventually().until(() -> applied.get() + refused.get() == calls);
        assertThat(map.asMap().values().stream().mapToLong(n -> n).sum()).isEqualTo(applied.get());
        assertThat(map.updateAsync("later", n -> n + 1).join().value()).isEqualTo(1);
    }

    private static void burst(SyncService service) {
        SyncMap<Long> map = service.map(Topic.of("map", Long.class).withInitial(() -> 0L));
        Runnable release = block(service, map);

        CompletableFuture<?>[] calls = IntStream.range(0, 100_000)
                .mapToObj(i -> map.putAsync(new UUID(0, i % 1_000).toString(), (long) i))
                .toArray(CompletableFuture<?>[]::new);
        release.run();

        assertThat(CompletableFuture.allOf(calls)).succeedsWithin(Waits.BOUND);
    }

    private static Runnable block(SyncService service, SyncMap<Long> map) {
        CompletableFuture<Long> entered = new CompletableFuture<>();
        CompletableFuture<Long> released = new CompletableFuture<>();
        new Thread(() -> service.optimisticUpdate(map.topic(), n -> {
                    entered.complete(n);
                    return released.join();
                }))
                .start();
        entered.join();
        var unused =
                map.putAsync("", 0L); // The later writes of this thread wait behind it, unless they have a function.
        return () -> released.complete(0L);
    }

    private static void manyNames(SyncService service) {
        SyncCounters counters = SyncCounters.using(service);
        SyncLocks locks = SyncLocks.using(service);
        SyncSemaphores semaphores = SyncSemaphores.using(service);
        IntConsumer useName = i -> {
            counters.counter("n" + i).increment();
            service.send(Topic.of("order:" + i, Long.class), 1L);
            if (i % 4 == 0) {
                locks.tryLock("n" + i, Waits.BOUND).orElseThrow().close();
                semaphores
                        .semaphore("n" + i, 2)
                        .tryAcquire(Waits.BOUND)
                        .orElseThrow()
                        .close();
                counters.leased("n" + i).close();
            }
        };
        for (int round = 0; round < 15; round++) {
            int first = round * 2_000;
            Together.run(16, thread -> IntStream.range(0, 125).forEach(i -> useName.accept(first + thread * 125 + i)));
        }
        eventually().untilAsserted(() -> {
            assertThat(counters.counter("n7").get()).isEqualTo(1);
            assertThat(retainedBytes()).isLessThan(48 * MEGABYTE);
            assertThat(service.status().topics().size()).isLessThan(6_500);
        });
    }

    private static void oversizedValues(SyncService service) {
        record Rows(List<String> rows) {}
        Rows rows = new Rows(new ArrayList<>(Collections.nCopies(400, "x".repeat(1_000_000))));
        SyncMap<Rows> map = service.map(Topic.of("rows", Rows.class).withInitial(() -> new Rows(List.of())));

        SyncMap<String> texts = service.map(Topic.of("texts", String.class));
        List<String> keys = IntStream.range(0, 256).mapToObj(i -> "k" + i).toList();
        String text = "x".repeat(1_000_000);
        Stream.<Callable<?>>of(
                        () -> service.send(Topic.of("text", String.class), "x".repeat(60_000_000)),
                        () -> service.send(Topic.of("bytes", byte[].class), new byte[60_000_000]),
                        () -> map.put("a", rows),
                        () -> map.update("a", empty -> rows),
                        () -> map.asMap().merge("a", rows, (stored, given) -> given),
                        () -> map.commit(commit -> commit.put("a", rows)),
                        () -> texts.commit(commit -> keys.forEach(key -> commit.put(key, text))),
                        () -> texts.updateAll(keys, entries -> keys.forEach(key -> entries.put(key, text))))
                .forEach(call -> assertThatIllegalArgumentException()
                        .isThrownBy(call::call)
                        .withMessageContaining("sync.max-payload-size"));
    }

    private static long retainedBytes() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
