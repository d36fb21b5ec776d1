package io.distsync.soak;

import io.distsync.cache.CacheMode;
import io.distsync.cache.CacheOptions;
import io.distsync.cache.SyncCache;
import io.distsync.cache.SyncCaches;
import io.distsync.soak.Worker.Action;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/**
 * A near cache in front of a table of version numbers. Only the first node changes rows, because an eviction can be lost
 * with a node that stops. Entries outlive the checks, so only an eviction can make a node see a new version.
 */
final class CacheRecipe implements Recipe {

    /** So many that a later eviction of the same row rarely hides a lost one. */
    static final int ROWS = 400;

    private final RunContext context;
    private final Node node;
    private final SyncCaches caches;
    private final SyncCache<Integer, Long> cache;
    private final AtomicLongArray returned = new AtomicLongArray(ROWS);

    CacheRecipe(RunContext context, Node node) {
        this.context = context;
        this.node = node;
        caches = SyncCaches.using(node.service());
        cache = caches.cache(
                "soak-rows",
                Long.class,
                CacheOptions.defaults()
                        .withTimeToLive(Duration.ofHours(1))
                        .withSettlingTime(Duration.ZERO)
                        .withMaximumSize(2 * ROWS));
    }

    @Override
    public List<Action> actions(Random random, DeferredCloser closer) {
        return List.of(
                new Action(12, () -> context.act("cached read", () -> read(random.nextInt(ROWS)))),
                new Action(2, () -> context.act("eviction", () -> evict(random.nextInt(ROWS)))));
    }

    private long read(int row) {
        long before = returned.get(row);
        long version = Objects.requireNonNull(cache.get(row, context.table()::get));
        if (version < before || version > context.table().get(row)) {
            context.violations()
                    .report(node + " read version " + version + " of row " + row + " after version " + before);
        }
        returned.accumulateAndGet(row, version, Math::max);
        return version;
    }

    private void evict(int row) {
        if (node.isFirst()) {
            long version = context.table().incrementAndGet(row);
            cache.evict(row);
            returned.accumulateAndGet(row, version, Math::max);
        } else if (row % 8 == 0) {
            cache.evict(row);
        }
    }

    @Override
    public void checkUnderLoad() {
        long[] versions =
                IntStream.range(0, ROWS).mapToLong(context.table()::get).toArray();
        node.eventually(
                "has no stale row",
                () -> IntStream.range(0, ROWS).allMatch(row -> {
                    Long cached = cache.getIfPresent(row);
                    return cached == null || cached >= versions[row];
                }));
    }

    @Override
    public void checkWhileIdle() {
        node.eventually("has a cache in the normal mode", () -> cache.mode() == CacheMode.NORMAL);
        node.eventually(
                "reads the current rows",
                () -> IntStream.range(0, ROWS)
                        .allMatch(row -> read(row) == context.table().get(row)));
    }

    @Override
    public void close() {
        caches.close();
    }
}
