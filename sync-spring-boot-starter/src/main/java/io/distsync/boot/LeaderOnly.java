package io.distsync.boot;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.core.annotation.AliasFor;

/**
 * Runs a bean method only on the node that leads an election. The application is a candidate from the time its context
 * is ready until the context stops.
 *
 * <pre>{@code
 * @Scheduled(fixedDelay = 1_000)
 * @LeaderOnly("importer")
 * void importNext() { … }
 * }</pre>
 *
 * <p><b>Proxies.</b> The annotation applies only to calls through the bean's proxy, not to self-invocation. Startup
 * fails if the proxy cannot intercept the method because it is private, final, static, or missing from the interfaces
 * of a JDK proxy.
 *
 * <p><b>Leadership check.</b> Each call checks, without I/O, whether this node is the leader. Only the first call after
 * startup waits for the first election, for at most {@code sync.timeout}. The term may end while the method runs, so
 * external systems must check the fencing token of {@link SyncLeadership#current()}.
 *
 * <p><b>Scheduled calls.</b> If the node first becomes the leader within ten minutes after startup, it makes up a
 * skipped {@code @Scheduled} call, unless the schedule is a cron expression.
 *
 * <p><b>Listeners.</b> A {@link SyncListener} method receives the current contents at the start of each term, and then the changes.
 *
 * <p><b>Shutdown.</b> The term ends immediately, but no other node is elected until the running calls have ended. A
 * call includes the stage that it returns and the caller's transaction that it joins.
 *
 * <p><b>Advice order.</b> The check runs before {@link SyncLocked} acquires its lock and before a transaction begins.
 * It runs inside {@code @Async} and {@code @Retryable}.
 *
 * <p><b>Return types.</b> {@code CompletionStage} and {@code CompletableFuture} are supported. Other asynchronous
 * types, such as {@code Mono} and {@code Future}, make startup fail. Cancelling the caller's future does not end the call.
 */
@Documented
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface LeaderOnly {

    /** Alias for {@link #name()}. */
    @AliasFor("name")
    String value() default "";

    /** The name of the election. May contain placeholders ({@code ${…}}). */
    @AliasFor("value")
    String name() default "";

    /**
     * Whether a call on a node that is not the leader is skipped or throws {@link NotLeaderException}. The default
     * skips the call, because every node typically triggers the same job.
     */
    OnBusy otherwise() default OnBusy.SKIP;
}
