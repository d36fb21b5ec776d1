package io.distsync.backend.redis.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class ConcurrencyLimitTest {

    private final ConcurrencyLimit limit = new ConcurrencyLimit(2);
    private final List<CompletableFuture<Integer>> started = new ArrayList<>();

    private CompletionStage<Integer> start() {
        started.add(new CompletableFuture<>());
        return started.get(started.size() - 1);
    }

    @Test
    void callsAboveTheLimitStartInOrder() {
        List<CompletableFuture<Integer>> results = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            results.add(limit.submit(this::start).toCompletableFuture());
        }
        assertThat(started).hasSize(2);
        started.get(1).complete(1);
        assertThat(started).hasSize(3);
        assertThat(results.get(1)).isCompletedWithValue(1);
        started.get(0).completeExceptionally(new IllegalStateException("lost"));
        assertThat(started).hasSize(4);
        assertThat(results.get(0)).isCompletedExceptionally();
        started.get(3).complete(3);
        started.get(2).complete(2);
        assertThat(results.get(2)).isCompletedWithValue(2);
        assertThat(results.get(3)).isCompletedWithValue(3);
    }

    @Test
    void callThatThrowsReleasesItsPermit() {
        for (int i = 0; i < 3; i++) {
            CompletableFuture<Integer> failed = limit.<Integer>submit(() -> {
                        throw new IllegalStateException("closed");
                    })
                    .toCompletableFuture();
            assertThatThrownBy(failed::join).hasRootCauseMessage("closed");
        }
        assertThat(limit.submit(this::start).toCompletableFuture()).isNotDone();
        assertThat(started).hasSize(1);
    }

    @Test
    void immediateCompletionsDoNotOverflowTheStack() {
        CompletableFuture<Integer> first = limit.submit(this::start).toCompletableFuture();
        CompletableFuture<Integer> second = limit.submit(this::start).toCompletableFuture();
        List<CompletableFuture<Integer>> waiting = new ArrayList<>();
        for (int i = 0; i < 100_000; i++) {
            waiting.add(limit.submit(() -> CompletableFuture.completedFuture(7)).toCompletableFuture());
        }
        started.get(0).complete(1);
        started.get(1).complete(2);
        assertThat(first).isCompleted();
        assertThat(second).isCompleted();
        assertThat(waiting).allSatisfy(result -> assertThat(result).isCompletedWithValue(7));
    }
}
