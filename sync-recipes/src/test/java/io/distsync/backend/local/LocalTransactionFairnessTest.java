package io.distsync.backend.local;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Lease;
import io.distsync.backend.RequestId;
import io.distsync.backend.Turns;
import io.distsync.transaction.TransactionParticipant;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two threads run one transaction after the other, and hold the topic nearly all the time. */
class LocalTransactionFairnessTest {

    private static final Topic<Integer> COUNT = Topic.of("count", Integer.class).withInitial(() -> 0);

    @AutoClose
    private final LocalSyncBackend backend = LocalSyncBackend.create();

    @AutoClose
    private final SyncService service =
            SyncService.builder(backend).timeout(Duration.ofSeconds(30)).build();

    private final AtomicInteger transactions = new AtomicInteger();
    private final List<CompletableFuture<Void>> loops = new ArrayList<>();
    private volatile boolean stopped;

    @BeforeEach
    void startTransactions() {
        Runnable loop = () -> {
            while (!stopped) {
                updateInTransaction();
            }
        };
        for (int i = 0; i < 2; i++) {
            loops.add(CompletableFuture.runAsync(loop, task -> new Thread(task).start()));
        }
    }

    @AfterEach
    void stopTransactions() {
        stopped = true;
        loops.forEach(CompletableFuture::join);
    }

    @Test
    void updateIsNotStarved() {
        assertOvertakenRarely(() -> service.optimisticUpdate(COUNT, LocalTransactionFairnessTest::incrementSlowly));
    }

    @Test
    void renewalIsNotStarved() {
        List<Lease> leases = List.of(new Lease(COUNT.name(), "key", "id"));
        assertOvertakenRarely(() -> eventually()
                .pollInSameThread()
                .until(() -> !backend.keepAlive(leases).toCompletableFuture().isCompletedExceptionally()));
    }

    @Test
    void writerThatGivesUpDoesNotStopTheTransactions() {
        Turns.Place place = new Turns.Place(COUNT.name(), new RequestId(1, 1), List.of(""));
        assertThat(backend.turns().orElseThrow().request(place)).isCompleted();

        awaitTransactions();
    }

    /** Takes the median, because transactions also pass while the caller has no processor. */
    private void assertOvertakenRarely(Runnable write) {
        int[] overtakers = new int[9];
        for (int i = 0; i < overtakers.length; i++) {
            awaitTransactions();
            int before = transactions.get();
            write.run();
            overtakers[i] = transactions.get() - before;
        }
        Arrays.sort(overtakers);
        assertThat(overtakers[overtakers.length / 2]).isLessThanOrEqualTo(6);
    }

    private void awaitTransactions() {
        int target = transactions.get() + 3;
        eventually().pollInSameThread().until(() -> transactions.get() >= target);
    }

    private void updateInTransaction() {
        try (LocalTransaction store = backend.begin();
                TransactionParticipant participant = TransactionParticipant.join(service, store)) {
            participant.transaction().update(COUNT, LocalTransactionFairnessTest::incrementSlowly);
            participant.beforeCommit();
            participant.afterCommit();
        }
        transactions.incrementAndGet();
    }

    private static int incrementSlowly(int count) {
        LockSupport.parkNanos(Duration.ofMillis(5).toNanos());
        return count + 1;
    }
}
