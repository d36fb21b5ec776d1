package io.distsync.boot;

import io.distsync.Delivery;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a bean method as a listener of a topic.
 *
 * <p>The method returns {@code void} or a {@code CompletionStage}. Its first parameter is the state, optionally wrapped in {@code Versioned}. An
 * optional second parameter receives the {@code Version}:
 *
 * <pre>{@code
 * @SyncListener
 * void show(AppState state) { … }
 *
 * @SyncListener(topic = "room:${room}", delivery = Delivery.LATEST)
 * void show(Versioned<Room> room) { … }
 * }</pre>
 *
 * <p><b>Delivery.</b> The method first receives the current state, if one exists, and then the changes in order. Calls
 * to one listener never overlap, and versions strictly increase between resets. Calls run on the service's listener
 * threads and may block.
 *
 * <p><b>Repeated calls.</b> The method should be idempotent, because it can be called again with the same state:
 *
 * <ul>
 * <li>After a <em>reset</em>, a listener with {@link Delivery#EVERY} receives the current state, even if it has already
 * received that version. A slow listener catches up from the node's buffer and then from the store's log. A reset
 * occurs when the log no longer contains changes that the listener missed, or when the store loses or rewinds its
 * history. If {@code sync.listener.buffer} is set, a lag of more changes also causes one. The meter {@code
 * sync.listener.resets} counts resets.
 * <li>After a <em>restart</em> of the listener, the context or the application, the method again receives the current
 * state first.
 * <li><em>Every node</em> calls its own listeners, so the method runs once per node for the same change.
 * </ul>
 *
 * <p>An annotated method cannot distinguish a reset from a change. To skip duplicates, compare the {@code Version} with
 * the last one received. To handle resets separately, register a listener that overrides {@link
 * io.distsync.SyncListenerCallbacks#onReset}.
 *
 * <p><b>Deletes.</b> A delete is delivered as the topic's initial value. To distinguish it from a write, declare a
 * {@code Versioned} parameter and check {@code present()}. If the topic has no initial value, a {@code @Nullable} state
 * parameter receives {@code null}, and a method with a non-null state parameter is not called.
 *
 * <p><b>Maps.</b> A method listens to the entries of a map if it takes a key before the value, or a {@link
 * io.distsync.MapChange}. A {@code Change.Cause} and a {@code Version} may follow:
 *
 * <pre>{@code
 * @SyncListener(prefix = "eu/")
 * void show(String key, @Nullable Cart cart, Change.Cause cause) { … }
 * }</pre>
 *
 * <p>It first receives each existing entry as a write. After a delete or an expiry, the value is {@code null}, an empty {@code
 * Optional}, or a {@code Versioned} that is not present. After a reset, it receives the entries that have changed, and a delete for
 * each entry that has vanished. A {@code List<MapChange<T>>} parameter receives a whole commit in one call.
 *
 * <p><b>Keys.</b> A {@code String} parameter receives the whole key. For any other type, such as {@code long}, {@code UUID} or an enum, the
 * rest of the key after the {@link #prefix()} is converted as Spring MVC converts a path variable. A key that cannot be converted counts as
 * a failed call.
 *
 * <p><b>Previous values.</b> A further parameter with {@link Previous} receives the value before the change.
 *
 * <p><b>Inferred removals.</b> A state or an entry that has vanished during a reset was either deleted or has expired. {@link
 * io.distsync.MapChange#removalInferred()} and {@link io.distsync.Versioned#removalInferred()} identify such a call. A method that
 * takes a plain or {@code Optional} value can add a {@code Versioned} parameter after it:
 *
 * <pre>{@code
 * @SyncListener
 * void show(String key, @Nullable Cart cart, Versioned<Cart> entry) { … }
 * }</pre>
 *
 * <p><b>Methods and proxies.</b> A bean may declare or inherit any number of listener methods of any visibility. Calls
 * go through the bean's proxy, so aspects apply. If the proxy cannot intercept the method because it is private, final,
 * or missing from the interfaces of a JDK proxy, calls go directly to the target. Each call looks up the bean: the
 * first call creates a lazy bean, and every call creates a new prototype. A bean is not scanned if the container cannot
 * determine its class without creating it; its creation then logs a warning.
 *
 * <p><b>Other annotations.</b> The next call waits for a returned stage, and for a call that {@code @Async} has moved to its executor. With
 * {@link LeaderOnly} or {@link EachShard}, each new term or shard first receives the current contents and the last 1,000 removals that this
 * node has seen. The node warns if it cannot deliver earlier removals, and if another aspect skips a call or returns before it.
 * It cannot warn of an aspect that AspectJ has woven into the method.
 *
 * <p><b>Lifecycle.</b> Listeners start after all singletons are ready and before the web server accepts requests. They
 * stop after the web server has served its last request and before the service closes. Use {@link SyncListenerRegistry}
 * to start or stop a listener manually. A start waits for the stored state, at most for {@code sync.timeout}, so that the method
 * receives each later change. The application refuses traffic until the method has received the stored state or all existing entries,
 * unless nothing makes progress, outside an outage, for {@code sync.lifecycle.load-stall-timeout}. It does not wait for a method with {@link
 * #laterOnly()}, {@link LeaderOnly} or {@link EachShard}.
 */
@Documented
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface SyncListener {

    /**
     * The name of the topic. Defaults to the name in the {@code @SyncTopic} annotation of the state type. May contain
     * placeholders ({@code ${…}}) and expressions ({@code #{…}}). If a {@code Topic} bean describes this topic, its
     * initial value and options apply.
     */
    String topic() default "";

    /**
     * The start of the keys whose changes a map's method receives. Defaults to all keys. May contain placeholders and
     * expressions, but no wildcards.
     */
    String prefix() default "";

    /**
     * Whether the method skips the state or the entries that exist when it starts, so that a restarted node does not receive an old notice.
     * After a reset, it receives the entries that were written or removed in the gap. If the start could not reach the store, the method also
     * skips the changes until the first load. The node warns in both cases. Not allowed with {@link LeaderOnly} or {@link EachShard}.
     */
    boolean laterOnly() default false;

    /** Whether the method receives every change or only the latest state. A map's method always receives every change. */
    Delivery delivery() default Delivery.EVERY;

    /**
     * The id of the listener in status reports, logs and the {@link SyncListenerRegistry}. Must be unique in the
     * context. Defaults to {@code beanName.methodName}. May contain placeholders and expressions.
     */
    String id() default "";

    /** The action to take when the method throws or a change cannot be decoded. */
    ErrorHandling errorHandling() default ErrorHandling.LOG_AND_CONTINUE;

    /** The name of a {@link SyncListenerErrorHandler} bean. Takes precedence over {@link #errorHandling()}. */
    String errorHandler() default "";

    /**
     * Whether the listener starts with the context. If {@code false}, start it with {@link SyncListenerRegistry#start}.
     * May contain placeholders and expressions.
     */
    String autoStartup() default "true";
}
