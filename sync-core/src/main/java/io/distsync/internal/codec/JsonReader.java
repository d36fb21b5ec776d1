package io.distsync.internal.codec;

import io.distsync.error.UndecodableStateException;
import io.distsync.internal.codec.StoredProperties.Differences;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.log.LogLimiter;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.node.ObjectNode;

/** Reads the JSON of one type, in whichever form a release has written it. */
final class JsonReader<T> {

    private static final Logger log = LoggerFactory.getLogger(JsonReader.class);

    /**
     * A decoded value.
     *
     * @param form the form that fits the JSON best
     * @param differences the differences between the JSON and the type
     */
    record Reading<T>(JsonForm<T> form, T value, Differences differences) {

        /** Returns whether the JSON has properties that the type does not declare. */
        boolean hasUnknown() {
            return differences.unknownCount > 0;
        }
    }

    private final JavaType type;
    private final JsonForm<T> plain;
    private final List<Lazy<JsonForm<T>>> earlier;
    private final Omissions omissions;
    private final LogLimiter logLimiter = new LogLimiter();

    JsonReader(JavaType type, JsonForm<T> plain, List<Lazy<JsonForm<T>>> earlier, Omissions omissions) {
        this.type = type;
        this.plain = plain;
        this.earlier = earlier;
        this.omissions = omissions;
    }

    /**
     * Reads the value in the form that leaves the fewest unknown properties.
     *
     * @param initial supplies the value that missing properties come from, or {@code null}
     * @throws UndecodableStateException if no form fits
     */
    Reading<T> read(byte[] bytes, Supplier<? extends @Nullable T> initial) {
        Reading<T> reading = readWithoutWarnings(bytes, initial);
        Class<?> renamed = reading.differences().readByName;
        if (renamed != null && logLimiter.isFirst(LogEvent.TYPE_ENUM_TEXT_CHANGED)) {
            LogEvent.TYPE_ENUM_TEXT_CHANGED
                    .on(log)
                    .log(
                            "A stored value has the name of a constant of {}, but this node writes another text, which nodes with the former enum cannot"
                                    + " read. To keep the names, put @JsonProperty with its name on each constant, and remove any @JsonValue",
                            renamed.getName());
        }
        String ambiguous = reading.differences().ambiguous;
        if (ambiguous != null && logLimiter.isFirst(LogEvent.PROPERTY_AMBIGUOUS)) {
            LogEvent.PROPERTY_AMBIGUOUS
                    .on(log)
                    .log(
                            "A stored value of {} lacks the property '{}'. Either the property is new, or an earlier "
                                    + "release omitted it because of the mapper's default inclusion. Check the value",
                            type.toCanonical(),
                            ambiguous);
        }
        return reading;
    }

    Reading<T> readWithoutWarnings(byte[] bytes, Supplier<? extends @Nullable T> initial) {
        try {
            return readBestForm(bytes, initial);
        } catch (StackOverflowError e) { // The nesting that the parser allows can exceed the stack of this thread.
            throw new UndecodableStateException("the stored " + bytes.length + " bytes are nested too deeply for "
                    + type.toCanonical() + " on the stack of this thread");
        }
    }

    private Reading<T> readBestForm(byte[] bytes, Supplier<? extends @Nullable T> initial) {
        long before = plain.differences();
        try {
            T value = plain.read(bytes);
            if (value != null && plain.differences() == before) {
                return new Reading<>(plain, value, Differences.NONE);
            }
        } catch (RuntimeException e) {
            // An initial value or another form may help.
        }
        Attempt<T> best = bestAttempt(bytes, initial, false);
        if (best.failure() != null && omissions.includeNull()) {
            Attempt<T> withoutNull = bestAttempt(bytes, initial, true); // a constructor may reject null
            best = withoutNull.failure() == null ? withoutNull : best;
        }
        return accept(best, bytes);
    }

    private Attempt<T> bestAttempt(byte[] bytes, Supplier<? extends @Nullable T> initial, boolean replacesNull) {
        Attempt<T> best = attempt(plain, bytes, initial, replacesNull);
        for (Lazy<JsonForm<T>> form : earlier) {
            if (best.rank() > 0) {
                Attempt<T> next = attempt(form.get(), bytes, initial, replacesNull);
                best = next.rank() < best.rank() ? next : best;
            }
        }
        return best;
    }

    private Attempt<T> attempt(
            JsonForm<T> form, byte[] bytes, Supplier<? extends @Nullable T> initial, boolean replacesNull) {
        Differences differences = differences(form, initial, replacesNull);
        try {
            return new Attempt<>(form, form.read(bytes, differences), null, differences);
        } catch (RuntimeException e) {
            return new Attempt<>(form, null, e, differences);
        }
    }

    private Differences differences(JsonForm<T> form, Supplier<? extends @Nullable T> initial, boolean replacesNull) {
        return new Differences(
                () -> Optional.<T>ofNullable(initial.get()).flatMap(form::outlineOfInitial), replacesNull);
    }

    private Reading<T> accept(Attempt<T> attempt, byte[] bytes) {
        if (attempt.failure() != null) {
            throw new JsonFailures(type, plain).undecodable(bytes.length, attempt.failure());
        }
        T value = attempt.value();
        if (value == null) {
            throw new UndecodableStateException("the stored JSON is null, which is no value of " + type.toCanonical());
        }
        Set<String> unknown = attempt.differences().unknown.getOrDefault(value, Set.of());
        if (!unknown.isEmpty()
                && Json.tree(bytes) instanceof ObjectNode object
                && unknown.equals(new HashSet<>(object.propertyNames()))) {
            throw new UndecodableStateException("the stored JSON has none of the properties of " + type.toCanonical()
                    + "; it was written for another type, or with another naming strategy");
        }
        return new Reading<>(attempt.form(), value, attempt.differences());
    }

    /** Returns whether both forms leave equally many properties of the JSON unknown. */
    boolean fitEqually(JsonForm<T> one, JsonForm<T> other, byte[] bytes, Supplier<? extends @Nullable T> initial) {
        return one == other
                || attempt(one, bytes, initial, false).misfit()
                        == attempt(other, bytes, initial, false).misfit();
    }

    /** Reads the value again in a form that fits, and collects its unknown properties. */
    T collect(JsonForm<T> form, byte[] bytes, Supplier<? extends @Nullable T> initial, UnknownProperties unknown) {
        boolean replacesNull =
                omissions.includeNull() && attempt(form, bytes, initial, false).failure() != null;
        try {
            return Objects.requireNonNull(form.read(bytes, differences(form, initial, replacesNull), unknown));
        } catch (RuntimeException e) {
            throw new JsonFailures(type, plain).undecodable(bytes.length, e);
        }
    }

    private record Attempt<T>(
            JsonForm<T> form, @Nullable T value, @Nullable RuntimeException failure, Differences differences) {

        int misfit() {
            return failure == null ? differences.unknownCount : Integer.MAX_VALUE;
        }

        /** A form of an earlier release may have written the names of constants, so the fallback on them is the last resort. */
        long rank() {
            return (long) misfit() + (failure == null && differences.readByName == null ? 0 : Integer.MAX_VALUE);
        }
    }
}
