package io.distsync.boot.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.error.BackendUnavailableException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectionWaitTest {

    private static final long NEVER = Long.MAX_VALUE;

    private long nanos;

    @Test
    void waitsWhileASlowJvmLoadsClasses() {
        loadingUntil(12_000).await(replyAt(12_100), 1);
        assertThat(millis()).isEqualTo(12_100);
    }

    @Test
    void starvedJvmMayPauseLongerBetweenClasses() {
        loadingUntil(0).await(replyAt(NEVER), ConnectionWait.slowdown(2_000_000_000, 100_000_000));
        assertThat(millis()).isEqualTo(2_500);
    }

    @Test
    void unknownCpuTimeMeansNoSlowdown() {
        assertThat(ConnectionWait.slowdown(2_000_000_000, 0)).isOne();
    }

    @Test
    void endsSoonIfTheServerIsSilent() {
        loadingUntil(100).await(replyAt(NEVER), 1);
        assertThat(millis()).isEqualTo(225);
    }

    @Test
    void endsAtTheTimeoutEvenIfClassesKeepLoading() {
        loadingUntil(NEVER).await(replyAt(NEVER), 1);
        assertThat(millis()).isEqualTo(30_000);
    }

    @ParameterizedTest
    @CsvSource({"0, 1000", "5000, 6000", "60000, 30000"})
    void idleLimitExcludesClassLoading(long loadingMillis, long expectedMillis) {
        loadingUntil(loadingMillis).awaitWhileIdle(replyAt(NEVER), Duration.ofSeconds(1));
        assertThat(millis()).isEqualTo(expectedMillis);
    }

    @Test
    void occasionalClassDoesNotRestartTheIdleLimit() {
        new ConnectionWait(Duration.ofSeconds(30), () -> nanos, () -> millis() / 500)
                .awaitWhileIdle(replyAt(NEVER), Duration.ofSeconds(1));
        assertThat(millis()).isEqualTo(1_300);
    }

    @Test
    void endsIfTheConnectionFails() {
        AtomicLong polls = new AtomicLong();
        new ConnectionWait(Duration.ofNanos(10), polls::get, polls::incrementAndGet)
                .await(CompletableFuture.failedFuture(new BackendUnavailableException("refused")), 1);
        assertThat(polls).hasValue(1);
    }

    @Test
    void interruptEndsTheWaitAndIsPreserved() {
        Thread.currentThread().interrupt();
        loadingUntil(NEVER).await(new CompletableFuture<>(), 1);

        assertThat(Thread.interrupted()).isTrue();
    }

    /** Returns a wait in a JVM that loads a class every 100 ms until the given time. */
    private ConnectionWait loadingUntil(long endMillis) {
        return new ConnectionWait(Duration.ofSeconds(30), () -> nanos, () -> Math.min(millis(), endMillis) / 100);
    }

    /** Returns a future that advances the clock instead of blocking. */
    private Future<String> replyAt(long replyMillis) {
        return new CompletableFuture<>() {
            @Override
            public String get(long timeout, TimeUnit unit) throws TimeoutException {
                nanos += unit.toNanos(timeout);
                if (millis() < replyMillis) {
                    throw new TimeoutException();
                }
                return "reply";
            }
        };
    }

    private long millis() {
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }
}
