package io.distsync.boot.internal.cache;

import io.distsync.internal.recipe.cache.ConstantSearch;
import io.distsync.internal.value.Containers;
import io.distsync.internal.value.Fields;
import java.lang.reflect.Field;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** Writes one value in the form of {@link CacheValueFormat}. A value that a copy would change causes an exception. */
final class ValueEncoder {

    private static final int MAX_DEPTH = 200;

    private final TrustedClasses trusted;
    private final JsonGenerator json;
    private final ConstantSearch constants;
    private final Map<Class<?>, Integer> classNumbers = new HashMap<>();
    private final IdentityHashMap<Object, Integer> objectNumbers = new IdentityHashMap<>();
    private final IdentityHashMap<Object, Integer> partNumbers = new IdentityHashMap<>();
    private final Set<Object> openRecords = Collections.newSetFromMap(new IdentityHashMap<>());
    private int depth;

    ValueEncoder(TrustedClasses trusted, JsonGenerator json) {
        this.trusted = trusted;
        this.json = json;
        constants = trusted.constants();
    }

    void write(@Nullable Object value) {
        write(value, Object.class);
    }

    private void write(@Nullable Object value, Class<?> declared) {
        if (value == null) {
            json.writeNull();
        } else if (value instanceof String text) {
            json.writeString(text);
        } else if (value instanceof Boolean flag) {
            json.writeBoolean(flag);
        } else if (value instanceof Integer number) {
            json.writeNumber(number);
        } else if (++depth > MAX_DEPTH) {
            throw new IllegalArgumentException("it has more than " + MAX_DEPTH + " levels");
        } else {
            json.writeStartArray();
            describe(value, declared);
            json.writeEndArray();
            depth--;
        }
    }

    private void describe(Object value, Class<?> declared) {
        Scalar<?> scalar = Scalar.forClass(value.getClass());
        if (scalar != null) {
            if (!isMutableScalar(value) || isNewPart(value)) {
                json.writeString(scalar.tag()).writeString(scalar.print(value));
            }
        } else if (value instanceof Enum<?> constant) {
            head(CacheValueFormat.ENUM, constant.getDeclaringClass()).writeString(constant.name());
        } else if (value instanceof Optional<?> optional) {
            json.writeString(CacheValueFormat.OPTIONAL);
            write(optional.orElse(null));
        } else if (value.getClass().isArray()) {
            describeArray(value);
        } else if (value instanceof Collection || value instanceof Map) {
            describeContainer(value, Container.of(value, declared));
        } else if (objectNumbers.containsKey(value)) {
            json.writeString(CacheValueFormat.REFERENCE).writeNumber(objectNumbers.get(value));
        } else {
            describeObject(value);
        }
    }

    /** Returns whether the identity of a scalar matters, so that it counts as a part. */
    static boolean isMutableScalar(Object scalar) {
        return scalar instanceof byte[] || scalar instanceof Date;
    }

    /** Numbers a record, container, array or mutable scalar. If it has a number already, writes a reference to it. */
    private boolean isNewPart(Object part) {
        Integer number = partNumbers.putIfAbsent(part, partNumbers.size());
        if (number != null) {
            json.writeString(CacheValueFormat.SAME).writeNumber(number);
        }
        return number == null;
    }

    private void describeArray(Object array) {
        if (isNewPart(array)) {
            head(CacheValueFormat.ARRAY, array.getClass().getComponentType());
            Containers.elements(array).forEach(this::write);
        }
    }

    private void describeContainer(Object container, Container kind) {
        if (!isNewPart(container)) {
            return;
        }
        json.writeString(kind.name());
        if (kind.hasComparator()) {
            write(Container.comparatorOf(container));
        }
        if (container instanceof Map<?, ?> map) {
            map.forEach((key, item) -> {
                write(key);
                write(item);
            });
        } else {
            ((Collection<?>) container).forEach(this::write);
        }
    }

    private void describeObject(Object value) {
        Class<?> type = value.getClass();
        Field constant = type.isHidden() ? null : constants.fieldOf(value);
        if (constant != null) {
            if (!Fields.isFinal(constant)) {
                throw new IllegalArgumentException("the field '" + constant + "' holds it, but is not final");
            }
            head(CacheValueFormat.CONSTANT, type).writeString(CacheValueFormat.nameOf(constant));
            return;
        }
        ObjectLayout layout = ObjectLayout.of(type);
        if (layout.hasSerializationHooks()) {
            throw new IllegalArgumentException(type.getName() + " customizes its serialization");
        } else if (ConstantSearch.mayBeUnnamed(type) && !(value instanceof Comparator)) {
            throw new IllegalArgumentException(type.getName() + " lacks equals, and its instances may be constants");
        } else if (!layout.isRecord()) {
            objectNumbers.put(value, objectNumbers.size());
            describeFields(value, layout);
        } else if (!openRecords.add(value)) {
            throw new IllegalArgumentException("a record of " + type.getName() + " contains itself");
        } else {
            if (isNewPart(value)) {
                describeFields(value, layout);
            }
            openRecords.remove(value);
        }
    }

    private void describeFields(Object value, ObjectLayout layout) {
        trusted.trust(value.getClass());
        Integer number = classNumbers.putIfAbsent(value.getClass(), classNumbers.size());
        if (number == null) {
            json.writeStartArray();
            layout.signature().forEach(json::writeString);
            json.writeEndArray();
        } else {
            json.writeNumber(number);
        }
        for (Field field : layout.fields()) {
            Object content = Fields.read(field, value);
            if (!Fields.isTransient(field)) {
                write(content, field.getType());
            } else {
                describeTransient(field, content);
            }
        }
    }

    /** Stores no data of a transient field. Null stands for an unassigned field, and an empty container for itself. */
    private void describeTransient(Field field, @Nullable Object content) {
        if (Objects.equals(Fields.initialValue(field), content)) {
            json.writeNull();
        } else if ((content instanceof Collection || content instanceof Map)
                && Container.keysOf(content).isEmpty()) {
            write(content, field.getType());
        } else {
            throw new IllegalArgumentException("a copy would lose the value of the field '" + field + "'");
        }
    }

    private JsonGenerator head(String tag, Class<?> type) {
        trusted.trust(type);
        return json.writeString(tag).writeString(type.getName());
    }
}
