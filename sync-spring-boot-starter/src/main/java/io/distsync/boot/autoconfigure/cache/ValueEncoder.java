package io.distsync.boot.autoconfigure.cache;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/** Converts one value to the nested lists of {@link CacheValueFormat}. */
final class ValueEncoder {

    private static final int MAX_DEPTH = 200;

    private final TrustedClasses trusted;
    private final Map<Class<?>, Integer> classNumbers = new HashMap<>();
    private final IdentityHashMap<Object, Integer> objectNumbers = new IdentityHashMap<>();
    private int depth;

    ValueEncoder(TrustedClasses trusted) {
        this.trusted = trusted;
    }

    @Nullable
    Object encode(@Nullable Object value) {
        return encode(value, Object.class);
    }

    private @Nullable Object encode(@Nullable Object value, Class<?> declared) {
        if (value == null || value instanceof String || value instanceof Boolean || value instanceof Integer) {
            return value;
        }
        if (++depth > MAX_DEPTH) {
            throw new IllegalArgumentException("it has more than " + MAX_DEPTH + " levels");
        }
        List<@Nullable Object> node = new ArrayList<>();
        describe(value, declared, node);
        depth--;
        return node;
    }

    private void describe(Object value, Class<?> declared, List<@Nullable Object> node) {
        Scalar<?> scalar = Scalar.forClass(value.getClass());
        if (scalar != null) {
            Collections.addAll(node, scalar.tag(), scalar.print(value));
        } else if (value instanceof Enum<?> constant) {
            Collections.addAll(node, CacheValueFormat.ENUM, trustedName(constant.getDeclaringClass()), constant.name());
        } else if (value instanceof Optional<?> optional) {
            Collections.addAll(node, CacheValueFormat.OPTIONAL, encode(optional.orElse(null)));
        } else if (value.getClass().isArray()) {
            Collections.addAll(
                    node, CacheValueFormat.ARRAY, trustedName(value.getClass().getComponentType()));
            Stream.of(ObjectUtils.toObjectArray(value)).forEach(item -> node.add(encode(item)));
        } else if (value instanceof Collection<?> items) {
            node.add(Container.of(value, declared).name());
            items.forEach(item -> node.add(encode(item)));
        } else if (value instanceof Map<?, ?> map) {
            node.add(Container.of(value, declared).name());
            map.forEach((key, item) -> Collections.addAll(node, encode(key), encode(item)));
        } else if (objectNumbers.containsKey(value)) {
            Collections.addAll(node, CacheValueFormat.REFERENCE, objectNumbers.get(value));
        } else {
            describeObject(value, node);
        }
    }

    private void describeObject(Object value, List<@Nullable Object> node) {
        Class<?> type = value.getClass();
        ObjectLayout layout = ObjectLayout.of(type);
        if (layout.hasSerializationHooks()) {
            throw new IllegalArgumentException(type.getName() + " customizes its serialization");
        }
        trusted.trust(type);
        if (!layout.isRecord()) {
            objectNumbers.put(value, objectNumbers.size());
        }
        Integer number = classNumbers.putIfAbsent(type, classNumbers.size());
        node.add(number == null ? layout.signature() : number);
        for (Field field : layout.fields()) {
            node.add(encode(ReflectionUtils.getField(field, value), field.getType()));
        }
    }

    private String trustedName(Class<?> type) {
        trusted.trust(type);
        return type.getName();
    }
}
