package io.distsync.boot.internal.cache;

import io.distsync.internal.value.Classes;
import io.distsync.internal.value.Fields;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.core.NativeDetector;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.util.ReflectionUtils;

/** The state of a record or plain class: its instance fields, in a stable order. */
final class ObjectLayout {

    private static final Set<String> SERIALIZATION_HOOKS =
            Set.of("readObject", "readExternal", "readResolve", "writeReplace");
    private static final ClassValue<ObjectLayout> LAYOUTS = new ClassValue<>() {
        @Override
        protected ObjectLayout computeValue(Class<?> type) {
            return new ObjectLayout(type);
        }
    };

    private final Class<?> type;
    private final List<Field> fields;
    private final List<String> signature;
    private final @Nullable List<String> untypedSignature;
    private final boolean hasSerializationHooks;
    private final @Nullable Constructor<?> recordConstructor;
    private final SpringObjenesis allocator = new SpringObjenesis();

    private ObjectLayout(Class<?> type) {
        if (Classes.isJdk(type) || type.isHidden() || Proxy.isProxyClass(type)) {
            throw new IllegalArgumentException(
                    type.getName() + " is not a supported value type, a record or a plain class");
        }
        this.type = type;
        this.fields = type.isRecord() ? Fields.ofRecord(type) : fieldsOf(type);
        for (Field field : fields) {
            if (!field.trySetAccessible()) {
                throw new IllegalArgumentException("the field '" + field + "' is not accessible");
            }
        }
        if (fields.isEmpty() && NativeDetector.inNativeImage()) {
            // All instances would look alike.
            throw new IllegalArgumentException(type.getName() + " has no fields with reflection hints");
        }
        this.signature = signature(ObjectLayout::describe);
        this.untypedSignature =
                fields.stream().anyMatch(Fields::isTransient) ? null : signature(ObjectLayout::describeUntyped);
        this.hasSerializationHooks = Stream.of(ReflectionUtils.getAllDeclaredMethods(type))
                .anyMatch(method -> SERIALIZATION_HOOKS.contains(method.getName()));
        this.recordConstructor = type.isRecord() ? canonicalConstructor(type) : null;
    }

    /**
     * Returns the layout of a class.
     *
     * @throws IllegalArgumentException if the state of the class cannot be read from its fields
     */
    static ObjectLayout of(Class<?> type) {
        return LAYOUTS.get(type);
    }

    List<Field> fields() {
        return fields;
    }

    /** Returns the class name, followed by the type and name of each field. */
    List<String> signature() {
        return signature;
    }

    /**
     * Returns the signature that earlier releases write, or {@code null} if the class has transient fields. Those
     * releases share an object whatever such a field holds.
     */
    @Nullable
    List<String> untypedSignature() {
        return untypedSignature;
    }

    /** Returns whether two objects of this class agree in all fields that have a scalar type. */
    boolean haveEqualScalars(Object first, Object second) {
        return fields.stream()
                .filter(field -> isScalar(field.getType()))
                .allMatch(field -> Objects.deepEquals(Fields.read(field, first), Fields.read(field, second)));
    }

    /** Returns whether the class customizes Java serialization. Its fields may then not hold all of its state. */
    boolean hasSerializationHooks() {
        return hasSerializationHooks;
    }

    boolean isRecord() {
        return recordConstructor != null;
    }

    Object newRecord(@Nullable Object[] components) {
        return BeanUtils.instantiateClass(Objects.requireNonNull(recordConstructor), components);
    }

    /** Creates an instance with empty fields, without calling a constructor. */
    Object allocate() {
        return allocator.newInstance(type);
    }

    private static List<Field> fieldsOf(Class<?> type) {
        List<Field> fields = Fields.of(type);
        if (fields.stream().anyMatch(field -> Classes.isJdk(field.getDeclaringClass()))) {
            throw new IllegalArgumentException(type.getName() + " inherits state from a class of the JDK");
        }
        // Scalars come first, so an object in a cycle has its id before a set asks for its hash code.
        return fields.stream()
                .sorted(Comparator.comparing((Field field) -> !isScalar(field.getType()))
                        .thenComparing(Field::getName))
                .toList();
    }

    private List<String> signature(Function<Field, String> description) {
        return Stream.concat(Stream.of(type.getName()), fields.stream().map(description))
                .toList();
    }

    private static String describe(Field field) {
        return (Fields.isTransient(field) ? "transient " : "")
                + field.getGenericType().getTypeName() + " " + field.getName();
    }

    private static String describeUntyped(Field field) {
        return field.getGenericType() instanceof Class
                ? field.getName()
                : field.getName() + ":" + field.getGenericType().getTypeName();
    }

    private static boolean isScalar(Class<?> type) {
        return type.isPrimitive() || type.isEnum() || Scalar.forClass(type) != null;
    }

    private static Constructor<?> canonicalConstructor(Class<?> type) {
        try {
            return Classes.canonicalConstructor(type);
        } catch (NoSuchMethodException e) {
            throw new IllegalArgumentException("the constructor of " + type.getName() + " is not accessible", e);
        }
    }
}
