package io.distsync.internal.recipe;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.distsync.SyncService;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.lock.SyncLocks;
import io.distsync.semaphore.SyncSemaphore;
import io.distsync.semaphore.SyncSemaphores;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CallResultsTest {

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);

    private final LocalSyncBackend backend = LocalSyncBackend.create();
    private final SyncService service =
            SyncService.builder(backend).timeout(CALL_TIMEOUT).build();
    private final SyncLocks locks = SyncLocks.using(service);
    private final SyncSemaphores semaphores = SyncSemaphores.using(service);
    private final CompletableFuture<String> work = new CompletableFuture<>();

    @AfterEach
    void close() {
        locks.close();
        semaphores.close();
        service.close();
        backend.close();
    }

    @Test
    void lockIsHeldUntilTheReturnedFutureCompletes() {
        CompletableFuture<String> result = locks.withLock("a", BOUND, grant -> work);
        assertThat(locks.tryLock("a", Duration.ZERO)).isEmpty();

        work.complete("done");

        assertThat(result).succeedsWithin(BOUND).isEqualTo("done");
        locks.runWithLock("a", Duration.ZERO, grant -> {});
    }

    @Test
    void permitIsHeldUntilTheWorkFailsEvenIfTheCallerCancels() {
        SyncSemaphore semaphore = semaphores.semaphore("a", 1);
        semaphore.withPermit(BOUND, permit -> work).cancel(false);
        assertThat(semaphore.tryAcquire(Duration.ZERO)).isEmpty();

        work.completeExceptionally(new IllegalStateException("refused"));

        semaphore.runWithPermit(BOUND, permit -> {});
    }

    @Test
    void publisherIsRefusedAndReleasesTheLock() {
        Flow.Publisher<String> lazy = subscriber -> {};

        assertThatIllegalArgumentException()
                .isThrownBy(() -> locks.withLock("a", BOUND, grant -> lazy))
                .withMessageContaining("toFuture()");

        locks.runWithLock("a", Duration.ZERO, grant -> {});
    }
}
