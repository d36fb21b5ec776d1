package io.distsync.internal.codec;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toCollection;

import io.distsync.error.NotAppliedException;
import io.distsync.internal.codec.Outline.Part;
import io.distsync.internal.codec.UnknownProperties.Owner;
import io.distsync.internal.codec.UnknownProperties.Property;
import io.distsync.internal.message.Text;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Copies the unknown properties of a stored value into the JSON of its update.
 *
 * <p>A property or a map key identifies an object, so that object keeps its unknown properties when it changes, unless
 * its class changes. An element of a collection has no identity but its content. It keeps its unknown properties if it
 * is unchanged, wherever it moves. A removed element and an added one may also be one changed element. The merge
 * refuses to guess if they share a collection that is no sliding window, or the value of a key. It also refuses if an object may have taken the place of another one.
 */
final class Merge {

    private static final Pattern ID = Pattern.compile("id|key|.*(Id|_id|Key)");

    private final JsonForm<?> form;

    /** The unknown properties of the stored parts. */
    private final Map<Part, List<Property>> unknown = new HashMap<>();

    /** Numbers the distinct contents, so that parts are compared in constant time. */
    private final Map<Object, Integer> contentIds = new HashMap<>();

    private final Map<Part, Integer> contents = new HashMap<>();

    /** The parts that left their place and that arrived at a new one, with their {@link #marks}. */
    private final Map<Part, List<Object>> removed = new LinkedHashMap<>();

    private final Map<Part, List<Object>> added = new LinkedHashMap<>();

    /** The objects that seem to have changed in their place. */
    private final Map<Part, Part> changed = new LinkedHashMap<>();

    /** The properties to insert, by the offset of the closing brace in the update's JSON. */
    private final Map<Integer, List<Property>> insertions = new TreeMap<>();

    private Merge(JsonForm<?> form) {
        this.form = form;
    }

    /**
     * Returns the JSON of the update with the unknown properties.
     *
     * @param stored the outline of the decoded stored value
     * @throws NotAppliedException if it is not clear which object an unknown property belongs to
     */
    static byte[] of(JsonForm<?> form, Outline stored, UnknownProperties unknown, Outline update) {
        Merge merge = new Merge(form);
        // A computed property may show an object that another property holds.
        Stream.concat(stored.root().flattened().stream(), update.root().flattened().stream())
                .filter(Part::isBean)
                .forEach(merge::dropComputed);
        merge.locate(stored.root(), unknown);
        merge.carry(stored.root(), update.root());
        merge.carryMoved();
        merge.requireDistinctMarks();
        merge.requireNoDisplacement();
        return merge.insertInto(update.bytes());
    }

    private void dropComputed(Part bean) {
        bean.children().keySet().removeIf(name -> form.layout(bean.type()).computes((String) name));
    }

    /** Finds the part of each object with unknown properties. A constructor or getter may have copied the object. */
    private void locate(Part root, UnknownProperties properties) {
        Set<Object> located = Collections.newSetFromMap(new IdentityHashMap<>());
        List<Part> others = new ArrayList<>();
        for (Part part : root.flattened()) {
            Object bean = part.isBean() ? part.value() : null;
            if (bean != null && !properties.of(bean).isEmpty()) {
                unknown.put(part, properties.of(bean));
                located.add(bean);
            } else if (bean != null) {
                others.add(part);
            }
        }
        if (located.size() == properties.owners().size()) {
            return;
        }
        Map<Object, Deque<Part>> copies =
                others.stream().collect(groupingBy(Part::json, toCollection(ArrayDeque::new)));
        for (Owner owner : properties.owners()) {
            if (!located.contains(owner.bean())) {
                Deque<Part> equal = copies.get(form.treeOf(owner.bean()));
                if (equal == null || equal.isEmpty()) {
                    String name = owner.properties().get(0).name();
                    throw refusal(name, name, owner.bean().getClass(), "that this node's type drops or replaces");
                }
                unknown.put(equal.remove(), owner.properties());
            }
        }
    }

    private void carry(Part before, Part after) {
        if (before.isCollection() && after.isCollection()) {
            carryElements(before, after);
        } else if (before.json().isContainer() && before.type() == after.type()) {
            carryProperties(before, after);
        } else {
            removed.put(before, List.of());
            added.put(after, List.of());
        }
    }

    private void carryProperties(Part before, Part after) {
        List<Property> properties = unknown.get(before);
        if (properties != null && after.isBean()) {
            insertions.put(
                    after.end(),
                    properties.stream()
                            .filter(property -> !after.json().has(property.name()))
                            .toList());
        }
        if (before.isBean() && content(before) != content(after)) {
            changed.put(before, after);
        }
        before.children().forEach((key, child) -> {
            Part next = after.children().get(key);
            if (next == null) {
                removed.put(child, List.of());
            } else {
                carry(child, next);
            }
        });
        after.children().forEach((key, child) -> {
            if (!before.children().containsKey(key)) {
                added.put(child, List.of());
            }
        });
    }

    private void carryElements(Part before, Part after) {
        List<Part> olds = List.copyOf(before.children().values());
        List<Part> news = List.copyOf(after.children().values());
        ElementMatching matching = new ElementMatching(
                olds.stream().mapToInt(this::content).toArray(),
                news.stream().mapToInt(this::content).toArray());
        Part place = before.isSet() || after.isSet() || !matching.slides() ? before : null;
        Set<Object> keys = keysOf(olds);
        for (int i = 0; i < news.size(); i++) {
            if (matching.oldIndexOf(i) == ElementMatching.NONE) {
                added.put(news.get(i), marks(place, news.get(i), name -> true));
            } else {
                carry(olds.get(matching.oldIndexOf(i)), news.get(i));
            }
        }
        for (int i = 0; i < olds.size(); i++) {
            if (!matching.isPaired(i)) {
                removed.put(olds.get(i), marks(place, olds.get(i), keys::contains));
            }
        }
    }

    /** Returns the properties that may identify an element. A number in a later property is more likely a measurement. */
    private static Set<Object> keysOf(List<Part> elements) {
        Map<Object, Set<JsonNode>> values = new HashMap<>();
        for (Part element : elements) {
            String first = element.json().propertyNames().stream().findFirst().orElse("");
            element.json()
                    .propertyStream()
                    .filter(each -> each.getKey().equals(first)
                            || ID.matcher(each.getKey()).matches()
                            || (elements.size() > 1 && each.getValue().isString()))
                    .forEach(each -> values.computeIfAbsent(each.getKey(), name -> new HashSet<>())
                            .add(each.getValue()));
        }
        values.values().removeIf(distinct -> distinct.size() < elements.size());
        return values.keySet();
    }

    /** Returns what a changed element would have in common with its former self: its collection, unless that slides, or a key. */
    private static List<Object> marks(@Nullable Part collection, Part element, Predicate<String> isKey) {
        return Stream.<Object>concat(
                        Stream.ofNullable(collection).map(same -> List.of(same, element.type())),
                        element.json()
                                .propertyStream()
                                .filter(each -> isKey.test(each.getKey()))
                                .map(each -> List.of(element.type(), each.getKey(), each.getValue())))
                .toList();
    }

    /** Pairs the parts that moved unchanged to another collection, key or property. */
    private void carryMoved() {
        Map<Integer, Deque<Part>> candidates = removed.keySet().stream()
                .filter(part -> part.json().isContainer())
                .collect(groupingBy(this::content, toCollection(ArrayDeque::new)));
        for (Part part : List.copyOf(added.keySet())) {
            Deque<Part> equal = candidates.get(content(part));
            if (equal != null && !equal.isEmpty()) {
                Part source = equal.remove();
                removed.remove(source);
                added.remove(part);
                carry(source, part);
            }
        }
    }

    private void requireDistinctMarks() {
        Set<Object> filled = new HashSet<>();
        added.values().forEach(filled::addAll);
        removed.forEach((part, marks) -> {
            if (marks.stream().anyMatch(filled::contains)) {
                refuseIfUnknownIn(part, "that the update changes or replaces inside a collection");
            }
        });
    }

    /** Refuses if a change in place looks like a move, because the result equals an object that has left its place. */
    private void requireNoDisplacement() {
        Set<Integer> arrivals = changed.values().stream().map(this::content).collect(toCollection(HashSet::new));
        Set<Integer> departures = changed.keySet().stream().map(this::content).collect(toCollection(HashSet::new));
        String situation = "that the update may have moved to or from the place of another object";
        for (Part part : removed.keySet()) {
            departures.add(content(part));
            if (arrivals.contains(content(part))) {
                refuseIfUnknownIn(part, situation);
            }
        }
        added.keySet().forEach(part -> arrivals.add(content(part)));
        changed.forEach((before, after) -> {
            if (arrivals.contains(content(before)) || departures.contains(content(after))) {
                refuseIfUnknownIn(before, situation);
            }
        });
    }

    private void refuseIfUnknownIn(Part root, String situation) {
        for (Part part : root.flattened()) {
            List<Property> properties = unknown.get(part);
            if (properties != null) {
                String name = properties.get(0).name();
                throw refusal(part.pathOf(name), name, part.type(), situation);
            }
        }
    }

    private static NotAppliedException refusal(String path, String name, Class<?> owner, String situation) {
        return new NotAppliedException("the stored value has a property '" + Text.quote(path)
                + "' that this node does not know, in an object " + situation
                + ". If no node declares the property any more, retire it"
                + " with @JsonIgnoreProperties(\"" + Text.quote(name) + "\") on " + owner.getName()
                + ". Otherwise update the value on a node that knows the property");
    }

    /** Returns a number that is the same for parts of equal classes and content. */
    private int content(Part part) {
        Integer known = contents.get(part);
        if (known != null) {
            return known;
        }
        Object content = part.json();
        if (part.json().isObject()) {
            Map<Object, Integer> properties = new TreeMap<>();
            part.children().forEach((name, child) -> properties.put(name, content(child)));
            content = List.of(part.type(), List.copyOf(properties.keySet()), List.copyOf(properties.values()));
        } else if (part.json().isArray()) {
            List<Integer> elements = new ArrayList<>();
            part.children().values().forEach(child -> elements.add(content(child)));
            if (part.isSet()) {
                Collections.sort(elements);
            }
            content = elements;
        }
        int id = contentIds.computeIfAbsent(content, key -> contentIds.size());
        contents.put(part, id);
        return id;
    }

    private byte[] insertInto(byte[] json) {
        ByteArrayOutputStream merged = new ByteArrayOutputStream(json.length + 256);
        int copied = 0;
        for (Map.Entry<Integer, List<Property>> insertion : insertions.entrySet()) {
            merged.write(json, copied, insertion.getKey() - copied);
            copied = insertion.getKey();
            for (Property property : insertion.getValue()) {
                if (json[copied - 1] != '{'
                        || !property.equals(insertion.getValue().get(0))) {
                    merged.write(',');
                }
                merged.writeBytes(property.json());
            }
        }
        merged.write(json, copied, json.length - copied);
        return merged.toByteArray();
    }
}
