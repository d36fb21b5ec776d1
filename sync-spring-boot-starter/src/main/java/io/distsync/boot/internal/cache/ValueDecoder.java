package io.distsync.boot.internal.cache;

import io.distsync.internal.recipe.cache.ConstantSearch;
import io.distsync.internal.value.Fields;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Builds one value from the nested lists of {@link CacheValueFormat}. Malformed input, and input that would give another
 * value than the one that was written, cause a runtime exception.
 */
final class ValueDecoder {

    private final TrustedClasses trusted;
    private final ConstantSearch constants;
    private final List<Definition> definitions = new ArrayList<>();
    private final List<Object> objects = new ArrayList<>();
    /** Records, containers, arrays and mutable scalars. A part is null until it has been created. */
    private final List<@Nullable Object> parts = new ArrayList<>();
    /** Objects in a cycle are incomplete until the end, so these checks wait for it. */
    private final List<Runnable> checks = new ArrayList<>();

    /**
     * A class in the stored value.
     *
     * @param untyped whether it has the signature of earlier releases, which wrote constants like other objects
     */
    private record Definition(Class<?> type, ObjectLayout layout, boolean untyped) {}

    ValueDecoder(TrustedClasses trusted) {
        this.trusted = trusted;
        constants = trusted.constants();
    }

    Object read(@Nullable Object json) {
        Object value = Objects.requireNonNull(decode(json), "it is null");
        checks.forEach(Runnable::run);
        return value;
    }

    private @Nullable Object decode(@Nullable Object json) {
        if (json == null || json instanceof String || json instanceof Boolean || json instanceof Integer) {
            return json;
        }
        List<?> node = (List<?>) json;
        Object head = node.get(0);
        List<?> contents = tail(node);
        if (head instanceof String tag) {
            return tagged(tag, contents);
        }
        Definition definition = head instanceof Integer number ? definitions.get(number) : define((List<?>) head);
        require(contents.size() == definition.layout().fields().size(), "it has the wrong number of fields");
        List<Field> candidates = constants.candidates(definition.type());
        Object object = definition.layout().isRecord()
                ? newRecord(definition.layout(), contents)
                : newObject(definition.layout(), contents);
        if (definition.untyped()) {
            candidates.forEach(field -> checks.add(() -> requireNoCopyOf(field, object)));
        }
        return object;
    }

    private Object tagged(String tag, List<?> contents) {
        Scalar<?> scalar = Scalar.forTag(tag);
        if (scalar != null) {
            Object value = scalar.parser().apply((String) contents.get(0));
            if (ValueEncoder.isMutableScalar(value)) {
                parts.add(value);
            }
            return value;
        }
        return switch (tag) {
            case CacheValueFormat.ENUM -> enumConstant(typeIn(contents), (String) contents.get(1));
            case CacheValueFormat.CONSTANT -> constant(typeIn(contents), (String) contents.get(1));
            case CacheValueFormat.ARRAY -> array(typeIn(contents), tail(contents));
            case CacheValueFormat.OPTIONAL -> Optional.ofNullable(decode(contents.get(0)));
            case CacheValueFormat.REFERENCE -> objects.get((Integer) contents.get(0));
            case CacheValueFormat.SAME -> Objects.requireNonNull(parts.get((Integer) contents.get(0)), "it is cyclic");
            default -> container(Container.valueOf(tag), contents);
        };
    }

    private Class<?> typeIn(List<?> contents) {
        return trusted.resolve((String) contents.get(0));
    }

    private Definition define(List<?> signature) {
        Class<?> type = typeIn(signature);
        ObjectLayout layout = ObjectLayout.of(type);
        boolean untyped = !layout.signature().equals(signature);
        if (layout.hasSerializationHooks() || (untyped && !signature.equals(layout.untypedSignature()))) {
            throw new IllegalArgumentException("it was written for another version of " + type.getName());
        }
        Definition definition =
                new Definition(type, layout, untyped || layout.fields().isEmpty());
        definitions.add(definition);
        return definition;
    }

    private Object newRecord(ObjectLayout layout, List<?> contents) {
        int number = parts.size();
        parts.add(null);
        List<Field> fields = layout.fields();
        @Nullable Object[] components = new Object[fields.size()];
        for (int i = 0; i < components.length; i++) {
            components[i] = decodeFor(fields.get(i), contents.get(i));
        }
        Object record = layout.newRecord(components);
        parts.set(number, record);
        checks.add(() -> {
            for (int i = 0; i < components.length; i++) {
                if (!Objects.deepEquals(components[i], Fields.read(fields.get(i), record))) {
                    throw new IllegalArgumentException("the constructor changes the field '" + fields.get(i) + "'");
                }
            }
        });
        return record;
    }

    private Object newObject(ObjectLayout layout, List<?> contents) {
        Object object = layout.allocate();
        objects.add(object);
        for (int i = 0; i < contents.size(); i++) {
            Field field = layout.fields().get(i);
            if (contents.get(i) != null || !Fields.isTransient(field)) {
                ReflectionUtils.setField(field, object, decodeFor(field, contents.get(i)));
            }
        }
        return object;
    }

    /** Reflection would widen a number, and Spring would turn null into zero. */
    private @Nullable Object decodeFor(Field field, @Nullable Object json) {
        Object value = decode(json);
        if (!ClassUtils.isAssignableValue(field.getType(), value)) {
            throw new IllegalArgumentException("it was written for another version of the field '" + field + "'");
        }
        return value;
    }

    private Object array(Class<?> componentType, List<?> items) {
        Object array = Array.newInstance(componentType, items.size());
        parts.add(array);
        for (int i = 0; i < items.size(); i++) {
            Array.set(array, i, decode(items.get(i)));
        }
        return array;
    }

    @SuppressWarnings("unchecked") // The comparator has sorted these elements before.
    private Object container(Container kind, List<?> contents) {
        int number = parts.size();
        parts.add(null);
        List<?> nodes = kind.hasComparator() ? tail(contents) : contents;
        Object comparator = kind.hasComparator() ? decode(contents.get(0)) : null;
        Container.Empty empty = kind.create(nodes.size(), (Comparator<@Nullable Object>) comparator);
        Object container = empty.container();
        parts.set(number, container);
        List<@Nullable Object> items = new ArrayList<>(nodes.size());
        nodes.forEach(node -> items.add(decode(node)));
        empty.filler().accept(items);
        if (container instanceof Set || container instanceof Map) {
            int size = container instanceof Map ? items.size() / 2 : items.size();
            checks.add(() -> requireIntact(Container.keysOf(container), size));
        }
        return container;
    }

    /** In a cycle, a set may have hashed an element before the element had all its fields. */
    private static void requireIntact(Collection<?> keys, int size) {
        require(
                keys.size() == size && keys.stream().allMatch(keys::contains),
                "a set or map does not find all its elements");
    }

    private Object constant(Class<?> type, String name) {
        return constants.candidates(type).stream()
                .filter(field ->
                        Fields.isFinal(field) && CacheValueFormat.nameOf(field).equals(name))
                .map(ConstantSearch::valueOf)
                .filter(value -> value != null && value.getClass() == type)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the constant " + name + " is unknown"));
    }

    private static void requireNoCopyOf(Field holder, Object object) {
        Object constant = ConstantSearch.valueOf(holder);
        if (constant != null
                && constant.getClass() == object.getClass()
                && ObjectLayout.of(object.getClass()).haveEqualScalars(constant, object)) {
            throw new IllegalArgumentException("it may be a copy of the constant " + CacheValueFormat.nameOf(holder));
        }
    }

    @SuppressWarnings("unchecked") // asSubclass checks the type.
    private static Object enumConstant(Class<?> type, String name) {
        return Enum.valueOf(type.asSubclass(Enum.class), name);
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }

    private static List<?> tail(List<?> list) {
        return list.subList(1, list.size());
    }
}
