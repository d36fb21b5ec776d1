package io.distsync.internal.codec;

import io.distsync.internal.value.ApplicationFields;
import io.distsync.internal.value.Classes;
import java.math.BigDecimal;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A part of a value that differs from its decoded copy. The texts contain names and types, but no values.
 *
 * @param remedy the cause and the remedy, or an empty string if they are unknown
 * @param changesClass whether the part is read as an instance of another class
 */
record Difference(String path, String reason, String remedy, Grade grade, boolean changesClass) {

    static final String JDK_REMEDY =
            "store its data as a record or a text, give it a serializer and a deserializer, or add @JsonIgnore if it may be lost";

    /** The grades in ascending order. */
    enum Grade {
        /** A serializer or deserializer of the application drops some detail. */
        ROUNDED,
        /** The part lacks some detail. A conversion of an enclosing property may explain that. */
        UNEXPLAINED,
        /** The part is another value, such as a masked text. */
        ALTERED
    }

    Difference(String reason, String remedy, Grade grade) {
        this("", reason, remedy, grade, false);
    }

    /** Describes two parts by their classes. */
    static Difference between(@Nullable Object written, @Nullable Object read, Grade grade) {
        String reason = "(" + typeOf(written) + ") is read back as ";
        if (written == null || read == null) {
            return new Difference(reason + typeOf(read), "", grade);
        } else if (written.getClass() != read.getClass()) {
            return new Difference(
                    "", reason + typeOf(read), remedyForClass(written, read), grade, !(written instanceof Enum));
        }
        boolean isOpaque = ApplicationFields.isLeaf(read.getClass()) && !ApplicationFields.isScalar(read.getClass());
        return new Difference(reason + "another value", isOpaque ? JDK_REMEDY : "", grade);
    }

    private static String remedyForClass(Object written, Object read) {
        if (JsonFailures.isProxy(written)) {
            return JsonFailures.HIBERNATE_REMEDY;
        } else if (!Classes.isJdk(read.getClass()) && read.getClass().isInstance(written)) {
            return "name the subclasses with @JsonTypeInfo and @JsonSubTypes";
        } else if (written instanceof BigDecimal && read instanceof Double) {
            return "declare it as a BigDecimal instead of Object or Number, or round it to 15 digits";
        }
        return read instanceof Map
                ? "declare its class instead of Object. If you cannot change the owner of the property, store a record of your own, or give"
                        + " the mapper a mix-in with @JsonTypeInfo and @JsonSubTypes for that property. The codec does not use the mapper's default typing"
                : "";
    }

    private static String typeOf(@Nullable Object value) {
        return value == null ? "null" : value.getClass().getTypeName();
    }

    /** Returns whether the first difference has a higher grade than the second. */
    static boolean exceeds(@Nullable Difference one, @Nullable Difference other) {
        return one != null && (other == null || one.grade.compareTo(other.grade) > 0);
    }

    /** Returns whether the compared value or its elements differ, but neither their class nor a property of theirs. */
    boolean isOfContent() {
        return !changesClass && path.replace("[]", "").isEmpty();
    }

    Difference in(String parent) {
        String joined = parent + (path.isEmpty() || path.startsWith("[") ? "" : ".") + path;
        return new Difference(joined, reason, remedy, grade, changesClass);
    }

    /** Sets the remedy, unless a more exact one is known. */
    Difference orRemedy(String fallback) {
        return remedy.isEmpty() ? new Difference(path, reason, fallback, grade, changesClass) : this;
    }

    /** Attributes the difference to these serializers or deserializers, if there are any. They may round a value. */
    Difference causedBy(String handlers) {
        String cause = handlers
                + " converts it. Define a Codec bean whose mapper lacks that module, or move the annotation to a type of your web API";
        return handlers.isEmpty()
                ? this
                : new Difference(path, reason, cause, grade == Grade.ALTERED ? grade : Grade.ROUNDED, changesClass);
    }

    @Override
    public String toString() {
        return (path.isEmpty() ? "the value " : "property '" + path + "' ")
                + reason
                + (remedy.isEmpty() ? "" : "; " + remedy);
    }
}
