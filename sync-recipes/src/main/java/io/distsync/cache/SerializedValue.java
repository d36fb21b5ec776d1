package io.distsync.cache;

import io.distsync.internal.recipe.cache.ConstantSearch;
import io.distsync.internal.value.Classes;
import io.distsync.internal.value.Fields;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InvalidObjectException;
import java.io.NotSerializableException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.io.OutputStream;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Copies a value with Java serialization, for example an entity with a JPA collection. The bytes never leave this
 * object, so only classes of the original value are deserialized. Constants keep their identity.
 */
final class SerializedValue<V> implements Supplier<V> {

    private static final Set<String> HOOKS = Set.of("readObject", "readExternal", "readResolve");

    private final Map<String, Class<?>> classes = new HashMap<>();
    private final List<Object> constants = new ArrayList<>();
    private final byte[] bytes;

    private record Constant(int number) implements Serializable {}

    private SerializedValue(V value) throws IOException {
        ByteArrayOutputStream buffer = new ByteArrayOutputStream();
        try (Writer writer = new Writer(buffer)) {
            writer.writeObject(value);
        }
        bytes = buffer.toByteArray();
    }

    /** Returns a source of copies, or throws if a copy would differ from the value. */
    static <V> SerializedValue<V> of(V value) throws IOException {
        SerializedValue<V> serialized = new SerializedValue<>(value);
        var unused = serialized.get();
        return serialized;
    }

    @Override
    @SuppressWarnings("unchecked") // the bytes come from a V
    public V get() {
        try (Reader reader = new Reader()) {
            V copy = (V) reader.readObject();
            reader.requireIntactSets();
            return copy;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SerializedValue<?> that
                && Arrays.equals(bytes, that.bytes)
                && constants.equals(that.constants);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    /** Returns whether serialization omits the field, and nothing gives the copy the same value. */
    private static boolean isLost(Field field, Object owner) {
        boolean serializable = Serializable.class.isAssignableFrom(field.getDeclaringClass());
        if ((serializable && !Fields.isTransient(field)) || !field.trySetAccessible()) {
            return false;
        }
        Object value = Fields.read(field, owner);
        if (!serializable) { // the constructor of that superclass assigns the field
            return !(Fields.isTransient(field) && value instanceof Collection<?> items && items.isEmpty());
        }
        return !Objects.equals(Fields.initialValue(field), value)
                && (Fields.isFinal(field) || !Fields.isHashCode(field))
                && Classes.hierarchy(owner.getClass())
                        .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                        .noneMatch(method -> HOOKS.contains(method.getName()));
    }

    private final class Writer extends ObjectOutputStream {

        private final ConstantSearch search = new ConstantSearch(List.of());

        Writer(OutputStream buffer) throws IOException {
            super(buffer);
            enableReplaceObject(true);
        }

        @Override
        protected void annotateClass(Class<?> type) {
            classes.put(type.getName(), type);
        }

        @Override
        protected Object replaceObject(Object object) throws IOException {
            Class<?> type = object.getClass();
            Field holder = search.fieldOf(object);
            if (holder != null && Fields.isFinal(holder)) {
                constants.add(object);
                return new Constant(constants.size() - 1);
            }
            if (holder != null || (ConstantSearch.mayBeUnnamed(type) && !(object instanceof Comparator))) {
                throw new NotSerializableException(
                        type.getName() + " lacks equals, and its instances may be constants");
            }
            // The transient fields of a collection tie it to its source, such as the session of a JPA provider.
            if (!(Classes.isJdk(type) || object instanceof Collection || object instanceof Map)) {
                for (Field field : Fields.of(type)) {
                    if (isLost(field, object)) {
                        throw new NotSerializableException("a copy would lose the field '" + field + "'");
                    }
                }
            }
            return object;
        }
    }

    private final class Reader extends ObjectInputStream {

        private final List<Set<?>> sets = new ArrayList<>();

        Reader() throws IOException {
            super(new ByteArrayInputStream(bytes));
            enableResolveObject(true);
        }

        @Override
        protected Class<?> resolveClass(ObjectStreamClass description) throws IOException, ClassNotFoundException {
            Class<?> type = classes.get(description.getName());
            return type != null ? type : super.resolveClass(description);
        }

        @Override
        protected Object resolveObject(Object object) {
            if (object instanceof Set<?> set && Classes.isJdk(set.getClass())) {
                sets.add(set);
            } else if (object instanceof HashMap<?, ?> map) {
                sets.add(map.keySet());
            }
            return object instanceof Constant constant ? constants.get(constant.number()) : object;
        }

        /** In a cycle, a set may have hashed an element before the element had all its fields. */
        void requireIntactSets() throws InvalidObjectException {
            for (Set<?> set : sets) {
                if (!set.stream().allMatch(set::contains)) {
                    throw new InvalidObjectException("a set or map in a cycle does not find its elements");
                }
            }
        }
    }
}
