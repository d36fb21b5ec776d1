package io.distsync.internal.read;

import io.distsync.MapListener;
import io.distsync.internal.context.MethodListener;
import io.distsync.internal.value.DefaultMethods;
import io.distsync.version.Version;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;

/**
 * The optional methods that a {@link MapListener} appears to implement. A lambda and a listener method receive only changes. A wrapper
 * appears to implement all, so {@link #endsInDefault} has the last word.
 */
record MapListenerForm(boolean takesSnapshots, boolean takesResets, boolean takesErrors) {

    private static final Pattern GENERATED_CLASS = Pattern.compile("\\$(\\$|ByteBuddy|MockitoMock|Proxy\\d)");

    /** The optional methods. */
    enum Callback {
        SNAPSHOT("onSnapshot", List.class, Version.class),
        RESET("onReset", Version.class, Version.class),
        ERROR("onError", Throwable.class);

        private final String method;

        @SuppressWarnings("ImmutableEnumChecker") // never modified
        private final Class<?>[] parameters;

        Callback(String method, Class<?>... parameters) {
            this.method = method;
            this.parameters = parameters;
        }

        boolean isOverriddenBy(Class<?> type) {
            try {
                return !(type.isSynthetic() && type.isHidden())
                        && MapListener.class.isAssignableFrom(type)
                        && type.getMethod(method, parameters).getDeclaringClass() != MapListener.class;
            } catch (NoSuchMethodException | LinkageError hiddenFromReflection) {
                return !type.isSynthetic();
            }
        }
    }

    static MapListenerForm of(MapListener<?> listener) {
        if (listener instanceof MethodListener) {
            return new MapListenerForm(false, false, true);
        }
        Class<?> type = targetClass(listener);
        return new MapListenerForm(
                Callback.SNAPSHOT.isOverriddenBy(
                        listener instanceof MapListener.WithPrevious ? writtenClass(type) : type),
                Callback.RESET.isOverriddenBy(type),
                Callback.ERROR.isOverriddenBy(type));
    }

    /**
     * Refuses a listener with previous values that would lack them.
     *
     * @param receivesAllValues whether the subscription begins with the entries, and its changes carry values
     */
    static void checkPrevious(MapListener<?> listener, boolean receivesAllValues) {
        if (listener instanceof MapListener.WithPrevious
                && (!receivesAllValues || of(listener).takesSnapshots())) {
            throw new IllegalArgumentException("a listener with previous values must follow entries or keys from"
                    + " Version.ABSENT, on a topic that logs values, and must not override onSnapshot");
        }
    }

    /** Runs a call, and returns whether it has reached a listener that lacks the method. A call of {@code super} does not count. */
    static boolean endsInDefault(Callback callback, Runnable call) {
        AtomicBoolean reached = new AtomicBoolean();
        DefaultMethods.observe(call, (receiver, method) -> {
            if (method.equals(callback.method) && !callback.isOverriddenBy(writtenClass(receiver.getClass()))) {
                reached.set(true);
            }
        });
        return reached.get();
    }

    /** A proxy of Spring names the class of a fixed target through its interface {@code Advised}, on which the core cannot depend. */
    private static Class<?> targetClass(Object listener) {
        Class<?> type = listener.getClass();
        for (Class<?> advised : type.getInterfaces()) {
            if (advised.getName().equals("org.springframework.aop.framework.Advised")) {
                try {
                    Method getSource = advised.getMethod("getTargetSource");
                    Object source = getSource.invoke(listener);
                    Class<?> sourceType = getSource.getReturnType();
                    Object target = (Boolean) sourceType.getMethod("isStatic").invoke(source)
                            ? sourceType.getMethod("getTarget").invoke(source)
                            : null;
                    return target instanceof MapListener ? targetClass(target) : type;
                } catch (ReflectiveOperationException | LinkageError hiddenFromReflection) {
                    return type;
                }
            }
        }
        return type;
    }

    /** Returns the nearest class that no library has generated. */
    private static Class<?> writtenClass(Class<?> type) {
        return GENERATED_CLASS.matcher(type.getName()).find() ? writtenClass(type.getSuperclass()) : type;
    }
}
