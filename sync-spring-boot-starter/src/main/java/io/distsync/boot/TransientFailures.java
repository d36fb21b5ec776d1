package io.distsync.boot;

import io.distsync.error.SyncException;
import java.lang.reflect.Method;
import org.springframework.resilience.retry.MethodRetryPredicate;

/**
 * The predicate for {@code @Retryable(predicate = TransientFailures.class)}. It accepts the failures that {@link
 * SyncException#isRetryable} accepts, and therefore never an unknown outcome.
 */
public final class TransientFailures implements MethodRetryPredicate {

    @Override
    public boolean shouldRetry(Method method, Throwable failure) {
        return SyncException.isRetryable(failure);
    }
}
