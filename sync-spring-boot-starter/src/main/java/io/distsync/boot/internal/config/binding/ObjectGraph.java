package io.distsync.boot.internal.config.binding;

import io.distsync.internal.value.Classes;
import io.distsync.internal.value.Containers;
import io.distsync.internal.value.Fields;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.core.env.Environment;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/** Inspects the state of properties objects through their fields. A getter could open a connection. */
public final class ObjectGraph {

    /** An injected collaborator may lead to the whole application. */
    static final int MAX_OBJECTS = 10_000;

    private static final int MAX_DEPTH = 128;
    private static final Pattern UNMODIFIABLE = Pattern.compile(
            "java\\.util\\.(ImmutableCollections|Collections\\$(Empty|Singleton|Unmodifiable)).*|com\\.google\\..*Immutable.*");

    private ObjectGraph() {}

    /** Returns whether the binder can only replace the object, but not fill it. */
    static boolean isValue(Object object) {
        return BeanUtils.isSimpleValueType(object.getClass())
                || object.getClass().getName().startsWith("java.time.");
    }

    static boolean isUnmodifiable(Object object) {
        return UNMODIFIABLE.matcher(object.getClass().getName()).matches();
    }

    /** Returns the values of the accessible static fields. */
    static List<Object> staticValues(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        ReflectionUtils.doWithFields(type, fields::add, field -> Modifier.isStatic(field.getModifiers()));
        return fields.stream()
                .filter(Field::trySetAccessible)
                .flatMap(field -> Stream.ofNullable(Fields.read(field, null)))
                .toList();
    }

    /** Returns the roots and the nearest objects that they refer to, as an identity set. */
    static Set<Object> reachable(Collection<?> roots) {
        Set<Object> found = identitySet();
        Deque<Object> pending = new ArrayDeque<>(roots);
        while (!pending.isEmpty() && found.size() < MAX_OBJECTS) {
            Object next = pending.remove();
            if (!isValue(next) && found.add(next)) {
                parts(next).values().stream().filter(Objects::nonNull).forEach(pending::add);
            }
        }
        return found;
    }

    /** Returns the paths of fields, keys and indexes at which two objects differ. */
    public static Set<List<Object>> differences(Object left, Object right) {
        Set<List<Object>> paths = new HashSet<>();
        compare(left, right, List.of(), identitySet(), paths);
        return paths;
    }

    private static void compare(
            @Nullable Object left,
            @Nullable Object right,
            List<Object> path,
            Set<Object> seen,
            Set<List<Object>> paths) {
        if (areAlike(left, right) || path.size() > MAX_DEPTH) {
            return;
        }
        if (left == null || right == null || !haveComparableParts(left, right)) {
            paths.add(path);
        } else if (seen.add(left)) {
            Map<Object, @Nullable Object> ours = parts(left);
            Map<Object, @Nullable Object> theirs = parts(right);
            Stream.concat(ours.keySet().stream(), theirs.keySet().stream())
                    .distinct()
                    .filter(key -> !(key instanceof Field field && Fields.isTransient(field)))
                    .forEach(key -> {
                        List<Object> child =
                                Stream.concat(path.stream(), Stream.of(key)).toList();
                        if (ours.containsKey(key) && theirs.containsKey(key)) {
                            compare(ours.get(key), theirs.get(key), child, seen, paths);
                        } else {
                            paths.add(child);
                        }
                    });
        }
    }

    /** The application's {@code equals} methods may omit fields, so this method does not call them. */
    @SuppressWarnings("ReferenceEquality")
    private static boolean areAlike(@Nullable Object left, @Nullable Object right) {
        if (left == null || right == null) {
            // A getter may create an empty collection on its first call.
            Object other = left == null ? right : left;
            return other == null || (isAggregate(other) && ObjectUtils.isEmpty(other));
        }
        // A copy has an environment and a bean factory of its own.
        if (left == right
                || left instanceof Environment
                || left instanceof BeanFactory
                || left instanceof ObjectFactory) {
            return true;
        }
        if (left instanceof URL) {
            return left.toString().equals(right.toString()); // URL.equals resolves the host.
        }
        return isOpaque(left) && left.equals(right);
    }

    private static boolean haveComparableParts(Object left, Object right) {
        return isAggregate(left) ? isAggregate(right) : !isOpaque(left) && left.getClass() == right.getClass();
    }

    private static boolean isAggregate(Object object) {
        return Containers.isContainer(object.getClass());
    }

    private static boolean isOpaque(Object object) {
        return !isAggregate(object) && (isValue(object) || Classes.isJdk(object.getClass()));
    }

    /** Returns the entries, elements or accessible fields of an object. */
    private static Map<Object, @Nullable Object> parts(Object object) {
        Map<Object, @Nullable Object> parts = new LinkedHashMap<>();
        try {
            if (object instanceof Map<?, ?> map) {
                parts.putAll(map);
            } else if (Containers.isSequence(object)) {
                Containers.elements(object).forEach(element -> parts.put(parts.size(), element));
            } else if (!isOpaque(object)) {
                Fields.of(object.getClass()).stream()
                        .filter(Field::trySetAccessible)
                        .forEach(field -> parts.put(field, Fields.read(field, object)));
            }
        } catch (RuntimeException | LinkageError ignored) {
            // Another thread modifies the collection, or the type of a field is missing.
        }
        return parts;
    }

    private static Set<Object> identitySet() {
        return Collections.newSetFromMap(new IdentityHashMap<>());
    }
}
