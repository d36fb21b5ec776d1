package io.distsync.boot;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.core.annotation.AliasFor;

/**
 * Runs a bean method under a distributed lock, so that only one call per lock name runs at a time across all nodes.
 *
 * <pre>{@code
 * @SyncLocked("order:#{#id}")
 * void ship(String id) { … }
 *
 * @Scheduled(cron = "0 0 2 * * *")
 * @SyncLocked(name = "report", onBusy = OnBusy.SKIP, atLeastFor = "1m")
 * void report() { … }
 * }</pre>
 *
 * <p><b>Proxies.</b> The annotation applies only to calls through the bean's proxy, not to self-invocation. Startup
 * fails if the proxy cannot intercept the method because it is private, final, static, or missing from the interfaces
 * of a JDK proxy. It also fails if the bean calls the method itself, unless the caller has the same lock. That check
 * includes the default methods of repositories and HTTP clients. It misses a call through a variable or a static method
 * that has received {@code this}, and does not run in a native image.
 *
 * <p><b>Release.</b> The lock is released when the method returns or throws. If the method returns a {@code
 * CompletionStage} or {@code CompletableFuture}, the lock is released when that stage completes. Cancelling the
 * caller's future neither stops the work nor releases the lock. Other asynchronous return types, such as reactive types
 * and {@code Future}, make startup fail.
 *
 * <p><b>Transactions and retries.</b> The lock encloses {@code @Transactional}, so it is released after the commit. If
 * the method joins its caller's transaction, the lock is held until that transaction ends. Until then, the same thread
 * re-enters the lock. {@code @Async} and {@code @Retryable} enclose the lock, so each attempt acquires it again.
 *
 * <p><b>Nested calls.</b> The lock is reentrant. A nested call with the same lock name on the same thread has the
 * same fencing token. Other threads wait, including threads that the method starts. Calls from one method or one
 * transaction run in turn: the lock is busy for a call until the stage of the previous call completes.
 * The method does not reenter a lock that its caller has acquired through {@link io.distsync.lock.SyncLocks}.
 *
 * <p><b>Shutdown.</b> The application waits for running calls. To stop the application from a locked method, call
 * {@code SpringApplication.exit}. After {@code System.exit}, the shutdown would wait for the calling method itself.
 *
 * <p><b>Fencing.</b> {@link SyncLockedGrants} provides the grant and its fencing token during the call. A lock can be
 * lost while the method runs (see {@link io.distsync.lock.LockGrant}). The loss is logged. A read-write transaction
 * that the method starts with {@code @Transactional}, or joins, then rolls back with a {@link
 * io.distsync.error.NotAppliedException}. Without one, the caller receives the result, because the work is done.
 *
 * <p>All attributes except {@link #onBusy} may contain placeholders ({@code ${…}}). Durations have a format such as
 * {@code 500ms}, {@code 5s} or {@code PT5S}.
 */
@Documented
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface SyncLocked {

    /** Alias for {@link #name()}. */
    @AliasFor("name")
    String value() default "";

    /**
     * The name of the lock. May contain SpEL expressions ({@code #{…}}). An expression can refer to arguments by name
     * ({@code #id}) or position ({@code #p0}, {@code #a0}), to {@code #root} ({@code method}, {@code args}, {@code
     * target}, {@code targetClass}) and to beans ({@code @clock}). The call fails if an expression evaluates to {@code
     * null}, to an array, or to an object without {@code toString()}.
     */
    @AliasFor("value")
    String name() default "";

    /**
     * The maximum time to wait for the lock. With {@link OnBusy#THROW}, the default is five seconds: calls run one
     * after another, as with {@code synchronized}, but never wait indefinitely. With {@link OnBusy#SKIP}, the default
     * is zero, because a job that waited for another node would repeat that node's work.
     */
    String waitFor() default "";

    /** The time after which the lock of a crashed node expires. Defaults to {@code sync.lock.lease}. */
    String lease() default "";

    /** The action to take if the lock is still busy after {@link #waitFor()}. */
    OnBusy onBusy() default OnBusy.THROW;

    /**
     * The minimum hold time, measured from acquisition. During this time, the lock is busy on all nodes for every
     * method that sets this attribute, even if the method has returned or its node has stopped. Callers do not wait for
     * this time to elapse. By default, there is no minimum.
     *
     * <p>Use this attribute for scheduled jobs. Without it, a node whose clock is behind could run a short job a second
     * time.
     */
    String atLeastFor() default "";
}
