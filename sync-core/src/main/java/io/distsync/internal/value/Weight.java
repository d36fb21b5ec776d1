package io.distsync.internal.value;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/** Estimates the heap of an object with all its parts, assuming compressed references. It samples large collections. */
public final class Weight {

    private static final int HEADER_BYTES = 12;
    private static final int REFERENCE_BYTES = 4;
    private static final int TEXT_BYTES = 44;
    private static final int NUMBER_BYTES = 24;

    /** An empty collection, or an object of the JDK whose fields are out of reach. */
    private static final int OPAQUE_BYTES = 48;

    private static final int HASH_NODE_BYTES = 40;
    private static final int SAMPLES = 16;
    private static final int MAX_DEPTH = 32;

    /** Bounds the time for a graph whose parts share other parts. */
    private static final int MAX_PARTS = 10_000;

    private record Layout(int bytes, List<Field> references) {}

    private static final ClassValue<Layout> LAYOUTS = new ClassValue<>() {
        @Override
        protected Layout computeValue(Class<?> type) {
            if (ApplicationFields.isLeaf(type)) {
                boolean isConstant = Enum.class.isAssignableFrom(type) || type == Boolean.class;
                return new Layout(
                        isConstant ? 0 : Number.class.isAssignableFrom(type) ? NUMBER_BYTES : OPAQUE_BYTES, List.of());
            }
            List<Field> fields = ApplicationFields.of(type);
            int bytes = HEADER_BYTES
                    + fields.stream()
                            .mapToInt(field -> slotBytes(field.getType()))
                            .sum();
            return new Layout(
                    (bytes + 7) & -8,
                    fields.stream()
                            .filter(field -> !field.getType().isPrimitive())
                            .toList());
        }
    };

    /** The objects that lead to a part. */
    private record Owners(Object nearest, @Nullable Owners others, int depth) {

        boolean include(Object part) {
            return nearest == part || (others != null && others.include(part));
        }
    }

    private int parts;

    private Weight() {}

    /** Returns the bytes of the object. A part that it reaches in several ways counts for each of them, but a cycle counts once. */
    public static int of(@Nullable Object value) {
        try {
            return (int) Math.min(Integer.MAX_VALUE, new Weight().weigh(value, null));
        } catch (RuntimeException | LinkageError e) { // changed by another thread, or names an absent class
            return OPAQUE_BYTES;
        }
    }

    private long weigh(@Nullable Object part, @Nullable Owners owners) {
        if (part instanceof String text) {
            return (long) TEXT_BYTES + text.length();
        }
        if (part == null || (owners != null && (owners.depth() == MAX_DEPTH || owners.include(part)))) {
            return 0;
        }
        parts++;
        Owners path = new Owners(part, owners, owners == null ? 1 : owners.depth() + 1);
        Class<?> element = part.getClass().getComponentType();
        if (element != null && element.isPrimitive()) {
            return HEADER_BYTES + Integer.BYTES + (long) Array.getLength(part) * slotBytes(element);
        } else if (part instanceof Map<?, ?> map) {
            return OPAQUE_BYTES + weighAll(map.keySet(), HASH_NODE_BYTES, path) + weighAll(map.values(), 0, path);
        } else if (Containers.isSequence(part)) {
            Collection<?> elements = Containers.elements(part);
            return OPAQUE_BYTES
                    + weighAll(elements, elements instanceof RandomAccess ? REFERENCE_BYTES : HASH_NODE_BYTES, path);
        } else if (part instanceof Optional<?> optional) {
            return HEADER_BYTES + REFERENCE_BYTES + weigh(optional.orElse(null), path);
        }
        Layout layout = LAYOUTS.get(part.getClass());
        long bytes = layout.bytes();
        for (int i = 0; i < layout.references().size() && parts < MAX_PARTS; i++) {
            bytes += weigh(Fields.read(layout.references().get(i), part), path);
        }
        return bytes;
    }

    /** The samples spread over a list. Any other collection provides its first elements. */
    private long weighAll(Collection<?> elements, int slotBytes, Owners owners) {
        long size = elements.size();
        long wanted = Math.min(size, Math.max(2, 2 * SAMPLES / owners.depth()));
        Iterator<?> first = elements.iterator();
        long bytes = 0;
        int samples = 0;
        for (; samples < wanted && parts < MAX_PARTS; samples++) {
            Object sample = elements instanceof List<?> list && list instanceof RandomAccess
                    ? list.get((int) ((2L * samples + 1) * size / (2 * wanted)))
                    : first.next();
            bytes += weigh(sample, owners);
        }
        return Math.min(Integer.MAX_VALUE, size * (slotBytes + bytes / Math.max(1, samples)));
    }

    private static int slotBytes(Class<?> type) {
        if (type == long.class || type == double.class) {
            return Long.BYTES;
        }
        return type == byte.class || type == boolean.class ? 1 : REFERENCE_BYTES;
    }
}
