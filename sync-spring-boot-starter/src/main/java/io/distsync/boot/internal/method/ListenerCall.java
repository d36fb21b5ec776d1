package io.distsync.boot.internal.method;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;

/**
 * One call of a listener method on its way through the bean's advice. Advice can skip the body or move it to another thread, so
 * interceptors report to this object what has happened. They leave the calls of the application alone. Thread-safe.
 */
public final class ListenerCall {

    private enum Execution {
        PENDING,
        BEGUN,
        CANCELLED
    }

    private static final ThreadLocal<@Nullable ListenerCall> STARTING = new ThreadLocal<>();
    private static final String ATTRIBUTE = ListenerCall.class.getName();

    private final Method method;
    private final Predicate<Object> isFor;
    private final AtomicReference<Execution> execution = new AtomicReference<>(Execution.PENDING);
    private final CompletableFuture<@Nullable Void> executed = new CompletableFuture<>();
    private volatile boolean submitted;
    private volatile boolean advised;
    private volatile boolean bodyEnded;

    /** @param isFor selects the shards for which the method runs */
    public ListenerCall(Method method, Predicate<Object> isFor) {
        this.method = method;
        this.isFor = isFor;
    }

    /** Makes the call. */
    public @Nullable Object start(Callable<@Nullable Object> call) throws Exception {
        STARTING.set(this);
        try {
            return call.call();
        } finally {
            STARTING.remove();
        }
    }

    /** Returns the end of the call on the executor of {@code @Async}, or {@code null} if no executor has received it. */
    public @Nullable CompletableFuture<?> onExecutor() {
        return submitted ? executed : null;
    }

    /** Returns whether the call is in the queue of its executor. */
    public boolean isQueued() {
        return submitted && execution.get() == Execution.PENDING;
    }

    /** Withdraws the call from its executor. Returns false if it has begun. */
    public boolean cancel() {
        return execution.compareAndSet(Execution.PENDING, Execution.CANCELLED);
    }

    /** Returns whether the advice has kept the body from ending so far. */
    public boolean isIncomplete() {
        return advised && !bodyEnded;
    }

    /** Returns whether the invocation may run for the shard. Only a listener's call excludes any. */
    public static boolean isFor(MethodInvocation invocation, Object shard) {
        ListenerCall call = of(invocation);
        return call == null || call.isFor.test(shard);
    }

    /** The outermost interceptor. It attaches the call to the invocation, which carries it to other threads. */
    public static @Nullable Object aroundAdvice(MethodInvocation invocation) throws Throwable {
        ListenerCall call = STARTING.get();
        if (call != null && call.isOf(invocation.getMethod())) {
            STARTING.remove();
            call.advised = true;
            ((ProxyMethodInvocation) invocation).setUserAttribute(ATTRIBUTE, call);
        }
        return invocation.proceed();
    }

    /** The interceptor directly outside that of {@code @Async}. */
    public static @Nullable Object beforeExecutor(MethodInvocation invocation) throws Throwable {
        Object result = invocation.proceed();
        ListenerCall call = of(invocation);
        if (call != null) {
            call.submitted = true;
        }
        return result;
    }

    /** The interceptor directly inside that of {@code @Async}. */
    public static @Nullable Object afterExecutor(MethodInvocation invocation) throws Throwable {
        ListenerCall call = of(invocation);
        if (call == null) {
            return invocation.proceed();
        }
        if (call.execution.compareAndExchange(Execution.PENDING, Execution.BEGUN) == Execution.CANCELLED) {
            return null;
        }
        try {
            return invocation.proceed();
        } catch (Throwable e) {
            call.executed.completeExceptionally(e);
            throw e;
        } finally {
            call.executed.complete(null);
        }
    }

    /** The innermost interceptor. */
    public static @Nullable Object aroundBody(MethodInvocation invocation) throws Throwable {
        ListenerCall call = of(invocation);
        try {
            return invocation.proceed();
        } finally {
            if (call != null) {
                call.bodyEnded = true;
            }
        }
    }

    private boolean isOf(Method invoked) {
        return invoked.getName().equals(method.getName())
                && Arrays.equals(invoked.getParameterTypes(), method.getParameterTypes());
    }

    private static @Nullable ListenerCall of(MethodInvocation invocation) {
        return (ListenerCall) ((ProxyMethodInvocation) invocation).getUserAttribute(ATTRIBUTE);
    }
}
