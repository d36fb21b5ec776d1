package io.distsync.boot.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Page;
import io.distsync.backend.SyncBackend;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RedisWarmUpTest {

    private final List<String> calls = new ArrayList<>();
    private final SyncBackend backend = (SyncBackend) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {SyncBackend.class}, (proxy, method, arguments) -> {
                calls.add(method.getName());
                return CompletableFuture.completedFuture(Page.NOTHING);
            });

    @Test
    void onlyReadsFromTheStore() {
        new RedisWarmUp(backend, Duration.ofMinutes(1), false).afterSingletonsInstantiated();

        assertThat(calls).containsExactly("read");
    }

    @Test
    void onlyAStarvedJvmWaitsAfterAFailedImport() {
        assertThat(RedisWarmUp.isWorthWaiting(true, 1.5)).isFalse();
        assertThat(RedisWarmUp.isWorthWaiting(true, 10)).isTrue();
    }

    @Test
    void zeroTimeoutDisablesTheWarmUp() {
        new RedisWarmUp(backend, Duration.ZERO, false).afterSingletonsInstantiated();

        assertThat(calls).isEmpty();
    }
}
