package io.distsync.sample;

import io.distsync.lease.Release;
import io.distsync.lock.LockGrant;
import io.distsync.lock.LockOptions;
import io.distsync.lock.SyncLocks;
import io.distsync.sample.ClusterView.LockActivity;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpStatus;
import org.springframework.stereotype.Component;

/**
 * Acquires a lock, holds it for a given time and releases it, without blocking a thread. Each step is published to all
 * nodes.
 */
@Component
final class LockDemo {

    static final String LOCK = "demo";

    /** Uses a short lease, so that the lock of a killed node expires soon. */
    static final LockOptions OPTIONS = LockOptions.defaults().withLease(Duration.ofSeconds(10));

    private static final Logger log = LoggerFactory.getLogger(LockDemo.class);
    private static final Duration MAX_WAIT = Duration.ofMinutes(2);

    private final SyncLocks locks;
    private final NodeLifecycle lifecycle;
    private final AtomicBoolean busy = new AtomicBoolean();

    LockDemo(SyncLocks locks, NodeLifecycle lifecycle) {
        this.locks = locks;
        this.lifecycle = lifecycle;
    }

    /**
     * Requests the lock and returns immediately.
     *
     * @throws BusyException if this node already holds the lock or is waiting for it
     */
    void hold(Duration time) {
        if (!busy.compareAndSet(false, true)) {
            throw new BusyException(HttpStatus.CONFLICT, "This node already holds the lock or is waiting for it.");
        }
        publish("WAITING", "", Instant.now());
        var unused = locks.tryLockAsync(LOCK, MAX_WAIT, OPTIONS)
                .thenCompose(grant -> hold(grant, time))
                .whenComplete(this::onFinished);
    }

    private CompletableFuture<String> hold(Optional<LockGrant> granted, Duration time) {
        if (granted.isEmpty()) {
            return CompletableFuture.completedFuture("NOT_GRANTED");
        }
        LockGrant grant = granted.get();
        publish("HELD", grant.token().toString(), Instant.now().plus(time));
        CompletableFuture<Void> holdEnded =
                new CompletableFuture<Void>().completeOnTimeout(null, time.toMillis(), TimeUnit.MILLISECONDS);
        grant.onLost(reason -> holdEnded.complete(null));
        return holdEnded
                .thenCompose(ignored -> grant.releaseAsync())
                .thenApply(release -> release == Release.RELEASED ? "RELEASED" : "LOST");
    }

    private void onFinished(@Nullable String state, @Nullable Throwable failure) {
        if (failure != null) {
            log.warn("Failed to acquire lock '{}'", LOCK, failure);
        }
        publish(state == null ? "NOT_GRANTED" : state, "", Instant.now());
        busy.set(false);
    }

    private void publish(String state, String token, Instant at) {
        lifecycle.publish(new LockActivity(state, token, at.toString()));
    }
}
