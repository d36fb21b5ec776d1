package io.distsync.internal.codec;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.distsync.internal.codec.Outline.Part;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Lists the properties in which stored JSON and its type differ. */
final class PropertyPaths {

    private PropertyPaths() {}

    /** Returns the paths of the stored properties that the type lacks. */
    static <T> List<String> unknown(JsonReader<T> reader, JsonForm<T> form, byte[] bytes) {
        UnknownProperties unknown = new UnknownProperties();
        IdentityHashMap<Object, Part> parts = new IdentityHashMap<>();
        Outline outline = form.outline(reader.collect(form, bytes, () -> null, unknown));
        outline.root().flattened().forEach(part -> parts.put(part.value(), part));
        List<String> paths = new ArrayList<>();
        for (UnknownProperties.Owner owner : unknown.owners()) {
            Part part = parts.get(owner.bean());
            owner.properties().forEach(each -> paths.add(part == null ? each.name() : part.pathOf(each.name())));
        }
        return Collections.unmodifiableList(paths);
    }

    /** Returns the paths of the declared properties that the stored JSON lacks. */
    static <T> List<String> missing(JsonForm<T> form, T value, byte[] bytes) {
        Names stored = new Names();
        stored.add(Json.tree(bytes));
        Set<String> paths = new LinkedHashSet<>();
        findMissing(form, form.outline(value).root(), stored, paths);
        return List.copyOf(paths);
    }

    static <T> Map<String, String> types(JsonForm<T> form, T value) {
        Map<String, String> types = new HashMap<>();
        form.outline(value).root().flattened().stream()
                .filter(Part::isBean)
                .forEach(bean -> form.layout(bean.type())
                        .properties()
                        .forEach(property -> types.put(
                                Alterations.withoutIndexes(bean.pathOf(property.name())),
                                property.accessor().getRawType().getSimpleName())));
        return types;
    }

    /** Returns the paths of the fields that no JSON holds, although the application does not ignore them. */
    static <T> List<String> unstored(JsonForm<T> form, T value) {
        return form.outline(value).root().flattened().stream()
                .filter(part -> part.isBean() && form.layout(part.type()).hidesFields())
                .flatMap(part ->
                        form.layout(part.type()).hiddenFields().stream().map(field -> part.pathOf(field.getName())))
                .distinct()
                .toList();
    }

    private static void findMissing(JsonForm<?> form, Part part, Names stored, Set<String> paths) {
        Map<Object, Names> renamed = new HashMap<>();
        for (ClassLayout.Property property :
                part.isBean() ? form.layout(part.type()).properties() : List.<ClassLayout.Property>of()) {
            String storedName = Stream.concat(Stream.of(property.name()), property.aliases().stream())
                    .filter(stored.children::containsKey)
                    .findFirst()
                    .orElse(null);
            if (storedName != null) {
                renamed.put(property.name(), stored.children.get(storedName));
            } else if (property.isReadable()
                    && !property.accessor().hasAnnotation(JsonUnwrapped.class)
                    && !property.isOmittable()) {
                paths.add(part.pathOf(property.name()));
            }
        }
        part.children().forEach((key, child) -> {
            Names names = renamed.getOrDefault(key, stored.children.get(key instanceof String ? key : Names.ELEMENTS));
            if (names != null) {
                findMissing(form, child, names, paths);
            }
        });
    }

    /** The property names in a JSON value. The elements of an array count as one, because a set reorders them. */
    private static final class Names {

        static final Object ELEMENTS = new Object();

        final Map<Object, Names> children = new HashMap<>();

        void add(JsonNode json) {
            json.properties().forEach(property -> child(property.getKey()).add(property.getValue()));
            if (json.isArray()) {
                json.forEach(element -> child(ELEMENTS).add(element));
            }
        }

        private Names child(Object key) {
            return children.computeIfAbsent(key, each -> new Names());
        }
    }
}
