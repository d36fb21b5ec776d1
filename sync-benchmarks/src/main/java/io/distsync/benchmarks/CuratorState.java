package io.distsync.benchmarks;

import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.CuratorCacheListener;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the state in a znode, updates it with a version check and observes it through a {@code CuratorCache}. Conflicts
 * are retried without back-off.
 */
final class CuratorState implements SharedState {

    private static final String NODE = "/app_state";

    private final CuratorFramework curator;
    private @Nullable CuratorCache cache;

    /** @param ensemble see {@link Servers#zooKeeper} */
    CuratorState(String ensemble) {
        String[] parts = ensemble.split("/", 2);
        curator = CuratorFrameworkFactory.builder()
                .connectString(parts[0])
                .namespace(parts[1])
                .retryPolicy(new RetryOneTime(100))
                .build();
        curator.start();
        try {
            curator.create().forPath(NODE, new byte[0]);
        } catch (KeeperException.NodeExistsException e) {
            // Another client created the znode.
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void increment() {
        update(AppState::incremented);
    }

    @Override
    public void incrementWithNote(String note) {
        update(state -> state.incremented(note));
    }

    private void update(UnaryOperator<AppState> change) {
        Stat read = new Stat();
        boolean conflict;
        do {
            byte[] next = bytes(SharedState.next(stored(read), change));
            conflict = !replace(read.getVersion(), next);
        } while (conflict);
    }

    private boolean replace(int version, byte[] next) {
        try {
            curator.setData().withVersion(version).forPath(NODE, next);
            return true;
        } catch (KeeperException.BadVersionException e) {
            return false;
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private String stored(Stat stat) {
        try {
            return text(curator.getData().storingStatIn(stat).forPath(NODE));
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private static byte[] bytes(String json) {
        return json.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(byte[] data) {
        return new String(data, StandardCharsets.UTF_8);
    }

    /** Opens the cache, which serves local reads. */
    CuratorState caching() {
        listen(counter -> {});
        return this;
    }

    @Override
    public void listen(LongConsumer listener) {
        CountDownLatch filled = new CountDownLatch(1);
        CuratorCache opened = CuratorCache.build(curator, NODE, CuratorCache.Options.SINGLE_NODE_CACHE);
        opened.listenable()
                .addListener(CuratorCacheListener.builder()
                        .forInitialized(filled::countDown)
                        .forCreatesAndChanges((before, now) -> deliver(now, listener))
                        .build());
        opened.start();
        cache = opened;
        try {
            Checks.require("the cache is filled", filled.await(30, TimeUnit.SECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private static void deliver(ChildData now, LongConsumer listener) {
        if (now.getData().length > 0) { // the data is empty before the first update
            listener.accept(SharedState.counter(text(now.getData())));
        }
    }

    @Override
    public long localCounter() {
        CuratorCache opened = Objects.requireNonNull(cache, "The cache is not open");
        return SharedState.counter(text(opened.get(NODE).orElseThrow().getData()));
    }

    @Override
    public long fetchCounter() {
        return SharedState.counter(stored(new Stat()));
    }

    @Override
    public void check(long updates) {
        Stat stat = new Stat();
        Checks.requireEqual("counter", SharedState.counter(stored(stat)), updates);
        Checks.requireEqual("version", stat.getVersion(), updates);
    }

    @Override
    public void close() {
        if (cache != null) {
            cache.close();
        }
        curator.close();
    }
}
