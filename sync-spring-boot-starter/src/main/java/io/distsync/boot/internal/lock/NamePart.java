package io.distsync.boot.internal.lock;

import io.distsync.internal.value.ApplicationFields;
import io.distsync.internal.value.Classes;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** Turns an object into a part of a lock name. */
final class NamePart {

    private NamePart() {}

    /**
     * Returns the text of the object.
     *
     * @throws IllegalArgumentException if it contains the result of {@link Object#toString}, which differs between equal objects
     */
    static String textOf(Object value) {
        String text = value.toString();
        if (text.indexOf('@') >= 0) {
            check(value, text, Collections.newSetFromMap(new IdentityHashMap<>()));
        }
        return text;
    }

    private static void check(@Nullable Object part, String text, Set<Object> visited) {
        if (part == null || part instanceof CharSequence || !visited.add(part)) {
            return;
        }
        // A proxy shows the text of its target, whose class is a superclass.
        for (Class<?> type = part.getClass(); type != null; type = type.getSuperclass()) {
            if (text.contains(type.getName() + "@") && !Classes.overrides(type, "toString")) {
                throw new IllegalArgumentException(
                        "a lock name cannot be made from a " + type.getTypeName()
                                + ", whose text differs between objects and nodes. Use a property such as its id, or implement toString()");
            }
        }
        partsOf(part).forEach(inner -> check(inner, text, visited));
    }

    private static Stream<?> partsOf(Object value) {
        if (value instanceof Collection<?> elements) {
            return elements.stream();
        } else if (value instanceof Map<?, ?> map) {
            return Stream.of(map.keySet(), map.values());
        } else if (value instanceof Optional<?> optional) {
            return optional.stream();
        }
        return value instanceof Record
                ? ApplicationFields.of(value.getClass()).stream().map(field -> ReflectionUtils.getField(field, value))
                : Stream.empty();
    }
}
