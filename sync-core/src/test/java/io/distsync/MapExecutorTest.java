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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests {@link RecipeMap} and the equivalent deprecated overloads of {@link SyncMap}. */
@SuppressWarnings("deprecation")
class MapExecutorTest extends ScriptedStoreTestBase {

    private enum Api {
        INTERNAL,
        DEPRECATED
    }

    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();

    @ParameterizedTest
    @EnumSource(Api.class)
    void executorProcessesTheReplyToACommit(Api api) throws InterruptedException {
        SyncMap<Counter> map = nodes.open().map(nodes.counters());
        Held held = new Held();
        connection().next(held);
        Consumer<CommitBuilder<Counter>> put = commit -> commit.put("key", Counter.of(1));
        CompletableFuture<CommitOutcome<Counter>> outcome =
                api == Api.INTERNAL ? RecipeMap.of(map).commitOn(tasks::add, put) : map.commitAsync(put, tasks::add);

        held.release();
        tasks.take().run(); // resumes the pipeline

        assertThat(completeOnExecutor(outcome).isCommitted()).isTrue();
    }

    @ParameterizedTest
    @EnumSource(Api.class)
    void executorCompletesARead(Api api) throws InterruptedException {
        SyncMap<Counter> map = nodes.open().map(nodes.counters());
        map.put("key", Counter.of(1));
        Selection key = Selection.keys("key");
        connection().cut();
        CompletableFuture<MapPage<Counter>> page =
                api == Api.INTERNAL ? RecipeMap.of(map).readOn(tasks::add, key) : map.readAsync(key, tasks::add);

        connection().heal();

        assertThat(completeOnExecutor(page).entries()).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource(Api.class)
    void executorCompletesARenewal(Api api) throws InterruptedException {
        SyncMap<Counter> map = nodes.open().map(nodes.counters());
        connection().cut();
        CompletableFuture<List<Lease>> gone = api == Api.INTERNAL
                ? RecipeMap.of(map).keepAliveOn(tasks::add, List.of())
                : map.keepAliveAsync(List.of(), tasks::add);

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
