package io.distsync.internal.codec;

import io.distsync.internal.value.ApplicationFields;
import io.distsync.internal.value.Classes;
import io.distsync.internal.value.Fields;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Compares a value with its copy from JSON, and accepts the conversions that the application chose: ignored fields,
 * untyped properties, formats and serializers. A format or serializer may drop detail, but the copy must produce the
 * same JSON as the value. Otherwise the reader and the writer disagree.
 */
class JsonComparison extends ValueComparison {

    /** Treats 1.10 and 1.1 as the same number. */
    private static final Comparator<JsonNode> SCALARS = (one, other) -> one.isNumber() && other.isNumber()
            ? one.decimalValue().compareTo(other.decimalValue())
            : Boolean.compare(true, one.equals(other));

    final JsonForm<?> form;

    /** Whether an accepted conversion may have changed more than the class of an untyped number. */
    boolean mayHaveAcceptedChange;

    JsonComparison(JsonForm<?> form) {
        this.form = form;
    }

    @Override
    boolean acceptsOtherCollection() {
        return true;
    }

    @Override
    boolean acceptsConversion(@Nullable Object written, @Nullable Object read) {
        mayHaveAcceptedChange |=
                !(written instanceof Number && read instanceof Number) || written.getClass() == read.getClass();
        if (written == null || read == null) {
            return haveSameJson(written, read); // null and an empty Optional
        }
        if (written instanceof BigDecimal exact && read instanceof Double rounded) {
            // Some JDKs print a double with more digits than it needs.
            return Double.isFinite(rounded)
                    && (BigDecimal.valueOf(rounded).compareTo(exact) == 0
                            || new BigDecimal(rounded)
                                            .round(new MathContext(exact.precision()))
                                            .compareTo(exact)
                                    == 0);
        }
        if (written.getClass() != read.getClass() && isUntyped(read)) {
            if (read instanceof Map) {
                return written instanceof JsonNode;
            }
            return ApplicationFields.isLeaf(written.getClass())
                    || !form.layout(written.getClass()).hidesFields();
        }
        if (ApplicationFields.isLeaf(written.getClass())) {
            return ApplicationFields.isScalar(written.getClass())
                    && !(written instanceof Enum)
                    && haveSameJson(written, read);
        }
        boolean isSameThing = written.getClass().isAnonymousClass()
                || written.equals(read)
                || !form.layout(written.getClass()).isBean();
        return isSameThing && haveSameJson(written, read);
    }

    /** Returns whether Jackson creates this class for a property of type {@code Object}. */
    private static boolean isUntyped(Object read) {
        return read instanceof String
                || read instanceof Boolean
                || (read instanceof Number && Classes.isJdk(read.getClass()))
                || read.getClass() == LinkedHashMap.class
                || read.getClass() == ArrayList.class
                || read.getClass() == Object[].class;
    }

    @Override
    @Nullable
    Difference compareObjects(Object written, Object read) {
        if (form.layout(written.getClass()).isBean()) {
            return compareFields(written, read);
        }
        boolean isEqual = written.equals(read);
        mayHaveAcceptedChange |= !isEqual;
        boolean matches = isEqual || haveSameJson(written, read) || compareFields(written, read) == null;
        return matches ? null : changed(written, read);
    }

    @Override
    @Nullable
    Difference compareField(Field field, Object written, Object read) {
        ClassLayout layout = form.layout(written.getClass());
        ClassLayout.Property property = layout.propertyOf(field);
        if (property == null) {
            return layout.ignores(field) ? null : compareHiddenField(field, written, read);
        }
        Object value = Fields.read(field, written);
        if (value == null && property.replacesNull()) {
            return null;
        }
        // The getter of a class may fill its field on the first call, or supply a default for null.
        Object shown = property.valueIn(read);
        Difference difference = value == null && !written.getClass().isRecord()
                ? compare(property.valueIn(written), shown)
                : compare(value, Fields.read(field, read));
        if (difference != null && property.isConverted()) {
            return acceptsConversionOf(property, written, read) ? null : difference;
        }
        return difference == null ? null : explainFinal(field, difference);
    }

    /** Returns whether a converted property, which differs in two beans, has the same JSON in both. */
    boolean acceptsConversionOf(ClassLayout.Property property, Object written, Object read) {
        mayHaveAcceptedChange = true;
        JsonNode before = form.treeOf(written);
        JsonNode after = form.treeOf(read);
        return (before instanceof ObjectNode && before.has(property.name()))
                ? areSame(before.get(property.name()), after == null ? null : after.get(property.name()))
                : areSame(before, after);
    }

    /** Jackson 3 does not assign a final field, and does not fill a collection through its getter. */
    private static Difference explainFinal(Field field, Difference difference) {
        boolean mayBeUnassigned = Fields.isFinal(field)
                && !field.getDeclaringClass().isRecord()
                && difference.path().isEmpty();
        return mayBeUnassigned
                ? new Difference(
                        "",
                        difference.reason()
                                + "; unless a constructor parameter supplies the field, remove its final modifier",
                        difference.changesClass())
                : difference;
    }

    private @Nullable Difference compareHiddenField(Field field, Object written, Object read) {
        if (super.compareField(field, written, read) == null || isLazyTool(field, written, read)) {
            return null;
        }
        var unused = form.treeOf(read); // A getter may fill the field on its first call.
        Difference difference = super.compareField(field, written, read);
        return difference == null
                ? null
                : new Difference(
                        "",
                        "is a field that is not stored; give it a getter that Jackson writes, or declare it transient if it may be lost");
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

    private boolean haveSameJson(@Nullable Object written, @Nullable Object read) {
        return areSame(form.treeOf(written), form.treeOf(read));
    }

    private static boolean areSame(@Nullable JsonNode one, @Nullable JsonNode other) {
        return one != null
                && other != null
                && (one.equals(SCALARS, other) || sorted(one).equals(SCALARS, sorted(other)));
    }

    /** Returns the JSON with sorted arrays, because sets have no defined order. */
    private static JsonNode sorted(JsonNode node) {
        if (node instanceof ObjectNode object) {
            ObjectNode result = object.objectNode();
            object.properties().stream()
                    .sorted(Map.Entry.comparingByKey())
                    .forEach(property -> result.set(property.getKey(), sorted(property.getValue())));
            return result;
        }
        if (node instanceof ArrayNode array) {
            ArrayNode result = array.arrayNode();
            array.valueStream()
                    .map(JsonComparison::sorted)
                    .sorted(Comparator.comparing(JsonNode::toString))
                    .forEach(result::add);
            return result;
        }
        return node;
    }
}
