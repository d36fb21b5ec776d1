package io.distsync.boot.internal.config.binding;

import io.distsync.internal.value.Classes;
import io.distsync.internal.value.Fields;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.core.CollectionFactory;
import org.springframework.core.NativeDetector;
import org.springframework.util.Assert;

/** Copies an object field by field, so that the copy shares nothing mutable with it. */
@SuppressWarnings("ReferenceEquality") // An immutable object is its own copy.
public final class DeepCopy {

    private final IdentityHashMap<Object, Object> copies = new IdentityHashMap<>();

    private DeepCopy() {}

    /** Returns nothing if the object refers to a resource, or to a mutable JDK object other than a collection. */
    public static Optional<Object> of(Object original) {
        if (NativeDetector.inNativeImage()) {
            return Optional.empty(); // Reflection may omit fields.
        }
        try {
            return Optional.ofNullable(new DeepCopy().copy(original));
        } catch (ReflectiveOperationException | RuntimeException | LinkageError | StackOverflowError e) {
            return Optional.empty();
        }
    }

    private @Nullable Object copy(@Nullable Object original) throws ReflectiveOperationException {
        if (original == null || ObjectGraph.isValue(original)) {
            return original;
        }
        if (copies.containsKey(original)) {
            return copies.get(original);
        }
        Assert.state(copies.size() < ObjectGraph.MAX_OBJECTS && !BeanCopier.holdsResources(original), "not data");
        Class<?> type = original.getClass();
        if (type.isArray()) {
            Object array = remember(original, Array.newInstance(type.getComponentType(), Array.getLength(original)));
            for (int i = 0; i < Array.getLength(original); i++) {
                Array.set(array, i, copy(Array.get(original, i)));
            }
            return array;
        }
        if (ObjectGraph.isUnmodifiable(original)) {
            for (Object element : original instanceof Map<?, ?> map ? map.values() : (Collection<?>) original) {
                Assert.state(copy(element) == element, "mutable element");
            }
            return original;
        }
        if (Fields.of(type).isEmpty()) {
            return original;
        }
        if (Classes.isJdk(type)) {
            return original instanceof Map<?, ?> map ? copyMap(map) : copyCollection((Collection<?>) original);
        }
        return type.isRecord() ? copyRecord(original) : copyFields(original);
    }

    @SuppressWarnings("unchecked")
    private Object copyMap(Map<?, ?> original) throws ReflectiveOperationException {
        Map<Object, @Nullable Object> map = original instanceof SortedMap || original instanceof EnumMap
                ? CollectionFactory.createApproximateMap(original, original.size())
                : BeanUtils.instantiateClass(original.getClass());
        remember(original, map);
        for (Map.Entry<?, ?> entry : original.entrySet()) {
            map.put(entry.getKey(), copy(entry.getValue()));
        }
        return map;
    }

    @SuppressWarnings("unchecked")
    private Object copyCollection(Collection<?> original) throws ReflectiveOperationException {
        Collection<@Nullable Object> collection = original instanceof SortedSet
                        || original instanceof EnumSet
                        || original.getClass().getName().equals("java.util.Arrays$ArrayList")
                ? CollectionFactory.createApproximateCollection(original, original.size())
                : BeanUtils.instantiateClass(original.getClass());
        remember(original, collection);
        for (Object element : original) {
            collection.add(copy(element));
        }
        return collection;
    }

    private Object copyRecord(Object original) throws ReflectiveOperationException {
        Class<?> type = original.getClass();
        List<Field> components = Fields.ofRecord(type);
        @Nullable Object[] values = new Object[components.size()];
        boolean immutable = true;
        for (int i = 0; i < components.size(); i++) {
            Field field = components.get(i);
            field.setAccessible(true);
            Object value = field.get(original);
            values[i] = copy(value);
            immutable &= values[i] == value;
        }
        if (immutable) {
            return original;
        }
        Constructor<?> constructor = Classes.canonicalConstructor(type);
        constructor.setAccessible(true);
        return remember(original, constructor.newInstance(values));
    }

    private Object copyFields(Object original) throws ReflectiveOperationException {
        Object object = remember(original, Objects.requireNonNull(DryRun.blank(original.getClass())));
        for (Field field : Fields.of(original.getClass())) {
            field.setAccessible(true);
            field.set(object, copy(field.get(original)));
        }
        return object;
    }

    private Object remember(Object original, Object copy) {
        copies.put(original, copy);
        return copy;
    }
}
