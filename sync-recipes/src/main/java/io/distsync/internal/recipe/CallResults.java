package io.distsync.internal.recipe;

import io.distsync.internal.log.LogEvent;
import io.distsync.internal.log.LogLimiter;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Extends the scope of a call, such as a lock, to the work that its result stands for. */
public final class CallResults {

    private static final Logger log = LoggerFactory.getLogger(CallResults.class);
    private static final Set<String> PUBLISHERS = Set.of(
            Flow.Publisher.class.getName(),
            "org.reactivestreams.Publisher",
            "io.reactivex.rxjava3.core.CompletableSource",
            "io.reactivex.rxjava3.core.MaybeSource",
            "io.reactivex.rxjava3.core.ObservableSource",
            "io.reactivex.rxjava3.core.SingleSource",
            "io.smallrye.mutiny.Uni",
            "kotlinx.coroutines.flow.Flow");

    private static final LogLimiter LOG_LIMITER = new LogLimiter();

    private static final ClassValue<Boolean> IS_ASYNCHRONOUS = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return Future.class.isAssignableFrom(type) || isPublisher(type);
        }
    };

    private CallResults() {}

    /** Returns whether the result is a stage. Reports any other kind of unfinished work, once for each type. */
    public static boolean isStage(@Nullable Object result, String method) {
        if (result instanceof CompletionStage) {
            return true;
        }
        if (result != null
                && isUnfinished(result)
                && LOG_LIMITER.isFirst(
                        LogEvent.RESULT_NOT_AWAITED, result.getClass().getName())) {
            LogEvent.RESULT_NOT_AWAITED
                    .on(log)
                    .log(
                            "The function of {} has returned a {}, whose work runs outside that call. Return a CompletionStage, such as mono.toFuture()",
                            method,
                            result.getClass().getName());
        }
        return false;
    }

    /**
     * Releases a hold when the result of its call is complete. A plain future is replaced by one that also waits for the
     * release, so that its caller finds the hold free. Any other stage must keep its type.
     *
     * @throws IllegalArgumentException if the result is unfinished work, but no stage. The caller releases the hold
     */
    @SuppressWarnings("unchecked") // Both futures have the same class and the same value.
    public static <R> R releasingAfter(
            R result, String method, Runnable release, Supplier<CompletableFuture<?>> releaseAsync) {
        if (result != null && !(result instanceof CompletionStage) && isUnfinished(result)) {
            throw new IllegalArgumentException("the function of " + method + " has returned a "
                    + result.getClass().getName()
                    + ", whose work would run after the release. Return a CompletionStage,"
                    + " such as mono.toFuture(), or wait for the work");
        }
        if (!(result instanceof CompletionStage) || (isPlain(result) && ((Future<?>) result).isDone())) {
            release.run();
            return result;
        }
        CompletionStage<?> stage = (CompletionStage<?>) result;
        CompletionStage<?> released = stage.handle((value, failure) -> true)
                .thenCompose(completed -> releaseAsync.get())
                .thenCompose(ignored -> stage);
        return isPlain(result) ? (R) released : result;
    }

    /** A scheduled task is meant to run later. */
    private static boolean isUnfinished(Object result) {
        return IS_ASYNCHRONOUS.get(result.getClass())
                && !(result instanceof Future<?> future && (future.isDone() || future instanceof ScheduledFuture));
    }

    private static boolean isPlain(Object stage) {
        return stage.getClass() == CompletableFuture.class;
    }

    private static boolean isPublisher(@Nullable Class<?> type) {
        return type != null
                && (PUBLISHERS.contains(type.getName())
                        || isPublisher(type.getSuperclass())
                        || Stream.of(type.getInterfaces()).anyMatch(CallResults::isPublisher));
    }
}
