package io.distsync.backend.jdbc;

import static io.distsync.testsupport.wait.Waits.BOUND;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.Turns;
import io.distsync.version.Version;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The steps that the tests of turns share. They all use one state. */
final class Contention {

    static final Topic<Long> COUNT = Topic.of("count", Long.class).withInitial(() -> 0L);

    private static final AtomicLong SEQUENCE = new AtomicLong();

    private Contention() {}

    static SyncService service(SyncBackend backend) {
        return SyncService.builder(backend).timeout(BOUND).build();
    }

    static long increment(SyncService service) {
        return service.optimisticUpdate(COUNT, count -> count + 1).value();
    }

    static Turns.Place place(long sender, String key) {
        return new Turns.Place(COUNT.name(), new RequestId(sender, SEQUENCE.incrementAndGet()), List.of(key));
    }

    static Commit put(long sender, long value, Check... checks) {
        return new Commit(
                COUNT.name(),
                new RequestId(sender, SEQUENCE.incrementAndGet()),
                Version.ABSENT,
                List.of(checks),
                List.of(Mutation.put("", Payload.ofInteger(value))),
                Selection.none(),
                TopicOptions.defaults());
    }

    static <T> CompletableFuture<T> inThread(Callable<T> work) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return work.call();
                    } catch (Exception e) {
                        throw new CompletionException(e);
                    }
                },
                task -> new Thread(task).start());
    }

    static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture()
                .orTimeout(BOUND.toSeconds(), TimeUnit.SECONDS)
                .join();
    }
}
