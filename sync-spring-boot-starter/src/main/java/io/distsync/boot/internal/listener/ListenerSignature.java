package io.distsync.boot.internal.listener;

import io.distsync.Versioned;
import io.distsync.boot.SyncListener;
import io.distsync.boot.autoconfigure.InvalidSyncListenerException;
import io.distsync.version.Version;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.core.MethodParameter;
import org.springframework.core.Nullness;
import org.springframework.core.ResolvableType;

/**
 * The signature of a {@link SyncListener} method: the state or a {@link Versioned} state, optionally followed by the
 * version.
 *
 * @param stateType the type of the state
 * @param versioned whether the first parameter is {@link Versioned}
 * @param nullable whether the first parameter accepts {@code null}
 */
public record ListenerSignature(
        Method method, Class<?> beanType, ResolvableType stateType, boolean versioned, boolean nullable) {

    private static final String ACTION =
            "Declare it as void, with a T or Versioned<T> parameter for the state and an optional "
                    + "second parameter of type Version.";

    /**
     * Reads the signature of a method.
     *
     * @throws InvalidSyncListenerException if the method cannot be a listener
     */
    public static ListenerSignature of(Method method, Class<?> beanType) {
        Class<?>[] types = method.getParameterTypes();
        if (method.getReturnType() != void.class) {
            throw invalid(method, beanType, "returns " + method.getReturnType().getSimpleName() + ".");
        }
        if (types.length == 0) {
            throw invalid(method, beanType, "has no parameter.");
        }
        if (types.length > 2 || (types.length == 2 && types[1] != Version.class)) {
            throw invalid(method, beanType, "has parameters that are neither the state nor its version.");
        }
        MethodParameter first = new MethodParameter(method, 0).withContainingClass(beanType);
        ResolvableType type = ResolvableType.forMethodParameter(first);
        boolean versioned = types[0] == Versioned.class;
        return new ListenerSignature(
                method,
                beanType,
                versioned ? type.getGeneric(0) : type,
                versioned,
                Nullness.forMethodParameter(first) == Nullness.NULLABLE);
    }

    /** Returns the arguments for a delivery, or {@code null} if the method cannot accept an absent state. */
    @Nullable
    Object @Nullable [] arguments(Versioned<?> state) {
        if (!versioned && !nullable && isMissing(state)) {
            return null;
        }
        Object first = versioned ? state : state.value();
        return method.getParameterCount() == 1 ? new Object[] {first} : new Object[] {first, state.version()};
    }

    /** After a delete in a topic without an initial value, the value is {@code null} despite its declared type. */
    @SuppressWarnings("ConstantValue")
    private static boolean isMissing(Versioned<?> state) {
        return !state.present() && (Object) state.value() == null;
    }

    @Override
    public String toString() {
        return describe(method, beanType);
    }

    private static InvalidSyncListenerException invalid(Method method, Class<?> beanType, String problem) {
        return new InvalidSyncListenerException(describe(method, beanType), problem, ACTION);
    }

    private static String describe(Method method, Class<?> beanType) {
        return Arrays.stream(method.getParameterTypes())
                .map(Class::getSimpleName)
                .collect(Collectors.joining(", ", beanType.getName() + "." + method.getName() + "(", ")"));
    }
}
