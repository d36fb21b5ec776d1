package io.distsync.boot.internal.listener;

import io.distsync.MapChange;
import io.distsync.Versioned;
import io.distsync.boot.autoconfigure.InvalidSyncListenerException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Invokes a listener method on its bean or the bean's proxy. Looks up the bean for each call. */
final class ListenerTarget {

    private final BeanFactory beans;
    private final String beanName;
    private final ListenerSignature signature;

    ListenerTarget(BeanFactory beans, String beanName, ListenerSignature signature) {
        this.beans = beans;
        this.beanName = beanName;
        this.signature = signature;
    }

    /**
     * Verifies that the method can be invoked.
     *
     * @throws InvalidSyncListenerException if the method is unreachable through the bean's proxy
     */
    void check() {
        resolve(beans.getBean(beanName));
    }

    ListenerSignature signature() {
        return signature;
    }

    void call(Versioned<?> state) throws Exception {
        @Nullable Object[] arguments = signature.arguments(state);
        if (arguments != null) {
            invoke(arguments);
        }
    }

    void call(List<? extends MapChange<?>> changes) throws Exception {
        invoke(signature.arguments(changes));
    }

    private void invoke(@Nullable Object[] arguments) throws Exception {
        Call call = resolve(beans.getBean(beanName));
        ReflectionUtils.makeAccessible(call.method());
        try {
            call.method().invoke(call.receiver(), arguments);
        } catch (InvocationTargetException e) {
            ReflectionUtils.rethrowException(e.getTargetException());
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
                throw new InvalidSyncListenerException(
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
