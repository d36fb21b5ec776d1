package io.distsync.boot.internal.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.distsync.backend.Page;
import io.distsync.backend.SyncBackend;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RedisWarmUpTest {

    private final List<String> calls = new ArrayList<>();
    private final SyncBackend backend = (SyncBackend) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {SyncBackend.class}, (proxy, method, arguments) -> {
                calls.add(method.getName());
                return new CompletableFuture<Page>() {
                    @Override
                    public Page get(long timeout, TimeUnit unit) {
                        calls.add("wait");
                        complete(Page.NOTHING);
                        return Page.NOTHING;
                    }
                };
            });

    @Test
    void waitsForOneRead() {
        new RedisWarmUp(() -> backend, Duration.ofMinutes(1), false).afterSingletonsInstantiated();

        assertThat(calls).containsExactly("read", "wait", "info");
    }

    @Test
    void failingBackendDoesNotStopTheStartup() {
        RedisWarmUp warmUp = new RedisWarmUp(
                () -> {
                    throw new IllegalStateException("no backend");
                },
                Duration.ofMinutes(1),
                false);

        assertThatNoException().isThrownBy(warmUp::afterSingletonsInstantiated);
    }

    @Test
    void onlyAStarvedJvmWaitsAfterAFailedImport() {
        assertThat(RedisWarmUp.isWorthWaiting(true, 1.5)).isFalse();
        assertThat(RedisWarmUp.isWorthWaiting(true, 10)).isTrue();
    }

    @Test
    void zeroTimeoutDisablesTheWarmUp() {
        new RedisWarmUp(() -> backend, Duration.ZERO, false).afterSingletonsInstantiated();

        assertThat(calls).isEmpty();
    }
}
