package io.distsync.boot.internal.config.validation;

import io.distsync.boot.internal.config.document.KeyRule;
import io.distsync.config.InvalidConfigException;
import java.beans.PropertyDescriptor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.context.properties.bind.Name;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;

/**
 * Splits keys into {@linkplain io.distsync.config.ConfigPolicy#path paths} along the application's properties types. The
 * text of a key is not enough: {@code maxSize} and {@code max-size} are one property of a class, but two keys of a map.
 */
final class KeyPaths {

    private static final Pattern INDEX = Pattern.compile("0|[1-9][0-9]{0,8}");
    private static final Pattern WORD_BOUNDARY = Pattern.compile("(?<=[a-z0-9])(?=[A-Z])|_");

    /** The binder drops any other element, so the removal of {@code labels.} would remove all labels. */
    private static final Pattern WELL_FORMED =
            Pattern.compile("(?:\\.?(?:[-_]*+[A-Za-z0-9][\\w-]*+|\\[[^\\[\\]]++]))++");

    /** The binder scans all keys for each entry or element that has keys of its own. */
    private static final int MAX_NESTED_OBJECTS = 5_000;

    private final List<Root> roots;
    private final Map<ResolvableType, Map<String, ResolvableType>> properties = new ConcurrentHashMap<>();

    /** A properties type and its prefix. */
    record Root(ConfigurationPropertyName prefix, ResolvableType type) {}

    /** The key of a map, in its exact spelling. Other steps are an {@link Integer} index or a {@link String} property. */
    private record MapKey(String text) {}

    /**
     * @param end the number of elements of the name up to and including this step
     * @param types the types to which the application binds that part of the name
     */
    private record Step(Object id, int end, List<ResolvableType> types) {}

    KeyPaths(List<Root> types) {
        roots = new ArrayList<>(types);
        roots.add(new Root(KeyRule.LOG_LEVELS, mapOf(String.class)));
        roots.add(new Root(KeyRule.LOG_GROUPS, mapOf(List.class)));
    }

    static KeyPaths of(PropertiesBinder binder) {
        return new KeyPaths(binder.types().stream()
                .map(type -> new Root(KeyRule.name(type.prefix()), ResolvableType.forClass(type.type())))
                .toList());
    }

    List<Object> path(String key) {
        return WELL_FORMED.matcher(key).matches() ? ids(steps(KeyRule.name(key))) : List.of(key);
    }

    /** Rejects keys of one document that the binder would silently ignore, mix up, or take minutes to bind. */
    void check(Set<String> keys) {
        Map<List<Object>, String> values = new HashMap<>();
        Map<String, List<Step>> steps = new LinkedHashMap<>();
        for (String key : keys) {
            values.put(ids(steps.computeIfAbsent(key, it -> steps(KeyRule.name(it)))), key);
        }
        checkNesting(values.keySet());
        MapEntries entries = new MapEntries();
        steps.forEach((key, path) -> {
            ConfigurationPropertyName name = KeyRule.name(key);
            List<Object> ids = ids(path);
            for (int i = 0; i < ids.size(); i++) {
                if (ids.get(i) instanceof MapKey) {
                    entries.add(key, join(name, 0, path.get(i).end(), Form.UNIFORM, "]"), ids.subList(0, i + 1));
                }
                if (i > 0 && (ids.get(i) instanceof Integer || ids.get(i - 1) instanceof MapKey)) {
                    checkNotHidden(key, values.get(ids.subList(0, i)));
                }
            }
        });
    }

    /** The binder finds an entry by its uniform name, so each entry needs exactly one such name for itself. */
    private static final class MapEntries {

        private final Map<Object, Entry> byNameOrPath = new HashMap<>();

        private record Entry(String key, String name, List<Object> path) {}

        void add(String key, String name, List<Object> path) {
            Entry entry = new Entry(key, name, path);
            for (Object id : List.of(name, path)) {
                Entry other = byNameOrPath.putIfAbsent(id, entry);
                if (other != null && !(other.name().equals(name) && other.path().equals(path))) {
                    throw new InvalidConfigException(List.of("the application would mix up the map entries of '"
                            + other.key() + "' and '" + key + "'; put both in brackets, as in racks[rack-1].size"));
                }
            }
        }
    }

    private static void checkNesting(Set<List<Object>> paths) {
        Set<List<Object>> objects = new HashSet<>();
        for (List<Object> path : paths) {
            for (int length = 1; length < path.size(); length++) {
                if (!(path.get(length - 1) instanceof String)
                        && objects.add(path.subList(0, length))
                        && objects.size() > MAX_NESTED_OBJECTS) {
                    throw new InvalidConfigException(List.of("the lists and maps of a document may have at most "
                            + MAX_NESTED_OBJECTS + " entries that contain further keys"));
                }
            }
        }
    }

    private static void checkNotHidden(String key, @Nullable String parent) {
        if (parent != null) {
            throw new InvalidConfigException(List.of("'" + parent + "' hides '" + key + "'; remove one of them"));
        }
    }

    private List<Step> steps(ConfigurationPropertyName name) {
        List<Step> steps = new ArrayList<>();
        Step step = new Step("", 0, List.of());
        while (step.end() < name.getNumberOfElements()) {
            step = next(name, step.end(), step.types());
            steps.add(step);
        }
        return steps;
    }

    private Step next(ConfigurationPropertyName name, int position, List<ResolvableType> inherited) {
        List<ResolvableType> types = new ArrayList<>(inherited);
        boolean isInPrefix = false;
        for (Root root : roots) {
            int length = root.prefix().getNumberOfElements();
            if (length == position && name.chop(position).equals(root.prefix())) {
                types.add(root.type());
            }
            isInPrefix |= length > position && root.prefix().chop(position + 1).equals(name.chop(position + 1));
        }
        String property = name.getElement(position, Form.UNIFORM);
        List<ResolvableType> children = new ArrayList<>();
        for (ResolvableType type : types) {
            Class<?> raw = type.toClass();
            if (raw.isArray() || Collection.class.isAssignableFrom(raw)) {
                if (INDEX.matcher(property).matches()) {
                    ResolvableType element = raw.isArray()
                            ? type.getComponentType()
                            : type.asCollection().getGeneric();
                    return new Step(Integer.valueOf(property), position + 1, List.of(element));
                }
            } else if (raw == Object.class && isIndex(name, position)) {
                return new Step(Integer.valueOf(property), position + 1, List.of(type));
            } else if (raw == Object.class || Map.class.isAssignableFrom(raw)) {
                return entry(name, position, type);
            } else if (propertiesOf(type).containsKey(property)) {
                children.add(propertiesOf(type).get(property));
            }
        }
        return isInPrefix || !children.isEmpty() ? new Step(property, position + 1, children) : unknown(name, position);
    }

    /** In a map of simple values or lists, the binder joins all elements into the key, as in {@code com.example}. */
    private static Step entry(ConfigurationPropertyName name, int position, ResolvableType type) {
        ResolvableType value = Properties.class.isAssignableFrom(type.toClass())
                ? ResolvableType.forClass(String.class)
                : type.asMap().getGeneric(1);
        Class<?> raw = value.toClass();
        boolean joins = raw.isArray()
                || raw.isEnum()
                || Collection.class.isAssignableFrom(raw)
                || (raw != Object.class && raw.getName().startsWith("java.lang."));
        int end = joins ? nextIndex(name, position) : position + 1;
        String key = type.asMap().getGeneric(0).toClass().isEnum()
                ? uniform(join(name, position, end, Form.ORIGINAL, "-"))
                : join(name, position, end, Form.ORIGINAL, ".");
        return new Step(new MapKey(key), end, List.of(value));
    }

    /** Without a type, two spellings are one property only if they consist of the same words. */
    private static Step unknown(ConfigurationPropertyName name, int position) {
        if (isIndex(name, position)) {
            return new Step(Integer.valueOf(name.getElement(position, Form.ORIGINAL)), position + 1, List.of());
        }
        int end = nextIndex(name, position);
        StringJoiner id = new StringJoiner(".");
        for (int i = position; i < end; i++) {
            String element = name.getElement(i, Form.ORIGINAL);
            id.add(
                    name.chop(i + 1).isLastElementIndexed()
                            ? "[" + element + "]"
                            : WORD_BOUNDARY.matcher(element).replaceAll("-").toLowerCase(Locale.ROOT));
        }
        return new Step(id.toString(), end, List.of());
    }

    private Map<String, ResolvableType> propertiesOf(ResolvableType type) {
        return properties.computeIfAbsent(type, KeyPaths::findProperties);
    }

    private static Map<String, ResolvableType> findProperties(ResolvableType type) {
        Map<String, ResolvableType> found = new HashMap<>();
        Class<?> owner = type.toClass();
        if (BeanUtils.isSimpleValueType(owner)) {
            return found;
        }
        ReflectionUtils.doWithFields(owner, field -> {
            Name name = field.getAnnotation(Name.class);
            found.putIfAbsent(
                    uniform(name == null ? field.getName() : name.value()), ResolvableType.forField(field, type));
        });
        // A getter decides, because the field behind it may have another name or type.
        for (PropertyDescriptor property : BeanUtils.getPropertyDescriptors(owner)) {
            if (property.getReadMethod() != null) {
                found.put(
                        uniform(property.getName()),
                        ResolvableType.forType(property.getReadMethod().getGenericReturnType(), type));
            }
        }
        return found;
    }

    private static String uniform(String property) {
        return KeyRule.name(property).getLastElement(Form.UNIFORM);
    }

    private static boolean isIndex(ConfigurationPropertyName name, int position) {
        return name.isNumericIndex(position)
                && INDEX.matcher(name.getElement(position, Form.ORIGINAL)).matches();
    }

    private static int nextIndex(ConfigurationPropertyName name, int position) {
        int next = position + 1;
        while (next < name.getNumberOfElements() && !isIndex(name, next)) {
            next++;
        }
        return next;
    }

    private static String join(ConfigurationPropertyName name, int from, int to, Form form, String separator) {
        StringJoiner text = new StringJoiner(separator);
        for (int i = from; i < to; i++) {
            text.add(name.getElement(i, form));
        }
        return text.toString();
    }

    private static List<Object> ids(List<Step> steps) {
        return steps.stream().map(Step::id).toList();
    }

    private static ResolvableType mapOf(Class<?> value) {
        return ResolvableType.forClassWithGenerics(Map.class, String.class, value);
    }
}
