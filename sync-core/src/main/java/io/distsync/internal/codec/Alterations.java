package io.distsync.internal.codec;

import io.distsync.error.UndecodableStateException;
import io.distsync.internal.codec.Outline.Part;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Finds the parts of handwritten JSON that its type reads as something else, such as {@code null} for an {@code int}. It compares the
 * text with the JSON of the decoded value, so it covers every conversion of Jackson, of a deserializer and of a constructor.
 *
 * @param kept the paths of undeclared properties that are stored as they are
 * @param listsComputed whether a computed property counts as altered even if it is right
 */
record Alterations(JsonForm<?> form, Set<String> kept, boolean listsComputed) {

    /** The values that have several spellings, such as {@code PT90S} and {@code PT1M30S}. */
    private static final List<Function<String, ?>> PARSERS = List.of(
            Duration::parse,
            text -> OffsetDateTime.parse(text).toInstant(),
            LocalDateTime::parse,
            LocalTime::parse,
            UUID::fromString);

    /** @param read the JSON that replaces the written part, or {@code null} if the type does not read that part */
    private record Alteration(
            String path, JsonNode written, @Nullable JsonNode read) {

        Alteration {
            path = withoutIndexes(path);
        }
    }

    /** Returns the paths of the altered parts, except those that the edit has taken over from the stored value. */
    static <T> List<String> of(JsonReader<T> reader, byte[] edited, byte[] stored) {
        Set<Alteration> found = find(reader, edited, false);
        try {
            found.removeAll(find(reader, stored, true));
        } catch (UndecodableStateException e) {
            // An absent or undecodable value excuses nothing.
        }
        return found.stream().map(Alteration::path).distinct().sorted().toList();
    }

    private static <T> Set<Alteration> find(JsonReader<T> reader, byte[] bytes, boolean listsComputed) {
        JsonReader.Reading<T> reading = reader.read(bytes, () -> null);
        Set<String> kept = PropertyPaths.unknown(reader, reading.form(), bytes).stream()
                .map(Alterations::withoutIndexes)
                .collect(Collectors.toSet());
        return new Alterations(reading.form(), kept, listsComputed)
                .compare(
                        Json.tree(bytes),
                        reading.form().outline(reading.value()).root())
                .collect(Collectors.toCollection(HashSet::new));
    }

    private Stream<Alteration> compare(JsonNode written, Part read) {
        boolean hasSameSize = written.size() == read.json().size();
        if (written.isObject() && read.isBean()) {
            return written.propertyStream().flatMap(each -> compareProperty(each.getKey(), each.getValue(), read));
        }
        if (written.isArray() && read.isSet() && hasSameSize) {
            return compareSets(written, read);
        }
        if (written.isContainer() && written.getNodeType() == read.json().getNodeType() && hasSameSize) {
            return read.children().entrySet().stream()
                    .flatMap(child -> compare(
                            child.getKey() instanceof Integer index
                                    ? written.path(index)
                                    : written.path((String) child.getKey()),
                            child.getValue()));
        }
        return unlessSame(read.path(), written, read.json());
    }

    private Stream<Alteration> compareProperty(String name, JsonNode written, Part bean) {
        ClassLayout.Property property = form.layout(bean.type()).property(name);
        Part read = bean.children().get(property == null ? name : property.name());
        String path = bean.pathOf(name);
        if (property != null && !property.isReadable()) {
            return unlessSame(path, written, listsComputed || read == null ? null : read.json())
                    .map(each -> new Alteration(path, written, null));
        }
        if (read != null) {
            return compare(written, read);
        }
        if (property != null) { // An annotation omits its value.
            return unlessSame(path, written, form.treeOf(property.valueIn(Objects.requireNonNull(bean.value()))));
        }
        return kept.contains(withoutIndexes(path)) ? Stream.empty() : unlessSame(path, written, null);
    }

    /** Pairs each written element with the read one that differs least. */
    private Stream<Alteration> compareSets(JsonNode written, Part set) {
        Map<JsonNode, Part> unpaired = new LinkedHashMap<>();
        set.children().values().forEach(element -> unpaired.put(element.json(), element));
        Map<Boolean, List<JsonNode>> isExact =
                written.valueStream().collect(Collectors.partitioningBy(unpaired::containsKey));
        List<Alteration> found = new ArrayList<>();
        for (JsonNode element : isExact.getOrDefault(true, List.of())) {
            Stream.ofNullable(unpaired.remove(element))
                    .flatMap(read -> compare(element, read))
                    .forEach(found::add);
        }
        for (JsonNode element : isExact.getOrDefault(false, List.of())) {
            found.addAll(unpaired.values().stream()
                    .map(read -> compare(element, read).toList())
                    .min(Comparator.comparingInt(List::size))
                    .orElse(List.of(new Alteration(set.path(), element, null))));
        }
        return found.stream();
    }

    private static Stream<Alteration> unlessSame(String path, JsonNode written, @Nullable JsonNode read) {
        return read != null && areSame(written, read) ? Stream.empty() : Stream.of(new Alteration(path, written, read));
    }

    private static boolean areSame(JsonNode one, JsonNode other) {
        if (one.isNumber() && other.isNumber()) {
            return one.decimalValue().compareTo(other.decimalValue()) == 0;
        }
        return one.equals(other)
                || (one.isString()
                        && other.isString()
                        && PARSERS.stream().anyMatch(parser -> parseEqually(parser, one, other)));
    }

    private static boolean parseEqually(Function<String, ?> parser, JsonNode one, JsonNode other) {
        try {
            return parser.apply(one.asString()).equals(parser.apply(other.asString()));
        } catch (DateTimeException | IllegalArgumentException e) {
            return false;
        }
    }

    static String withoutIndexes(String path) {
        return path.replaceAll("\\[\\d+]", "[]");
    }
}
