package io.distsync;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.ScriptedBackend.Held;
import io.distsync.backend.Lease;
import io.distsync.backend.Selection;
import io.distsync.internal.service.RecipeMap;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests {@link RecipeMap}. */
class MapExecutorTest extends ScriptedStoreTestBase {

    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();

    @Test
    void executorCompletesACommit() throws InterruptedException {
        SyncMap<Counter> map = nodes.open().map(nodes.counters());
        Held held = new Held();
        connection().next(held);
        Consumer<CommitBuilder<Counter>> put = commit -> commit.put("key", Counter.of(1));
        CompletableFuture<CommitOutcome<Counter>> outcome = RecipeMap.of(map).commitOn(tasks::add, put);

        held.release();

        assertThat(completeOnExecutor(outcome).isCommitted()).isTrue();
    }

    @Test
    void executorCompletesARead() throws InterruptedException {
        SyncMap<Counter> map = nodes.open().map(nodes.counters());
        map.put("key", Counter.of(1));
        Selection key = Selection.keys("key");
        connection().cut();
        CompletableFuture<MapPage<Counter>> page = RecipeMap.of(map).readOn(tasks::add, key);

        connection().heal();

        assertThat(completeOnExecutor(page).entries()).hasSize(1);
    }

    @Test
    void executorCompletesARenewal() throws InterruptedException {
        SyncMap<Counter> map = nodes.open().map(nodes.counters());
        connection().cut();
        CompletableFuture<List<Lease>> gone = RecipeMap.of(map).keepAliveOn(tasks::add, List.of());

        connection().heal();

        assertThat(completeOnExecutor(gone)).isEmpty();
    }

    private <R> R completeOnExecutor(CompletableFuture<R> future) throws InterruptedException {
        Runnable completion = tasks.take();
        assertThat(future).isNotDone();
        completion.run();
        assertThat(future).isDone();
        return future.join();
    }
}
