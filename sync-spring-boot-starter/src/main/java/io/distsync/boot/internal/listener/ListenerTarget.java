package io.distsync.boot.internal.listener;

import io.distsync.MapChange;
import io.distsync.Versioned;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.boot.internal.method.ListenerCall;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Invokes a listener method on its bean or the bean's proxy. Looks up the bean for each call. */
final class ListenerTarget {

    /** The run of the listener that makes a call. */
    interface Caller {

        boolean isStopped();

        /** Returns whether the call is for this shard. */
        boolean isFor(Object shard);

        /** Returns false if the node has lost the leadership or the shards of the call, whose next owner repeats it. */
        boolean isOnDuty();
    }

    private static final Duration POLL = Duration.ofMillis(50);
    private static final long POLLS_BEFORE_REPORT = Duration.ofMinutes(1).dividedBy(POLL);

    private final BeanFactory beans;
    private final String beanName;
    private final ListenerSignature signature;
    private final Function<String, Object> keys;
    private final AtomicLong incompleteCalls = new AtomicLong();

    ListenerTarget(BeanFactory beans, String beanName, ListenerSignature signature, Function<String, Object> keys) {
        this.beans = beans;
        this.beanName = beanName;
        this.signature = signature;
        this.keys = keys;
    }

    /**
     * Verifies that the method can be invoked.
     *
     * @throws SyncConfigurationException if the method is unreachable through the bean's proxy
     */
    void check() {
        resolve(beans.getBean(beanName));
    }

    ListenerSignature signature() {
        return signature;
    }

    void call(Versioned<?> state, @Nullable Object previous, Caller caller) throws Exception {
        @Nullable Object[] arguments = signature.arguments(state, previous);
        if (arguments != null) {
            invoke(arguments, caller);
        }
    }

    void call(List<? extends MapChange<?>> changes, @Nullable Object previous, Caller caller) throws Exception {
        invoke(signature.arguments(keys.apply(changes.get(0).key()), changes, previous), caller);
    }

    /** Returns when the call has ended, also on an executor or in a returned stage. */
    private void invoke(@Nullable Object[] arguments, Caller caller) throws Exception {
        Call call = resolve(beans.getBean(beanName));
        ReflectionUtils.makeAccessible(call.method());
        ListenerCall advised = new ListenerCall(call.method(), caller::isFor);
        try {
            Object result = advised.start(() -> call.method().invoke(call.receiver(), arguments));
            if (!awaitExecutor(advised, caller)) {
                return;
            }
            if (result instanceof CompletionStage<?> stage) {
                stage.toCompletableFuture().get();
            }
        } catch (InvocationTargetException | ExecutionException e) {
            ReflectionUtils.rethrowException(Objects.requireNonNullElse(e.getCause(), e));
        }
        if (advised.isIncomplete() && caller.isOnDuty()) {
            reportIncomplete();
        }
    }

    /** Returns false if the listener has stopped before the executor began the call. */
    private boolean awaitExecutor(ListenerCall call, Caller caller) throws InterruptedException, ExecutionException {
        CompletableFuture<?> end = call.onExecutor();
        for (long polls = 1; end != null; polls++) {
            try {
                end.get(POLL.toNanos(), TimeUnit.NANOSECONDS);
                break;
            } catch (TimeoutException notYet) {
                if (caller.isStopped() && call.cancel()) {
                    return false;
                }
                if (polls == POLLS_BEFORE_REPORT && call.isQueued()) {
                    UncalledListeners.report(
                            signature.toString(),
                            "has waited a minute for its @Async executor, and receives no further change until that call has run",
                            "Use an executor that discards no task, or remove @Async");
                }
            }
        }
        return true;
    }

    /** Reports the first, second, fourth call and so on, because an aspect may skip every call. */
    private void reportIncomplete() {
        long count = incompleteCalls.incrementAndGet();
        if (Long.bitCount(count) == 1) {
            UncalledListeners.report(
                    signature.toString(),
                    "has lost a change or its order, because an aspect has skipped the call or returned before its end ("
                            + count + " so far)",
                    "To react on one node, use @LeaderOnly instead of a lock that skips. To change the thread, use @Async"
                            + " or return a CompletionStage");
        }
    }

    private Call resolve(Object bean) {
        Method method = signature.method();
        if (!AopUtils.isAopProxy(bean)) {
            return new Call(bean, method);
        }
        Method intercepted = AopUtils.isCglibProxy(bean) ? overridable(method) : inInterface(method, bean);
        return intercepted == null ? new Call(target(bean), method) : new Call(bean, intercepted);
    }

    private static @Nullable Method overridable(Method method) {
        int modifiers = method.getModifiers();
        return Modifier.isPrivate(modifiers) || Modifier.isFinal(modifiers) || Modifier.isStatic(modifiers)
                ? null
                : method;
    }

    private static @Nullable Method inInterface(Method method, Object proxy) {
        for (Class<?> type : proxy.getClass().getInterfaces()) {
            Method found = ClassUtils.getMethodIfAvailable(type, method.getName(), method.getParameterTypes());
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /** Unwraps all nested proxies. */
    private Object target(Object proxy) {
        Object target = proxy;
        while (AopUtils.isAopProxy(target)) {
            Object next = AopProxyUtils.getSingletonTarget(target);
            if (next == null) {
                throw ListenerCheck.invalid(
                        signature.toString(),
                        "cannot be called through the proxy of bean '" + beanName + "'.",
                        "Make it public and not final, or declare it in an interface of the bean.");
            }
            target = next;
        }
        return target;
    }

    private record Call(Object receiver, Method method) {}
}
