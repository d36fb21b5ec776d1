package io.distsync.boot.internal.redis;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.BackendInfo;
import io.distsync.backend.PayloadFormat;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.boot.internal.BackendDetails;
import io.distsync.boot.internal.ConnectionWait;
import io.distsync.boot.internal.StoreOrigin;
import io.distsync.codec.Codec;
import io.distsync.time.TimeSource;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.core.NativeDetector;

/**
 * Loads the code of an update and waits for the first connection to Redis, so that neither counts against the timeout of
 * the first call. It runs before listeners and web servers start, and writes nothing to Redis. It fails the start if the
 * backend has refused a server that evicts state.
 */
public final class RedisWarmUp implements SmartInitializingSingleton {

    private static final Logger log = LoggerFactory.getLogger(RedisWarmUp.class);
    private static final String TOPIC = "distsync-warm-up";
    private static final String ALLOW_EVICTION = "sync.redis.allow-eviction";
    private static final double STARVED_SLOWDOWN = 4;

    /** The server tells its eviction policy after several round trips. */
    private static final Duration SLOW_HANDSHAKE = Duration.ofSeconds(3);

    record Sample(long count, String text) {}

    private final Supplier<SyncBackend> backend;
    private final Duration timeout;
    private final boolean importFailed;

    /** @param timeout the maximum wait for the connection; zero disables the warm-up */
    RedisWarmUp(Supplier<SyncBackend> backend, Duration timeout, boolean importFailed) {
        this.backend = backend;
        this.timeout = timeout;
        this.importFailed = importFailed;
    }

    public static RedisWarmUp of(SyncProperties properties, BeanFactory beans) {
        return new RedisWarmUp(
                () -> beans.getBean(SyncBackend.class),
                properties.redis().startTimeout(),
                beans.containsBean(StoreOrigin.UNREACHABLE_BEAN));
    }

    @Override
    public void afterSingletonsInstantiated() {
        if (timeout.isZero() || NativeDetector.inNativeImage()) {
            return; // A native image loads no classes.
        }
        String problem = "";
        try {
            warmUp();
            problem = backend.get().info().details().getOrDefault("problem", "");
        } catch (RuntimeException | LinkageError e) {
            // For example, the backend is a mock, or the runtime lacks the module java.management.
            log.debug("Skipped the warm-up", e);
        }
        if (problem.contains(ALLOW_EVICTION)) {
            throw new SyncConfigurationException(
                    "Redis has maxmemory and an allkeys policy, so other keys can evict shared state and locks.",
                    "Set its maxmemory-policy to noeviction or volatile-lru. To accept the loss, set " + ALLOW_EVICTION
                            + "=true.");
        }
    }

    private void warmUp() {
        TimeSource time = TimeSource.system();
        long startCpuNanos = cpuNanos();
        long startNanos = time.nanos();
        updateInMemory();
        double slowdown = ConnectionWait.slowdown(time.nanos() - startNanos, cpuNanos() - startCpuNanos);
        if (isWorthWaiting(importFailed, slowdown)) {
            ConnectionWait wait = ConnectionWait.inThisJvm(timeout);
            Future<?> reply = backend.get().read(TOPIC, Selection.keys("")).toCompletableFuture();
            wait.await(reply, slowdown);
            if (!reply.isDone() && BackendDetails.declares(backend.get().info(), BackendInfo.MAY_RESPOND)) {
                wait.awaitWhileIdle(reply, SLOW_HANDSHAKE);
            }
        }
    }

    /** Startup does not wait twice for an unreachable store. In a starved JVM, however, an import times out on any store. */
    static boolean isWorthWaiting(boolean importFailed, double slowdown) {
        return !importFailed || slowdown >= STARVED_SLOWDOWN;
    }

    private static long cpuNanos() {
        try {
            return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        } catch (UnsupportedOperationException e) {
            return 0;
        }
    }

    /** Uses a separate service, so that the application's codec, meters and traces do not see the update. */
    private static void updateInMemory() {
        try (SyncBackend memory = LocalSyncBackend.create();
                SyncService service =
                        SyncService.builder(memory).name("warm-up").build()) {
            Topic<Sample> topic = Topic.of(TOPIC, Sample.class).withInitial(() -> new Sample(0, ""));
            Sample updated = service.optimisticUpdate(topic, sample -> new Sample(1, TOPIC))
                    .value();
            PayloadFormat<Sample> json = Codec.json().format(Sample.class);
            json.decode(json.encode(updated));
        }
    }
}
