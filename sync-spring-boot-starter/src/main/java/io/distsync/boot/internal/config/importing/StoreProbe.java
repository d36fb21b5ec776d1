package io.distsync.boot.internal.config.importing;

import io.distsync.boot.internal.ConnectionWait;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.DeadlineExceededException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.springframework.core.NestedExceptionUtils;

/**
 * Repeats a read in the background until the store responds. The first read of a JVM loads the classes of the driver, the
 * service and the codec, which can take longer than its timeout. The probe therefore limits only the idle time.
 */
final class StoreProbe {

    private static final long POLL_MILLIS = 100;
    private static final long GRACE_NANOS = Duration.ofSeconds(1).toNanos();

    private final Runnable read;
    private final Supplier<CompletionStage<?>> attempt;
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private final CompletableFuture<Optional<RuntimeException>> firstFailure = new CompletableFuture<>();

    /**
     * @param read a blocking read with a timeout
     * @param attempt a single request, which ends the wait early if its connection is refused
     */
    StoreProbe(Runnable read, Supplier<CompletionStage<?>> attempt) {
        this.read = read;
        this.attempt = attempt;
    }

    /** Returns when the store has responded, even with an error. Otherwise, throws the failure of the first read. */
    void await(ConnectionWait wait, Duration idleLimit) {
        Thread thread = new Thread(this::repeat, "distsync-import-probe");
        thread.setDaemon(true);
        thread.start();
        watchForRefusal();
        wait.awaitWhileIdle(ended, idleLimit);
        if (ended.isCompletedExceptionally()) {
            throw new BackendUnavailableException("the connection to the store was refused");
        }
        if (ended.complete(false)) {
            // The read may wait for a lock that the starting thread holds, such as that of the bean factory.
            firstFailure.completeOnTimeout(Optional.empty(), idleLimit.toNanos() + GRACE_NANOS, TimeUnit.NANOSECONDS);
            firstFailure.join().ifPresent(failure -> {
                throw failure;
            });
        }
    }

    private void watchForRefusal() {
        if (!ended.isDone()) {
            var unused = attempt.get().whenComplete((reply, failure) -> {
                if (failure != null && isRefusal(NestedExceptionUtils.getMostSpecificCause(failure))) {
                    ended.completeExceptionally(failure);
                } else if (failure != null) {
                    CompletableFuture.delayedExecutor(POLL_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                            .execute(this::watchForRefusal);
                }
            });
        }
    }

    /** Netty's timeout is a subclass of {@link ConnectException}. */
    private static boolean isRefusal(Throwable cause) {
        return cause instanceof UnknownHostException
                || (cause instanceof ConnectException
                        && !cause.getClass().getName().contains("Timeout"));
    }

    private void repeat() {
        try {
            boolean responded = false;
            while (!responded && !ended.isDone()) {
                responded = responds();
            }
        } finally {
            ended.complete(true);
            firstFailure.complete(Optional.empty());
        }
    }

    private boolean responds() {
        try {
            read.run();
            return true;
        } catch (BackendUnavailableException | DeadlineExceededException e) {
            firstFailure.complete(Optional.of(e));
            return false;
        } catch (RuntimeException e) {
            return true; // The caller's own read reports it.
        }
    }
}
