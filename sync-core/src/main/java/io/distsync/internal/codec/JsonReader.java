package io.distsync.internal.codec;

import io.distsync.error.UndecodableStateException;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.log.LogLimiter;
import java.lang.reflect.Modifier;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.exc.InvalidFormatException;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.node.ObjectNode;

/** Reads the JSON of one type, in whichever form a release has written it. */
final class JsonReader<T> {

    private static final Logger log = LoggerFactory.getLogger(JsonReader.class);

    /**
     * A decoded value.
     *
     * @param form the form that fits the JSON best
     * @param hasUnknown whether the JSON has properties that the type does not declare
     * @param hasMissing whether the JSON lacks a property that an initial value could supply
     */
    record Reading<T>(JsonForm<T> form, T value, boolean hasUnknown, boolean hasMissing) {}

    private final JavaType type;
    private final JsonForm<T> plain;
    private final List<Lazy<JsonForm<T>>> earlier;
    private final Omissions omissions;
    private final boolean readsEnumNames;
    private final LogLimiter logLimiter = new LogLimiter();

    JsonReader(JavaType type, JsonForm<T> plain, List<Lazy<JsonForm<T>>> earlier, Omissions omissions) {
        this(type, plain, earlier, omissions, true);
    }

    private JsonReader(
            JavaType type,
            JsonForm<T> plain,
            List<Lazy<JsonForm<T>>> earlier,
            Omissions omissions,
            boolean readsEnumNames) {
        this.readsEnumNames = readsEnumNames;
        this.type = type;
        this.plain = plain;
        this.earlier = earlier;
        this.omissions = omissions;
    }

    /** Returns a reader that does not fall back on the name of a constant. */
    JsonReader<T> withoutEnumNames() {
        return new JsonReader<>(type, plain, earlier, omissions, false);
    }

    /** Returns a missing property whose value the initial value changes, or {@code null}. */
    @Nullable
    String replacedProperty(byte[] bytes, Supplier<? extends @Nullable T> initial) {
        return bestAttempt(bytes, initial, false).differences().replaced();
    }

    /**
     * Reads the value in the form that leaves the fewest unknown properties.
     *
     * @param initial supplies the value that missing properties come from, or {@code null}
     * @throws UndecodableStateException if no form fits
     */
    Reading<T> read(byte[] bytes, Supplier<? extends @Nullable T> initial) {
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
                return new Reading<>(plain, value, false, false);
            }
        } catch (RuntimeException e) {
            // An initial value or another form may help.
        }
        // A form of an earlier release may have written the names, so they are the last resort.
        Attempt<T> best = withoutEnumNames().bestAttempt(bytes, initial);
        if (best.failure() != null && readsEnumNames) {
            best = bestAttempt(bytes, initial);
        }
        return accept(best, bytes);
    }

    private Attempt<T> bestAttempt(byte[] bytes, Supplier<? extends @Nullable T> initial) {
        Attempt<T> best = bestAttempt(bytes, initial, false);
        if (best.failure() != null && omissions.includeNull()) {
            Attempt<T> withoutNull = bestAttempt(bytes, initial, true); // a constructor may reject null
            return withoutNull.failure() == null ? withoutNull : best;
        }
        return best;
    }

    private Attempt<T> bestAttempt(byte[] bytes, Supplier<? extends @Nullable T> initial, boolean replacesNull) {
        Attempt<T> best = attempt(plain, bytes, initial, replacesNull);
        for (Lazy<JsonForm<T>> form : earlier) {
            if (best.misfit() > 0) {
                Attempt<T> next = attempt(form.get(), bytes, initial, replacesNull);
                best = next.misfit() < best.misfit() ? next : best;
            }
        }
        return best;
    }

    private Attempt<T> attempt(
            JsonForm<T> form, byte[] bytes, Supplier<? extends @Nullable T> initial, boolean replacesNull) {
        StoredProperties.Differences differences = differences(form, initial, replacesNull);
        try {
            return new Attempt<>(form, form.read(bytes, differences), null, differences);
        } catch (RuntimeException e) {
            return new Attempt<>(form, null, e, differences);
        }
    }

    private StoredProperties.Differences differences(
            JsonForm<T> form, Supplier<? extends @Nullable T> initial, boolean replacesNull) {
        return new StoredProperties.Differences(
                () -> Optional.<T>ofNullable(initial.get()).map(form::outline),
                omissions,
                replacesNull,
                readsEnumNames);
    }

    private Reading<T> accept(Attempt<T> attempt, byte[] bytes) {
        if (attempt.failure() != null) {
            throw undecodable(bytes.length, attempt.failure());
        }
        T value = attempt.value();
        if (value == null) {
            throw new UndecodableStateException("the stored JSON is null, which is no value of " + type.toCanonical());
        }
        Set<String> unknown = attempt.differences().unknownTo(value);
        if (!unknown.isEmpty()
                && Json.tree(bytes) instanceof ObjectNode object
                && unknown.equals(new HashSet<>(object.propertyNames()))) {
            throw new UndecodableStateException("the stored JSON has none of the properties of " + type.toCanonical()
                    + "; it was written for another type, or with another naming strategy");
        }
        Class<?> renamed = attempt.differences().readByName();
        if (renamed != null && logLimiter.isFirst(LogEvent.TYPE_ENUM_TEXT_CHANGED)) {
            LogEvent.TYPE_ENUM_TEXT_CHANGED
                    .on(log)
                    .log(
                            "A stored value has the name of a constant of {}, but this node writes another text, which nodes with the former enum cannot"
                                    + " read. To keep the names, put @JsonProperty with its name on each constant, and remove any @JsonValue",
                            renamed.getName());
        }
        String ambiguous = attempt.differences().ambiguous();
        if (ambiguous != null && logLimiter.isFirst(LogEvent.PROPERTY_AMBIGUOUS)) {
            LogEvent.PROPERTY_AMBIGUOUS
                    .on(log)
                    .log(
                            "A stored value of {} lacks the property '{}'. Either the property is new, or an earlier "
                                    + "release omitted it because of the mapper's default inclusion. Check the value",
                            type.toCanonical(),
                            ambiguous);
        }
        return new Reading<>(
                attempt.form(),
                value,
                attempt.misfit() > 0,
                attempt.differences().hasMissing());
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
            throw undecodable(bytes.length, e);
        }
    }

    private record Attempt<T>(
            JsonForm<T> form,
            @Nullable T value,
            @Nullable RuntimeException failure,
            StoredProperties.Differences differences) {

        int misfit() {
            return failure == null ? differences.unknownCount() : Integer.MAX_VALUE;
        }
    }

    /**
     * Reports the kind and location of the failure. The original message and cause are omitted, because they may quote
     * confidential content.
     */
    private UndecodableStateException undecodable(int size, RuntimeException failure) {
        StringBuilder message = new StringBuilder("the stored ")
                .append(size)
                .append(" bytes are no JSON of ")
                .append(type.toCanonical())
                .append(": ")
                .append(failure.getClass().getSimpleName());
        if (failure.getCause() != null) {
            message.append(" by ").append(failure.getCause().getClass().getSimpleName());
        }
        if (failure instanceof JacksonException problem) {
            message.append(propertyOf(problem));
            if (problem.getLocation() != null) {
                message.append(" at line ")
                        .append(problem.getLocation().getLineNr())
                        .append(", column ")
                        .append(problem.getLocation().getColumnNr());
            }
        }
        if (failure instanceof InvalidDefinitionException definition && definition.getType() != null) {
            message.append(remedy(definition.getType().getRawClass()));
        } else if (failure instanceof MismatchedInputException mismatch
                && mismatch.getTargetType() != null
                && mismatch.getOriginalMessage().contains("no delegate- or property-based Creator")) {
            message.append(remedy(mismatch.getTargetType()));
        } else if (failure instanceof InvalidFormatException invalid
                && invalid.getTargetType() != null
                && invalid.getTargetType().isEnum()) {
            message.append("; this node's ")
                    .append(invalid.getTargetType().getName())
                    .append(" lacks the stored constant, so deploy a new constant to all nodes before you use it");
        }
        return new UndecodableStateException(message.toString());
    }

    private static String remedy(Class<?> type) {
        return "; Jackson cannot create a " + type.getName()
                + (Modifier.isAbstract(type.getModifiers())
                        ? ": name its subtypes with @JsonTypeInfo and @JsonSubTypes"
                        : ": make it a record, or add a no-argument constructor or a @JsonCreator. With Lombok, use @Jacksonized and @Builder"
                                + " of Lombok 1.18.44 or later, and add 'lombok.jacksonized.jacksonVersion += 3' to lombok.config. "
                                + "With Kotlin, add tools.jackson.module:jackson-module-kotlin to the mapper");
    }

    /** Names the property that failed. Only names that a class declares appear, because other names are content. */
    String propertyOf(JacksonException failure) {
        StringBuilder path = new StringBuilder();
        for (JacksonException.Reference step : failure.getPath()) {
            String name = step.getPropertyName();
            if (name != null && step.from() != null && plain.declares(step.from(), name)) {
                path.append(path.isEmpty() ? "" : ".").append(name);
            } else {
                path.append("[]");
            }
        }
        return path.isEmpty() ? "" : " in property '" + path + "'";
    }
}
