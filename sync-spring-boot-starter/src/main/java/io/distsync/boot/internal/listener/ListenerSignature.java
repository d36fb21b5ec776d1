package io.distsync.boot.internal.listener;

import io.distsync.MapChange;
import io.distsync.Versioned;
import io.distsync.backend.Change;
import io.distsync.boot.SyncListener;
import io.distsync.boot.autoconfigure.InvalidSyncListenerException;
import io.distsync.version.Version;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.MethodParameter;
import org.springframework.core.Nullness;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/**
 * The signature of a {@link SyncListener} method: the key if it listens to a map, the value, and then details of the change.
 *
 * @param stateType the type of the topic's values
 * @param keyed whether the first parameter is the key
 * @param form the form in which the method takes the value
 * @param nullable whether the value parameter accepts {@code null}
 */
public record ListenerSignature(
        Method method, Class<?> beanType, ResolvableType stateType, boolean keyed, Form form, boolean nullable) {

    /** The wrapper around the value. */
    public enum Form {
        PLAIN,
        OPTIONAL,
        VERSIONED,
        CHANGE,
        CHANGES
    }

    static final String MAP_PARAMETERS = "(String key, @Nullable T value, Change.Cause cause) or (MapChange<T> change)";

    private static final String ACTION =
            "Declare it as void, with a T or Versioned<T> parameter for the state and an optional "
                    + "second parameter of type Version. For a map, declare " + MAP_PARAMETERS + ".";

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
        boolean keyed = types.length > 1 && types[0] == String.class && !isDetail(types[1]);
        int index = keyed ? 1 : 0;
        MethodParameter value = new MethodParameter(method, index).withContainingClass(beanType);
        ResolvableType type = ResolvableType.forMethodParameter(value);
        Form form = !keyed && type.toClass() == Optional.class ? Form.PLAIN : formOf(type);
        ResolvableType stateType = switch (form) {
            case PLAIN -> type;
            case OPTIONAL, VERSIONED, CHANGE -> type.getGeneric(0);
            case CHANGES -> type.getGeneric(0, 0);
        };
        var signature = new ListenerSignature(
                method, beanType, stateType, keyed, form, Nullness.forMethodParameter(value) == Nullness.NULLABLE);
        if (!IntStream.range(index + 1, types.length).allMatch(signature::provides)
                || (keyed && form == Form.CHANGES)) {
            throw invalid(method, beanType, "has parameters that are neither the state nor its version.");
        }
        if (keyed && types[1].isPrimitive()) {
            throw invalid(method, beanType, "has a primitive value, which cannot be null for a removed entry.");
        }
        return signature;
    }

    private static Form formOf(ResolvableType type) {
        if (type.toClass() == Versioned.class) {
            return Form.VERSIONED;
        }
        if (type.toClass() == Optional.class) {
            return Form.OPTIONAL;
        }
        if (type.toClass().isAssignableFrom(List.class) && isTypedChange(type.getGeneric(0))) {
            return Form.CHANGES;
        }
        return isTypedChange(type) ? Form.CHANGE : Form.PLAIN;
    }

    private static boolean isTypedChange(ResolvableType type) {
        return type.toClass() == MapChange.class && type.getGeneric(0).resolve() != null;
    }

    private static boolean isDetail(Class<?> type) {
        return type == Version.class || type == Change.Cause.class;
    }

    private boolean provides(int parameter) {
        Class<?> detail = method.getParameterTypes()[parameter];
        if (detail == Versioned.class) {
            ResolvableType declared = ResolvableType.forMethodParameter(method, parameter, beanType);
            return (form == Form.PLAIN || form == Form.OPTIONAL)
                    && ClassUtils.isAssignable(declared.getGeneric(0).toClass(), stateType.toClass());
        }
        return detail == Version.class || (detail == Change.Cause.class && isForMap() && form != Form.CHANGES);
    }

    boolean isForMap() {
        return keyed || form == Form.CHANGE || form == Form.CHANGES;
    }

    /** Returns the arguments for a state, or {@code null} if the method cannot accept an absent state. */
    @Nullable
    Object @Nullable [] arguments(Versioned<?> state) {
        if (form == Form.PLAIN && !nullable && isMissing(state)) {
            return null;
        }
        Class<?>[] types = method.getParameterTypes();
        @Nullable Object[] arguments = new Object[types.length];
        for (int i = 1; i < types.length; i++) {
            arguments[i] = detail(types[i], state);
        }
        arguments[0] = form == Form.VERSIONED ? state : state.value();
        return arguments;
    }

    /** Returns the arguments for one call of a map's method. A removal has no value, even if the topic has an initial one. */
    @Nullable
    Object[] arguments(List<? extends MapChange<?>> changes) {
        MapChange<?> change = changes.get(changes.size() - 1);
        Versioned<?> entry = change.versioned();
        Object value = entry.present() ? entry.value() : null;
        Class<?>[] types = method.getParameterTypes();
        @Nullable Object[] arguments = new Object[types.length];
        arguments[0] = change.key();
        for (int i = 1; i < types.length; i++) {
            arguments[i] = types[i] == Change.Cause.class ? change.cause() : detail(types[i], entry);
        }
        arguments[keyed ? 1 : 0] = switch (form) {
            case PLAIN -> value;
            case OPTIONAL -> Optional.ofNullable(value);
            case VERSIONED -> entry;
            case CHANGE -> change;
            case CHANGES -> changes;
        };
        return arguments;
    }

    private static Object detail(Class<?> type, Versioned<?> state) {
        return type == Version.class ? state.version() : state;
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
