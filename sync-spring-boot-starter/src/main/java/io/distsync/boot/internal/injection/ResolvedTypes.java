package io.distsync.boot.internal.injection;

import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;

/** Replaces the type variables of a declaration with the types that the bean's class gives them. */
final class ResolvedTypes {

    private ResolvedTypes() {}

    /** Returns the type without variables. A variable that the class leaves open stays. */
    static Type of(ResolvableType type) {
        return of(type, List.of());
    }

    /** @param enclosing ends the descent into a bound such as {@code E extends Entity<E>} */
    private static Type of(ResolvableType type, List<Type> enclosing) {
        Type declared = type.getType();
        if (!hasVariable(declared) || type.resolve() == null || enclosing.contains(declared)) {
            return declared;
        }
        List<Type> path = Stream.concat(enclosing.stream(), Stream.of(declared)).toList();
        Class<?> raw = type.toClass();
        if (type.isArray() || !type.hasGenerics()) {
            return raw.isArray() && type.getComponentType().hasGenerics()
                    ? new ArrayOf(of(type.getComponentType(), path))
                    : raw;
        }
        List<Type> arguments = Stream.of(type.getGenerics())
                .map(argument -> of(argument, path))
                .toList();
        if (declared instanceof TypeVariable<?> && arguments.contains(declared)) {
            return declared;
        }
        return arguments.equals(List.of(raw.getTypeParameters())) ? raw : new Parameterized(raw, arguments);
    }

    private static boolean hasVariable(Type type) {
        if (type instanceof ParameterizedType parameterized) {
            return Stream.of(parameterized.getActualTypeArguments()).anyMatch(ResolvedTypes::hasVariable);
        }
        if (type instanceof WildcardType wildcard) {
            return Stream.of(wildcard.getUpperBounds()).anyMatch(ResolvedTypes::hasVariable);
        }
        return type instanceof TypeVariable<?>
                || (type instanceof GenericArrayType array && hasVariable(array.getGenericComponentType()));
    }

    /** Equals the JDK's form of the same type. Spring's own form does not for a nested class. */
    private record Parameterized(Class<?> raw, List<Type> arguments) implements ParameterizedType {

        @Override
        public Type[] getActualTypeArguments() {
            return arguments.toArray(Type[]::new);
        }

        @Override
        public Type getRawType() {
            return raw;
        }

        @Override
        public @Nullable Type getOwnerType() {
            return raw.getDeclaringClass();
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof ParameterizedType that
                    && raw.equals(that.getRawType())
                    && Objects.equals(getOwnerType(), that.getOwnerType())
                    && Arrays.equals(getActualTypeArguments(), that.getActualTypeArguments());
        }

        @Override
        public int hashCode() {
            return arguments.hashCode() ^ Objects.hashCode(getOwnerType()) ^ raw.hashCode();
        }

        @Override
        public String toString() {
            return arguments.stream()
                    .map(Type::getTypeName)
                    .collect(Collectors.joining(", ", raw.getName() + "<", ">"));
        }
    }

    private record ArrayOf(Type component) implements GenericArrayType {

        @Override
        public Type getGenericComponentType() {
            return component;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof GenericArrayType that && component.equals(that.getGenericComponentType());
        }

        @Override
        public int hashCode() {
            return component.hashCode();
        }

        @Override
        public String toString() {
            return component.getTypeName() + "[]";
        }
    }
}
