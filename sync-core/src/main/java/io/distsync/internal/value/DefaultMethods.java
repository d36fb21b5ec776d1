package io.distsync.internal.value;

import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds out whether an object leaves a method of an interface at its default, although a proxy or a wrapper overrides every method. */
public final class DefaultMethods {

    private static final Pattern GENERATED_CLASS = Pattern.compile("\\$(\\$|ByteBuddy|MockitoMock|Proxy\\d)");
    private static final String SPRING_PROXY = "org.springframework.aop.framework.Advised";
    private static final ThreadLocal<BiConsumer<Object, String>> OBSERVER = new ThreadLocal<>();

    /** A default method. */
    public record Signature(Class<?> owner, String name, List<Class<?>> parameters) {

        /** Returns true also if the class is hidden from reflection, unless it is a lambda. */
        public boolean isOverriddenBy(Class<?> type) {
            try {
                return owner.isAssignableFrom(type)
                        && type.getMethod(name, parameters.toArray(Class<?>[]::new))
                                        .getDeclaringClass()
                                != owner;
            } catch (NoSuchMethodException | LinkageError hiddenFromReflection) {
                return !type.isSynthetic();
            }
        }

        /** Runs a call, and returns whether it has reached an object that lacks this method. A call of {@code super} does not count. */
        public boolean isReachedBy(Runnable call) {
            AtomicBoolean reached = new AtomicBoolean();
            OBSERVER.set((receiver, method) -> reached.compareAndSet(
                    false, method.equals(name) && !isOverriddenBy(writtenClass(receiver.getClass()))));
            try {
                call.run();
            } finally {
                OBSERVER.remove();
            }
            return reached.get();
        }
    }

    private DefaultMethods() {}

    /** Reports that the default method with this name runs on the receiver. */
    public static void reached(Object receiver, String method) {
        BiConsumer<Object, String> observer = OBSERVER.get();
        if (observer != null) {
            observer.accept(receiver, method);
        }
    }

    /** Returns the class of the object, or that of its fixed target if it is a proxy of Spring, on which the core cannot depend. */
    public static Class<?> targetClass(Object object, Class<?> owner) {
        for (Class<?> advised : object.getClass().getInterfaces()) {
            Object target = advised.getName().equals(SPRING_PROXY) ? fixedTarget(object, advised) : null;
            if (target != null && owner.isInstance(target)) {
                return targetClass(target, owner);
            }
        }
        return object.getClass();
    }

    private static @Nullable Object fixedTarget(Object proxy, Class<?> advised) {
        try {
            Method getSource = advised.getMethod("getTargetSource");
            Object source = getSource.invoke(proxy);
            Class<?> type = getSource.getReturnType();
            return (Boolean) type.getMethod("isStatic").invoke(source)
                    ? type.getMethod("getTarget").invoke(source)
                    : null;
        } catch (ReflectiveOperationException | LinkageError hiddenFromReflection) {
            return null;
        }
    }

    /** Returns the class, or its nearest superclass that no library has generated. */
    public static Class<?> writtenClass(Class<?> type) {
        return GENERATED_CLASS.matcher(type.getName()).find() ? writtenClass(type.getSuperclass()) : type;
    }
}
