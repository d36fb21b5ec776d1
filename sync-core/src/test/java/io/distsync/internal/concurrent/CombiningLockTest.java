package io.distsync.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.Together;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class CombiningLockTest {

    private final CombiningLock<CombiningLock.Request> lock = new CombiningLock<>();
    private final List<String> events = new ArrayList<>();

    @Test
    void heldLockCannotBeAcquired() {
        assertThat(lock.tryLock()).isTrue();

        assertThat(lock.tryLock()).isFalse();
        assertThat(lock.tryLockSpinning()).isFalse();

        assertThat(lock.tryUnlock()).isTrue();
        assertThat(lock.tryLockSpinning()).isTrue();
    }

    @Test
    void combinerKeepsTheLockWhileARequestIsQueued() {
        CombiningLock.Request request = request("queued");
        assertThat(lock.tryLock()).isTrue();
        assertThat(lock.enqueueAndTryLock(request)).isFalse();

        assertThat(lock.tryUnlock()).isFalse();

        assertThat(lock.isLocked()).isTrue();
        assertThat(lock.poll()).isSameAs(request);
        assertThat(lock.tryUnlock()).isTrue();
    }

    @Test
    void requeuedRequestsPrecedeTheQueue() {
        assertThat(lock.enqueueAndTryLock(request("d"))).isTrue();
        lock.requeue(List.of(request("c")));
        lock.requeue(List.of(request("a"), request("b")));
        assertThat(lock.queueLength()).isEqualTo(4);

        while (lock.hasQueued()) {
            Objects.requireNonNull(lock.poll()).wakeCaller();
        }

        assertThat(events).containsExactly("a", "b", "c", "d");
    }

    @Test
    void callerIsWokenAfterTheRelease() {
        assertThat(lock.tryLock()).isTrue();
        lock.wakeLater(() -> events.add(lock.isLocked() ? "locked" : "free"));

        assertThat(lock.tryUnlock()).isTrue();

        assertThat(events).containsExactly("free");
    }

    @Test
    void suspendedLockStaysHeldAndWakesEachCallerOnce() {
        assertThat(lock.tryLock()).isTrue();
        lock.wakeLater(request("woken"));

        lock.suspend(() -> events.add("handed off"));

        assertThat(events).containsExactly("handed off", "woken");
        assertThat(lock.isSuspended()).isTrue();
        assertThat(lock.tryLockSpinning()).isFalse();

        lock.resume();

        assertThat(lock.isSuspended()).isFalse();
        assertThat(lock.tryUnlock()).isTrue();
        assertThat(events).hasSize(2);
    }

    @Test
    void concurrentRequestsAreServedOnceAndExclusively() {
        int threads = 4;
        int requestsPerThread = 10_000;
        int[] served = new int[1];

        Together.run(threads, thread -> {
            Semaphore woken = new Semaphore(0);
            for (int i = 0; i < requestsPerThread; i++) {
                if (lock.enqueueAndTryLock(woken::release)) {
                    do {
                        for (var request = lock.poll(); request != null; request = lock.poll()) {
                            served[0]++;
                            lock.wakeLater(request);
                        }
                    } while (!lock.tryUnlock());
                }
                woken.acquire();
            }
        });

        assertThat(served[0]).isEqualTo(threads * requestsPerThread);
        assertThat(lock.isLocked()).isFalse();
    }

    private CombiningLock.Request request(String name) {
        return () -> events.add(name);
    }
}
