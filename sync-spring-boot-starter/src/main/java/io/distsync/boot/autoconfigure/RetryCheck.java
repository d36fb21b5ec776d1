package io.distsync.boot.autoconfigure;

import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.SyncException;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.log.LogLimiter;
import java.lang.reflect.Method;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.ApplicationListener;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.resilience.retry.MethodRetryEvent;
import org.springframework.resilience.retry.MethodRetryPredicate;
import org.springframework.util.ExceptionTypeFilter;

/** Warns once for each {@link Retryable} method that is repeated after an unknown outcome without asking for that. */
@ConditionalOnClass(MethodRetryEvent.class) // since Spring Framework 7.0.3
final class RetryCheck implements ApplicationListener<MethodRetryEvent> {

    private static final Logger log = LoggerFactory.getLogger(RetryCheck.class);
    private static final ExceptionTypeFilter UNKNOWN =
            new ExceptionTypeFilter(List.of(OutcomeUnknownException.class), List.of());

    private final LogLimiter logLimiter = new LogLimiter();

    @Override
    public void onApplicationEvent(MethodRetryEvent event) {
        Object target = event.getSource().getThis();
        Throwable failure = event.getFailure();
        if (target == null
                || event.isRetryAborted()
                || !UNKNOWN.match(failure, true)
                || SyncException.isRetryable(failure)) {
            return;
        }
        Method method = AopUtils.getMostSpecificMethod(event.getMethod(), target.getClass());
        Retryable retry = AnnotatedElementUtils.findMergedAnnotation(method, Retryable.class);
        if (retry == null) {
            retry = AnnotatedElementUtils.findMergedAnnotation(target.getClass(), Retryable.class);
        }
        if (retry != null
                && retriesByAccident(retry, failure)
                && logLimiter.isFirst(LogEvent.UNKNOWN_OUTCOME_RETRIED, method)) {
            LogEvent.UNKNOWN_OUTCOME_RETRIED
                    .on(log)
                    .log(
                            "@Retryable repeats {} after an unknown outcome, so a write may be applied twice. Set"
                                    + " predicate = TransientFailures.class, or add OutcomeUnknownException to includes"
                                    + " if the method is idempotent",
                            method.getDeclaringClass().getName() + "." + method.getName());
        }
    }

    /** Spring also matches the causes of a failure, and the cause of an unknown outcome can be any exception. */
    private static boolean retriesByAccident(Retryable retry, Throwable failure) {
        List<Class<? extends Throwable>> includes = List.of(retry.includes());
        return retry.predicate() == MethodRetryPredicate.class
                && !includes.contains(OutcomeUnknownException.class)
                && new ExceptionTypeFilter(includes, List.of(retry.excludes())).match(failure, true);
    }
}
