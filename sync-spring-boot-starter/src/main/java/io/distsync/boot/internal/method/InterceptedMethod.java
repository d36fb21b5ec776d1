package io.distsync.boot.internal.method;

import io.distsync.boot.OnBusy;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.util.ClassUtils;

/**
 * Describes an annotated method whose calls an interceptor may skip.
 *
 * @param place the method signature, for log and error messages
 */
public record InterceptedMethod(Class<? extends Annotation> annotation, String place, Class<?> returnType) {

    /** Describes a method of a bean. */
    public static InterceptedMethod of(Class<? extends Annotation> annotation, Method method, Class<?> beanType) {
        Class<?> owner =
                Proxy.isProxyClass(beanType) || !method.getDeclaringClass().isAssignableFrom(beanType)
                        ? method.getDeclaringClass()
                        : beanType;
        return new InterceptedMethod(
                annotation,
                Arrays.stream(method.getParameterTypes())
                        .map(Class::getSimpleName)
                        .collect(Collectors.joining(", ", owner.getName() + "." + method.getName() + "(", ")")),
                method.getReturnType());
    }

    /** Creates an exception that reports a problem with this method. */
    public SyncConfigurationException invalid(String problem, String action) {
        return new SyncConfigurationException(
                "The @" + annotation.getSimpleName() + " method " + place + " " + problem, action);
    }

    void checkIntercepted(Method method, Object proxy) {
        int modifiers = method.getModifiers() | (proxy.getClass().getModifiers() & Modifier.FINAL);
        boolean intercepted = AopUtils.isJdkDynamicProxy(proxy)
                ? Arrays.stream(proxy.getClass().getInterfaces())
                        .anyMatch(it -> ClassUtils.hasMethod(it, method.getName(), method.getParameterTypes()))
                : !Modifier.isPrivate(modifiers) && !Modifier.isFinal(modifiers) && !Modifier.isStatic(modifiers);
        if (!intercepted) {
            throw invalid(
                    "cannot be intercepted by the bean's proxy, so the annotation would have no effect.",
                    "Remove the private, final or static modifier, or declare the method in a proxied interface.");
        }
    }

    /**
     * Verifies that the return type can represent a skipped call and that the completion of the method can be detected.
     *
     * @param bean the programmatic alternative to the annotation, for the error message
     */
    public void checkReturnType(Method method, OnBusy onBusy, Class<?> bean) {
        if (onBusy == OnBusy.SKIP && returnType.isPrimitive() && returnType != void.class) {
            throw invalid(
                    "uses OnBusy.SKIP, but has no value to return for a skipped call: " + returnType
                            + " cannot be null.",
                    "Return a reference type or void, or use OnBusy.THROW.");
        }
        boolean stage = returnType == CompletionStage.class || returnType == CompletableFuture.class;
        boolean asynchronous = CompletionStage.class.isAssignableFrom(returnType)
                || Future.class.isAssignableFrom(returnType)
                || ReactiveAdapterRegistry.getSharedInstance().getAdapter(returnType) != null
                || KotlinDetector.isSuspendingFunction(method);
        if (asynchronous && !stage) {
            throw invalid(
                    "returns " + returnType.getSimpleName() + ", which is an unsupported asynchronous type.",
                    "Return CompletableFuture or CompletionStage, or use " + bean.getSimpleName() + " in the method.");
        }
    }

    /** Returns whether the method is asynchronous, that is, whether it returns a {@link CompletionStage}. */
    public boolean returnsStage() {
        return CompletionStage.class.isAssignableFrom(returnType);
    }

    /** Returns the result of a skipped call. */
    @SuppressWarnings("FutureReturnValueIgnored") // The future is returned to the caller.
    public @Nullable Object nothing() {
        if (returnsStage()) {
            return CompletableFuture.completedFuture(null);
        }
        if (returnType == Optional.class) {
            return Optional.empty();
        }
        if (returnType == OptionalInt.class) {
            return OptionalInt.empty();
        }
        if (returnType == OptionalLong.class) {
            return OptionalLong.empty();
        }
        return returnType == OptionalDouble.class ? OptionalDouble.empty() : null;
    }
}
