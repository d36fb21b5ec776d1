package io.distsync.boot.internal.listener;

import io.distsync.MapChange;
import io.distsync.Versioned;
import io.distsync.backend.Change;
import io.distsync.boot.Previous;
import io.distsync.boot.SyncListener;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.version.Version;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodParameter;
import org.springframework.core.Nullness;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedMethod;
import org.springframework.util.ClassUtils;

/**
 * The signature of a {@link SyncListener} method: the key if it listens to a map, the value, and then details of the change.
 *
 * @param stateType the type of the topic's values
 * @param keyed whether the first parameter is the key
 * @param form the form in which the method takes the value
 * @param nullable whether the value parameter accepts {@code null}
 * @param previous the index of the parameter for the previous value, or -1
 */
public record ListenerSignature(
        Method method,
        Class<?> beanType,
        ResolvableType stateType,
        boolean keyed,
        Form form,
        boolean nullable,
        int previous) {

    /** The wrapper around the value. */
    public enum Form {
        PLAIN,
        OPTIONAL,
        VERSIONED,
        CHANGE,
        CHANGES
    }

    static final String MAP_PARAMETERS = "(String key, @Nullable T value, Change.Cause cause) or (MapChange<T> change)";

    private static final int NONE = -1;

    private static final String UNKNOWN_PARAMETERS = "has parameters that are neither the state nor its version.";

    private static final String ACTION =
            "Declare it as void, with a T or Versioned<T> parameter for the state and an optional "
                    + "second parameter of type Version. For a map, declare " + MAP_PARAMETERS + ".";

    /**
     * Reads the signature of a method.
     *
     * @throws SyncConfigurationException if the method cannot be a listener
     */
    public static ListenerSignature of(Method method, Class<?> beanType) {
        if (KotlinDetector.isSuspendingFunction(method)) {
            throw ListenerCheck.invalid(
                    describe(method, beanType),
                    "is a suspending function.",
                    "Remove the modifier suspend, and wrap the body in runBlocking<Unit> { ... }. A listener may block.");
        }
        Class<?>[] types = method.getParameterTypes();
        Class<?> result = method.getReturnType();
        if (result != void.class && !CompletionStage.class.isAssignableFrom(result)) {
            throw invalid(method, beanType, "returns " + result.getSimpleName() + ".");
        }
        if (types.length == 0) {
            throw invalid(method, beanType, "has no parameter.");
        }
        int previous = Arrays.stream(new AnnotatedMethod(method).getMethodParameters())
                .filter(parameter -> parameter.hasParameterAnnotation(Previous.class))
                .mapToInt(MethodParameter::getParameterIndex)
                .findFirst()
                .orElse(NONE);
        boolean keyed = types.length > 1 && previous != 1 && !isDetail(types[1]) && startsWithKey(method, beanType);
        int index = keyed ? 1 : 0;
        MethodParameter value = new MethodParameter(method, index).withContainingClass(beanType);
        ResolvableType type = ResolvableType.forMethodParameter(value);
        Form form = !keyed && type.toClass() == Optional.class ? Form.PLAIN : formOf(type);
        ResolvableType stateType = switch (form) {
            case PLAIN -> type;
            case OPTIONAL, VERSIONED, CHANGE -> type.getGeneric(0);
            case CHANGES -> type.getGeneric(0, 0);
        };
        boolean nullable = Nullness.forMethodParameter(value) == Nullness.NULLABLE;
        var signature = new ListenerSignature(method, beanType, stateType, keyed, form, nullable, previous);
        if (!IntStream.range(index + 1, types.length).allMatch(i -> i == previous || signature.provides(i))
                || (keyed && form == Form.CHANGES)) {
            throw invalid(method, beanType, UNKNOWN_PARAMETERS);
        }
        if (keyed && types[1].isPrimitive()) {
            throw invalid(method, beanType, "has a primitive value, which cannot be null for a removed entry.");
        }
        if (signature.takesPrevious() && (previous <= index || !signature.providesPrevious())) {
            throw ListenerCheck.invalid(
                    signature.toString(),
                    "has a @Previous parameter that cannot receive the previous value.",
                    "After the value or the MapChange, declare @Previous @Nullable T or @Previous Optional<T>."
                            + " A method that takes a whole commit has no previous value.");
        }
        return signature;
    }

    /** Decides whether the first two parameters are a key and a value, or a state and a detail. */
    private static boolean startsWithKey(Method method, Class<?> beanType) {
        ResolvableType first = ResolvableType.forMethodParameter(method, 0, beanType);
        ResolvableType second = ResolvableType.forMethodParameter(method, 1, beanType);
        if (first.toClass() == String.class) {
            return true;
        }
        Class<?> versioned = second.getGeneric(0).toClass();
        if (second.toClass() != Versioned.class || !ClassUtils.isAssignable(versioned, first.toClass())) {
            return formOf(first) == Form.PLAIN;
        }
        if (ClassUtils.isSimpleValueType(versioned)) {
            throw ListenerCheck.invalid(
                    describe(method, beanType),
                    "could listen to a state or to a map, because its first parameter could be the state or a key.",
                    "For a state, declare only the Versioned parameter. For a map, take the plain value after the key.");
        }
        return false;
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

    private boolean providesPrevious() {
        ResolvableType declared = ResolvableType.forMethodParameter(method, previous, beanType);
        ResolvableType value = wrapsPrevious() ? declared.getGeneric(0) : declared;
        return form != Form.CHANGES
                && !value.toClass().isPrimitive()
                && (value.isAssignableFrom(stateType) || stateType.toClass().isPrimitive())
                && ClassUtils.isAssignable(value.toClass(), stateType.toClass());
    }

    private boolean wrapsPrevious() {
        return method.getParameterTypes()[previous] == Optional.class && stateType.toClass() != Optional.class;
    }

    boolean isForMap() {
        return keyed || form == Form.CHANGE || form == Form.CHANGES;
    }

    boolean takesPrevious() {
        return previous != NONE;
    }

    /** Returns whether the first parameter is a key of another type than {@code String}. */
    public boolean convertsKey() {
        return keyed && ResolvableType.forMethodParameter(method, 0, beanType).toClass() != String.class;
    }

    SyncConfigurationException unsupportedKey() {
        String key = method.getParameterTypes()[0].getSimpleName();
        return ListenerCheck.invalid(
                toString(),
                UNKNOWN_PARAMETERS + " It cannot listen to a map either, because nothing converts a key to " + key
                        + ".",
                ACTION + " For another key type, define a Converter<String, " + key + "> bean.");
    }

    /** Returns the arguments for a state, or {@code null} if the method cannot accept an absent state. */
    @Nullable
    Object @Nullable [] arguments(Versioned<?> state, @Nullable Object before) {
        if (form == Form.PLAIN && !nullable && isMissing(state)) {
            return null;
        }
        @Nullable Object[] arguments = details(state, null, before);
        arguments[0] = form == Form.VERSIONED ? state : state.value();
        return arguments;
    }

    /** Returns the arguments for one call of a map's method. A removal has no value, even if the topic has an initial one. */
    @Nullable
    Object[] arguments(Object key, List<? extends MapChange<?>> changes, @Nullable Object before) {
        MapChange<?> change = changes.get(changes.size() - 1);
        Versioned<?> entry = change.versioned();
        Object value = entry.present() ? entry.value() : null;
        @Nullable Object[] arguments = details(entry, change.cause(), before);
        arguments[0] = key;
        arguments[keyed ? 1 : 0] = switch (form) {
            case PLAIN -> value;
            case OPTIONAL -> Optional.ofNullable(value);
            case VERSIONED -> entry;
            case CHANGE -> change;
            case CHANGES -> changes;
        };
        return arguments;
    }

    private @Nullable Object[] details(Versioned<?> state, Change.@Nullable Cause cause, @Nullable Object before) {
        Class<?>[] types = method.getParameterTypes();
        @Nullable Object[] arguments = new Object[types.length];
        for (int i = 1; i < types.length; i++) {
            arguments[i] = types[i] == Change.Cause.class ? cause : detail(types[i], state);
        }
        if (takesPrevious()) {
            arguments[previous] = wrapsPrevious() ? Optional.ofNullable(before) : before;
        }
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

    private static SyncConfigurationException invalid(Method method, Class<?> beanType, String problem) {
        return ListenerCheck.invalid(describe(method, beanType), problem, ACTION);
    }

    private static String describe(Method method, Class<?> beanType) {
        return Arrays.stream(method.getParameterTypes())
                .map(Class::getSimpleName)
                .collect(Collectors.joining(", ", beanType.getName() + "." + method.getName() + "(", ")"));
    }
}
