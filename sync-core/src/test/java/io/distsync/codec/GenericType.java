package io.distsync.codec;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A parameterized type, such as {@code List<Address>}, that a test builds at run time. */
final class GenericType implements ParameterizedType {

    private final Class<?> raw;
    private final Type[] arguments;

    GenericType(Class<?> raw, Type... arguments) {
        this.raw = raw;
        this.arguments = arguments;
    }

    @Override
    public Type[] getActualTypeArguments() {
        return arguments.clone();
    }

    @Override
    public Type getRawType() {
        return raw;
    }

    @Override
    public @Nullable Type getOwnerType() {
        return null;
    }

    @Override
    public String toString() {
        return raw.getName() + Arrays.toString(arguments);
    }
}
