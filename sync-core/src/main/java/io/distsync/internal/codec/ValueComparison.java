package io.distsync.internal.codec;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toCollection;

import io.distsync.internal.codec.ClassLayout.Property;
import io.distsync.internal.codec.Difference.Grade;
import io.distsync.internal.value.ApplicationFields;
import io.distsync.internal.value.Containers;
import io.distsync.internal.value.Fields;
import java.lang.reflect.Field;
import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Compares a value with its decoded copy, field by field, and finds the first difference of the highest {@link Grade}. It does not
 * trust {@code equals} outside the JDK, because many classes have none or compare only an id.
 */
final class ValueComparison {

    /**
     * What the enclosing fields say about a part.
     *
     * @param ceiling the highest possible grade, which ends the search
     * @param isRead whether Jackson creates the part. Otherwise a constructor does, so that it may be a tool such as a formatter
     * @param property the nearest enclosing property
     */
    private record Scope(
            Grade ceiling, boolean isRead, @Nullable Property property) {}

    private record Visit(Object read, @Nullable Difference result) {}

    /** Is {@code null} if the copy must be exact. */
    private final @Nullable Conversions conversions;

    /** The pairs that have been or are being compared, by their ceiling. They end the recursion in a cycle. */
    private final Map<Grade, IdentityHashMap<Object, Visit>> visits = new EnumMap<>(Grade.class);

    private Scope scope;

    private ValueComparison(@Nullable Conversions conversions) {
        this.conversions = conversions;
        this.scope = new Scope(Grade.ALTERED, conversions != null, null);
    }

    /** Returns the first difference, or {@code null}. It tolerates no conversion, and works for every codec. */
    static @Nullable Difference exact(Object written, Object read) {
        return new ValueComparison(null).compare(written, read);
    }

    /** Returns the worst difference that is neither an ignored field nor one of the form's {@link Conversions}, or {@code null}. */
    static @Nullable Difference inJson(JsonForm<?> form, Object written, Object read) {
        return new ValueComparison(new Conversions(form)).compare(written, read);
    }

    private @Nullable Difference compare(@Nullable Object written, @Nullable Object read) {
        if (written == read) {
            return null;
        } else if (written == null || read == null) {
            return compareConverted(written, read);
        } else if (ApplicationFields.isLeaf(written.getClass())) {
            return compareLeaves(written, read);
        }
        var known = visits.computeIfAbsent(scope.ceiling(), ceiling -> new IdentityHashMap<>(4));
        Visit earlier = known.get(written);
        if (earlier != null && earlier.read() == read && !endsSearch(earlier.result())) {
            return earlier.result();
        }
        known.put(written, new Visit(read, null));
        Difference difference = compareComposites(written, read);
        if (difference != null) {
            known.put(written, new Visit(read, difference));
        }
        return difference;
    }

    private boolean endsSearch(@Nullable Difference difference) {
        return difference != null && difference.grade() == scope.ceiling();
    }

    private @Nullable Difference compareLeaves(Object written, Object read) {
        if (written instanceof Optional<?> one && read instanceof Optional<?> other) {
            return compare(one.orElse(null), other.orElse(null));
        } else if (written instanceof AtomicReference<?> one && read instanceof AtomicReference<?> other) {
            return compare(one.get(), other.get());
        } else if (written instanceof Map.Entry<?, ?> one && read instanceof Map.Entry<?, ?> other) {
            return compareEntries(one, other);
        } else if (!JdkObjects.areEqual(written, read)) {
            return compareConverted(written, read);
        } else if (!scope.isRead() || JdkObjects.isKnown(written) || hasCustomHandler(written)) {
            return null;
        }
        String reason = "(" + written.getClass().getName() + ") has a class that JSON is not known to preserve";
        return new Difference(reason, Difference.JDK_REMEDY, scope.ceiling());
    }

    private boolean hasCustomHandler(Object part) {
        Customizations custom = Objects.requireNonNull(conversions).form().customizations();
        Property property = scope.property();
        return custom.hasMixIn(part.getClass())
                || !custom.handlersOf(part.getClass()).isEmpty()
                || (property != null && !custom.handlersOf(property).isEmpty());
    }

    /** Grades two parts that differ. A handler for a whole class explains only the change that it makes to the scalar alone. */
    private @Nullable Difference compareConverted(@Nullable Object written, @Nullable Object read) {
        if (conversions == null) {
            return Difference.between(written, read, Grade.ALTERED);
        }
        boolean isAltered = scope.ceiling() == Grade.ALTERED && !conversions.isAtMostRounded(written, read);
        if (!isAltered && conversions.agree(written, read)) {
            return null;
        }
        JsonForm<?> form = conversions.form();
        Difference difference = Difference.between(written, read, isAltered ? Grade.ALTERED : Grade.UNEXPLAINED);
        String handlers = written != null && ApplicationFields.isScalar(written.getClass())
                ? form.customizations().handlersOf(written.getClass())
                : "";
        return written != null && !handlers.isEmpty() && form.readsBack(form.typeOf(written.getClass()), written, read)
                ? difference.causedBy(handlers)
                : difference;
    }

    private @Nullable Difference compareComposites(Object written, Object read) {
        if (written.getClass().isArray()
                && written.getClass().getComponentType().isPrimitive()) {
            return Objects.deepEquals(written, read) ? null : compareConverted(written, read);
        }
        boolean areMaps = written instanceof Map && read instanceof Map;
        if (!areMaps && !(Containers.isSequence(written) && Containers.isSequence(read))) {
            return written.getClass() == read.getClass()
                    ? compareObjects(written, read)
                    : compareConverted(written, read);
        }
        Difference difference = compareElements(written, read);
        if (conversions == null || (difference != null && (read instanceof SortedMap || read instanceof SortedSet))) {
            String rule = Containers.ruleOf(written);
            if (rule != null && !rule.equals(Containers.ruleOf(read))) {
                return new Difference(rule, "", scope.ceiling());
            }
        }
        if (difference == null && conversions == null && !kind(written).equals(kind(read))) {
            return Difference.between(written, read, Grade.ALTERED);
        }
        if (endsSearch(difference) || !ApplicationFields.extendsJdkCollection(written.getClass())) {
            return difference;
        }
        return worse(
                difference,
                written.getClass() == read.getClass()
                        ? compareFields(written, read)
                        : Difference.between(written, read, scope.ceiling()));
    }

    private static @Nullable Difference worse(@Nullable Difference first, @Nullable Difference second) {
        return Difference.exceeds(second, first) ? second : first;
    }

    // --- objects ----------------------------------------------------------------------------------------------------

    private @Nullable Difference compareObjects(Object written, Object read) {
        if (conversions == null || conversions.form().layout(written.getClass()).isBean()) {
            return compareFields(written, read);
        }
        // A serializer writes the object as a whole.
        Difference difference = written.equals(read) ? null : compareFields(written, read);
        if (difference == null || (difference.grade() != Grade.ALTERED && conversions.haveSameJson(written, read))) {
            return null;
        }
        return Difference.between(written, read, difference.grade())
                .causedBy(conversions.form().customizations().handlersOf(written.getClass()))
                .in(difference.path());
    }

    private @Nullable Difference compareFields(Object written, Object read) {
        List<Field> fields = ApplicationFields.of(written.getClass());
        if (fields.isEmpty() && ApplicationFields.definesEquals(written.getClass()) && !written.equals(read)) {
            return Difference.between(written, read, scope.ceiling()); // The module of the class may hide its fields.
        }
        Difference worst = null;
        Scope outer = scope;
        for (int i = 0; i < fields.size() && !endsSearch(worst); i++) {
            Field field = fields.get(i);
            Difference difference = conversions == null
                    ? compareField(field, written, read)
                    : compareInJson(conversions, field, written, read);
            scope = outer;
            worst = worse(worst, difference == null ? null : difference.in(field.getName()));
        }
        return worst;
    }

    private @Nullable Difference compareField(Field field, Object written, Object read) {
        Difference difference = compare(Fields.read(field, written), Fields.read(field, read));
        return difference == null || isCache(field, written, read) ? null : difference;
    }

    /** Returns whether a field that differs only caches the result of {@code hashCode} or {@code toString}. */
    private static boolean isCache(Field field, Object written, Object read) {
        if (written.getClass().isRecord() || !ApplicationFields.isScalar(field.getType()) || !written.equals(read)) {
            return false;
        }
        var unused = List.of(written.hashCode(), read.hashCode(), written.toString(), read.toString());
        return Objects.equals(Fields.read(field, written), Fields.read(field, read));
    }

    /** Compares a field in its own scope, which the caller ends. */
    private @Nullable Difference compareInJson(Conversions json, Field field, Object written, Object read) {
        ClassLayout layout = json.form().layout(written.getClass());
        Property property = layout.propertyOf(field);
        Property enclosing = scope.property();
        if (property == null) {
            scope = new Scope(layout.isBean() ? Grade.UNEXPLAINED : scope.ceiling(), false, enclosing);
            return layout.ignores(field) ? null : compareHiddenField(json.form(), field, written, read);
        }
        Object value = Fields.read(field, written);
        if (value == null && property.replacesNull()) {
            return null;
        }
        boolean mayChange = (enclosing != null && enclosing.omits(property.name()))
                || Conversions.hasChosenFormat(property, written, read);
        scope = new Scope(
                mayChange ? Grade.UNEXPLAINED : scope.ceiling(), scope.isRead() && property.isReadable(), property);
        // The getter of a class may fill its field on the first call, or supply a default for null.
        Object shown = property.valueIn(read);
        Difference difference = value == null && !written.getClass().isRecord()
                ? compare(property.valueIn(written), shown)
                : compare(value, Fields.read(field, read));
        if (difference == null
                || (difference.grade() != Grade.ALTERED
                        && property.isConverted()
                        && json.haveSameJson(property, written, read))) {
            return null;
        } else if (!property.isReadable()) {
            return Fields.isFinal(field) && !written.getClass().isRecord()
                    ? difference.orRemedy("remove its final modifier, or add a constructor parameter with its name")
                    : difference;
        }
        Customizations custom = json.form().customizations();
        String handlers = custom.handlersOf(property, written);
        if (handlers.isEmpty()
                && difference.grade() == Grade.ALTERED
                && difference.remedy().isEmpty()) {
            handlers =
                    custom.handlersOf(property.accessor().getType()); // It may depend on an annotation of the property.
        }
        return difference.isOfContent() ? difference.causedBy(handlers) : difference;
    }

    private @Nullable Difference compareHiddenField(JsonForm<?> form, Field field, Object written, Object read) {
        if (compareField(field, written, read) == null || isLazyTool(field, written, read)) {
            return null;
        }
        var unused = form.treeOf(read); // A getter may fill the field on its first call.
        Difference difference = compareField(field, written, read);
        if (difference == null) {
            return null;
        }
        for (Property flag : form.layout(written.getClass()).properties()) {
            if (flag.accessor().getName().equals(field.getName())) {
                String remedy = "add @JsonProperty(\"" + flag.name() + "\") to the field, or rename the field";
                Difference unread =
                        new Difference("is written as '" + flag.name() + "', and not read", remedy, difference.grade());
                return Objects.equals(flag.valueIn(written), Fields.read(field, written)) ? unread : difference;
            }
        }
        String remedy = "give it a getter that Jackson writes, or declare it transient if it may be lost";
        return new Difference("is a field that is not stored", remedy, difference.grade());
    }

    /**
     * Returns whether the field holds a JDK object that the copy has not needed yet, such as a compiled pattern. For a
     * field with data, equal objects prove nothing, because {@code equals} may compare only an id.
     */
    private static boolean isLazyTool(Field field, Object written, Object read) {
        Class<?> type = field.getType();
        boolean mayHoldData = !ApplicationFields.isLeaf(type)
                || ApplicationFields.isScalar(type)
                || type == Object.class
                || type == Optional.class;
        return !mayHoldData && Fields.read(field, read) == null && written.equals(read);
    }

    // --- containers -------------------------------------------------------------------------------------------------

    private @Nullable Difference compareEntries(Map.Entry<?, ?> written, Map.Entry<?, ?> read) {
        Object key = written.getKey();
        if (key != null && !(key instanceof String) && read.getKey() instanceof String) {
            String reason = "has a key of " + key.getClass().getName() + " that is read back as a string";
            return new Difference("", reason, "declare the type of the map's keys", scope.ceiling(), true);
        }
        Difference ofKey = compare(key, read.getKey());
        if (ofKey != null && key != null && !ApplicationFields.isLeaf(key.getClass())) {
            ofKey = ofKey.orRemedy(JsonFailures.remedyForKey(key.getClass()));
        }
        return endsSearch(ofKey) ? ofKey : worse(ofKey, compare(written.getValue(), read.getValue()));
    }

    /** Compares two maps, or two collections or arrays. */
    private @Nullable Difference compareElements(Object container, Object copy) {
        Collection<?> written = elementsOf(container);
        Collection<?> read = elementsOf(copy);
        if (written.size() != read.size()) {
            String reason = "is read back with " + read.size() + " of " + written.size();
            return new Difference(reason + (copy instanceof Map ? " entries" : " elements"), "", scope.ceiling());
        }
        boolean isOrdered = (container instanceof SortedMap && copy instanceof SortedMap)
                || (container instanceof SortedSet && copy instanceof SortedSet)
                || !(container instanceof Set
                        || copy instanceof Set
                        || copy instanceof Map
                        || copy instanceof PriorityQueue);
        Difference worst = isOrdered ? null : compareInAnyOrder(written, read);
        Iterator<?> others = read.iterator();
        for (Iterator<?> each = written.iterator(); isOrdered && each.hasNext() && !endsSearch(worst); ) {
            worst = worse(worst, compare(each.next(), others.next()));
        }
        return worst == null ? null : worst.in("[]");
    }

    private static Collection<?> elementsOf(Object container) {
        return container instanceof Map<?, ?> map
                ? map.entrySet().stream().map(SimpleImmutableEntry::new).toList()
                : Containers.elements(container);
    }

    /** Pairs the elements by a hash of their content, and the rest by one of their JSON. Only what remains then needs a search. */
    @SuppressWarnings("JdkObsolete") // An element may be null.
    private @Nullable Difference compareInAnyOrder(Collection<?> written, Collection<?> read) {
        Difference worst = null;
        Difference closest = null;
        List<ToIntFunction<@Nullable Object>> hashes = List.of(
                ApplicationFields::contentHash,
                part -> conversions == null ? 0 : conversions.hashOfJson(part),
                part -> 0);
        for (ToIntFunction<@Nullable Object> hash : hashes) {
            Function<@Nullable Object, Integer> bucket =
                    part -> hash.applyAsInt(part instanceof Map.Entry<?, ?> entry ? entry.getKey() : part);
            Map<Integer, List<@Nullable Object>> candidates =
                    read.stream().collect(groupingBy(bucket, LinkedHashMap::new, toCollection(LinkedList::new)));
            List<@Nullable Object> unpaired = new ArrayList<>();
            for (Object element : written) {
                List<?> similar = candidates.getOrDefault(bucket.apply(element), List.of());
                boolean isAlone = similar.isEmpty();
                Difference least = removeMatch(element, similar, worst);
                if (isAlone || endsSearch(least)) {
                    closest = closest == null ? least : closest;
                    if (!isAlone && candidates.size() == 1) { // No other candidate is left.
                        return closest;
                    }
                    unpaired.add(element);
                } else if (least != null) {
                    worst = least;
                    var unused = removeMatch(element, similar, worst);
                }
            }
            written = unpaired;
            read = candidates.values().stream().flatMap(List::stream).toList();
        }
        return worst;
    }

    /** Removes the first candidate whose difference does not exceed the tolerated one. If there is none, it returns the least difference. */
    private @Nullable Difference removeMatch(
            @Nullable Object element, List<?> candidates, @Nullable Difference tolerated) {
        Difference least = null;
        for (Iterator<?> each = candidates.iterator(); each.hasNext(); ) {
            Difference difference = compare(element, each.next());
            if (!Difference.exceeds(difference, tolerated)) {
                each.remove();
                return null;
            }
            least = least == null || Difference.exceeds(least, difference) ? difference : least;
        }
        return least;
    }

    /** Returns what decides how a container behaves, apart from its content and its rule. */
    private static List<Object> kind(Object container) {
        Comparator<?> order = Containers.comparatorOf(container);
        return List.of(
                container instanceof Set,
                container.getClass().isArray(),
                order == null ? Comparable.class : order.getClass());
    }
}
