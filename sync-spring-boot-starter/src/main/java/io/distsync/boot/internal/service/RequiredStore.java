package io.distsync.boot.internal.service;

import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.internal.message.Text;
import io.distsync.time.TimeSource;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/** Fails the start unless the store answers a read in time. */
public final class RequiredStore {

    private static final long PAUSE_NANOS = Duration.ofMillis(100).toNanos();

    private RequiredStore() {}

    public static void await(SyncBackend store, Duration limit) {
        TimeSource time = TimeSource.system();
        long deadline = time.nanos() + limit.toNanos();
        String reason = ": the first attempt has not ended, which can take seconds in a starting JVM";
        while (deadline - time.nanos() > 0 && !Thread.currentThread().isInterrupted()) {
            try {
                var unused = store.read("distsync-warm-up", Selection.keys(""))
                        .toCompletableFuture()
                        .get(deadline - time.nanos(), TimeUnit.NANOSECONDS);
                return;
            } catch (ExecutionException e) {
                reason = ": " + Objects.requireNonNullElse(e.getCause(), e).getMessage();
                LockSupport.parkNanos(PAUSE_NANOS);
            } catch (TimeoutException e) {
                break;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        throw new SyncConfigurationException(
                "The store (" + store.info().name() + ") has not answered within " + Text.of(limit) + reason + ".",
                "Start the store, or raise sync.lifecycle.require-store-within. Without that property, the application starts during an outage.");
    }
}
