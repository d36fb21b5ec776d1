package io.distsync.codec;

import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;

/** Detects when a class is written for the first time, and compares a written value with its decoded copy. */
final class WrittenTypes extends ValueSerializerModifier {

    private static final long serialVersionUID = 1L;

    /** The comparison stops at this depth. Written JSON has at most 500 levels. */
    private static final int MAX_DEPTH = 1_000;

    private final transient AtomicLong count = new AtomicLong();
    private final transient Map<Class<?>, List<BeanPropertyWriter>> properties = new ConcurrentHashMap<>();

    /** Returns a counter that increases whenever a new class is written. */
    long count() {
        return count.get();
    }

    @Override
    public List<BeanPropertyWriter> orderProperties(
            SerializationConfig config, BeanDescription.Supplier description, List<BeanPropertyWriter> ordered) {
        properties.putIfAbsent(description.getBeanClass(), List.copyOf(ordered));
        return ordered;
    }

    @Override
    public ValueSerializer<?> modifySerializer(
            SerializationConfig config, BeanDescription.Supplier description, ValueSerializer<?> serializer) {
        count.incrementAndGet();
        Class<?> type = description.getBeanClass();
        boolean isEmpty = properties.getOrDefault(type, List.of()).isEmpty()
                && description.get().findAnyGetter() == null
                && isBean(serializer);
        return isEmpty && hasState(type) ? new Unwritable(type) : serializer;
    }

    private static boolean isBean(ValueSerializer<?> serializer) {
        return serializer instanceof tools.jackson.databind.ser.bean.BeanSerializerBase
                || serializer instanceof tools.jackson.databind.ser.impl.UnknownSerializer;
    }

    private static boolean hasState(Class<?> type) {
        for (Class<?> each = type; each != null && each != Object.class; each = each.getSuperclass()) {
            for (var field : each.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && !Modifier.isTransient(field.getModifiers())) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Rejects a class that has fields but no JSON properties. */
    private static final class Unwritable extends ValueSerializer<Object> {

        private final Class<?> type;

        Unwritable(Class<?> type) {
            this.type = type;
        }

        @Override
        public void serialize(Object value, JsonGenerator generator, SerializationContext context) {
            context.reportBadDefinition(
                    type, type.getName() + " has fields but no JSON properties; add getters, or make it a record");
        }
    }

    /**
     * Finds the first part of a value that changed in the round trip. Objects without {@code equals} are compared by
     * their properties. A number or string in an {@code Object} property may change to the corresponding JSON type.
     *
     * @return the path and type of that part, or {@code null} if the values match
     */
    @Nullable
    String difference(@Nullable Object written, @Nullable Object read) {
        return difference("", written, read, 0);
    }

    private @Nullable String difference(String path, @Nullable Object written, @Nullable Object read, int depth) {
        if (Objects.deepEquals(written, read) || depth > MAX_DEPTH) {
            return null;
        }
        if (written == null || read == null) {
            return path + " (" + (written == null ? "null" : written.getClass().getName()) + ")";
        }
        if (written instanceof Map<?, ?> map
                && read instanceof Map<?, ?> other
                && map.keySet().equals(other.keySet())) {
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                String found = difference(path + "[]", entry.getValue(), other.get(entry.getKey()), depth + 1);
                if (found != null) {
                    return found;
                }
            }
            return null;
        }
        if (written instanceof Collection<?> all
                && read instanceof Collection<?> others
                && all.size() == others.size()) {
            Iterator<?> other = others.iterator();
            for (Object each : written instanceof List ? all : List.of()) {
                String found = difference(path + "[]", each, other.next(), depth + 1);
                if (found != null) {
                    return found;
                }
            }
            return null;
        }
        List<BeanPropertyWriter> known = properties.get(written.getClass());
        if (known != null && !known.isEmpty() && written.getClass() == read.getClass()) {
            for (BeanPropertyWriter property : known) {
                String name = path.isEmpty() ? property.getName() : path + "." + property.getName();
                String found = difference(name, value(property, written), value(property, read), depth + 1);
                if (found != null) {
                    return found;
                }
            }
            return null;
        }
        boolean definesEquality = written.hashCode() != System.identityHashCode(written);
        boolean isUntyped = written.getClass() != read.getClass();
        return definesEquality && !isUntyped ? path + " (" + written.getClass().getName() + ")" : null;
    }

    private static @Nullable Object value(BeanPropertyWriter property, Object bean) {
        try {
            return property.get(bean);
        } catch (Exception e) {
            throw new IllegalStateException("cannot read property '" + property.getName() + "'", e);
        }
    }
}
