package io.distsync.internal.value;

import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.util.stream.Stream;

/** Describes the classes of states, cache keys, cached values and properties objects. */
public final class Classes {

    private static final ClassLoader PLATFORM = ClassLoader.getPlatformClassLoader();

    private static final ClassValue<Boolean> HAS_EQUALS = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return overrides(type, "equals", Object.class);
        }
    };

    private Classes() {}

    /** Returns whether the boot or the platform class loader has defined the class, or the element type of an array. */
    public static boolean isJdk(Class<?> type) {
        ClassLoader loader = type.getClassLoader();
        return loader == null || loader == PLATFORM;
    }

    /** Returns the class and its superclasses, without {@link Object} and {@link Record}. */
    public static Stream<Class<?>> hierarchy(Class<?> type) {
        return Stream.iterate(
                type, each -> each != null && each != Object.class && each != Record.class, Class::getSuperclass);
    }

    /** Returns whether the class or a superclass overrides {@link Object#equals}. */
    public static boolean hasEquals(Class<?> type) {
        return HAS_EQUALS.get(type);
    }

    /** Returns whether the class or a superclass overrides a public method of {@link Object}. */
    public static boolean overrides(Class<?> type, String method, Class<?>... parameters) {
        try {
            return type.getMethod(method, parameters).getDeclaringClass() != Object.class;
        } catch (NoSuchMethodException e) { // an interface, a primitive, or a class without reflection hints
            return false;
        }
    }

    /** Returns the canonical constructor of a record. It may be inaccessible. */
    public static Constructor<?> canonicalConstructor(Class<?> type) throws NoSuchMethodException {
        return type.getDeclaredConstructor(Stream.of(type.getRecordComponents())
                .map(RecordComponent::getType)
                .toArray(Class<?>[]::new));
    }

    /** Returns a constructor that runs no code of the class. It comes from the factory of JEP 260, which a custom runtime may lack. */
    public static Constructor<?> allocator(Class<?> type) throws ReflectiveOperationException {
        Class<?> factory = Class.forName("sun.reflect.ReflectionFactory");
        return (Constructor<?>) factory.getMethod("newConstructorForSerialization", Class.class, Constructor.class)
                .invoke(factory.getMethod("getReflectionFactory").invoke(null), type, Object.class.getConstructor());
    }
}
