package io.distsync.boot.autoconfigure.cache;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** Builds one value from the nested lists of {@link CacheValueFormat}. Malformed input causes a runtime exception. */
final class ValueDecoder {

    private final TrustedClasses trusted;
    private final List<ObjectLayout> layouts = new ArrayList<>();
    private final List<Object> objects = new ArrayList<>();

    ValueDecoder(TrustedClasses trusted) {
        this.trusted = trusted;
    }

    @Nullable
    Object decode(@Nullable Object json) {
        if (json == null || json instanceof String || json instanceof Boolean || json instanceof Integer) {
            return json;
        }
        List<?> node = (List<?>) json;
        Object head = node.get(0);
        List<?> contents = tail(node);
        if (head instanceof String tag) {
            return tagged(tag, contents);
        }
        return object(head instanceof Integer number ? layouts.get(number) : define((List<?>) head), contents);
    }

    private Object tagged(String tag, List<?> contents) {
        Scalar<?> scalar = Scalar.forTag(tag);
        if (scalar != null) {
            return scalar.parser().apply((String) contents.get(0));
        }
        return switch (tag) {
            case CacheValueFormat.ENUM -> constant(trusted.resolve((String) contents.get(0)), (String) contents.get(1));
            case CacheValueFormat.ARRAY -> array(trusted.resolve((String) contents.get(0)), tail(contents));
            case CacheValueFormat.OPTIONAL -> Optional.ofNullable(decode(contents.get(0)));
            case CacheValueFormat.REFERENCE -> objects.get((Integer) contents.get(0));
            default -> Container.valueOf(tag).create(decodeAll(contents));
        };
    }

    private ObjectLayout define(List<?> signature) {
        ObjectLayout layout = ObjectLayout.of(trusted.resolve((String) signature.get(0)));
        if (layout.hasSerializationHooks() || !layout.signature().equals(signature)) {
            throw new IllegalArgumentException("it was written for another version of "
                    + layout.signature().get(0));
        }
        layouts.add(layout);
        return layout;
    }

    private Object object(ObjectLayout layout, List<?> values) {
        if (layout.isRecord()) {
            return layout.newRecord(decodeAll(values).toArray());
        }
        Object object = layout.allocate();
        objects.add(object);
        Iterator<?> value = values.iterator();
        for (Field field : layout.fields()) {
            ReflectionUtils.setField(field, object, decode(value.next()));
        }
        return object;
    }

    private Object array(Class<?> componentType, List<?> items) {
        Object array = Array.newInstance(componentType, items.size());
        for (int i = 0; i < items.size(); i++) {
            Array.set(array, i, decode(items.get(i)));
        }
        return array;
    }

    private List<@Nullable Object> decodeAll(List<?> nodes) {
        List<@Nullable Object> values = new ArrayList<>(nodes.size());
        nodes.forEach(node -> values.add(decode(node)));
        return values;
    }

    @SuppressWarnings("unchecked") // asSubclass checks the type.
    private static Object constant(Class<?> type, String name) {
        return Enum.valueOf(type.asSubclass(Enum.class), name);
    }

    private static List<?> tail(List<?> list) {
        return list.subList(1, list.size());
    }
}
