package io.distsync.codec;

import io.distsync.backend.PayloadFormat;
import io.distsync.error.UndecodableStateException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The JSON format of one type. It verifies that new classes survive a round trip, and keeps unknown properties in
 * updates.
 */
final class JsonFormat<T> implements PayloadFormat<T> {

    private final JavaType type;

    /** The form used for writing: either {@link #plain} or {@link #alternative}. */
    private final JsonForm<T> written;

    private final JsonForm<T> plain;

    /** The form that release 0.1.0 wrote, if it differs. */
    private final @Nullable JsonForm<T> alternative;

    private final boolean omitsEmpty;
    private final StoredProperties properties;
    private final WrittenTypes types;

    /** Whether a value has survived a round trip. Later values of the same classes skip the check. */
    private volatile boolean isVerified;

    /**
     * Whether a value has failed the round trip. Its class no longer counts as new, so every later value is checked.
     */
    private volatile boolean isUnsuitable;

    private JsonFormat(
            JavaType type,
            JsonForm<T> plain,
            @Nullable JsonForm<T> alternative,
            boolean writesAlternative,
            boolean omitsEmpty,
            StoredProperties properties,
            WrittenTypes types) {
        this.type = type;
        this.written = writesAlternative && alternative != null ? alternative : plain;
        this.plain = plain;
        this.alternative = alternative;
        this.omitsEmpty = omitsEmpty;
        this.properties = properties;
        this.types = types;
    }

    /** Gives each format its own mappers, because a miss in their serializer cache reveals a new class. */
    static <T> JsonFormat<T> of(JavaType type, JsonMapper mapper, boolean writesMapperSettings) {
        StoredProperties properties = new StoredProperties();
        WrittenTypes types = new WrittenTypes();
        return new JsonFormat<>(
                type,
                new JsonForm<>(MapperSettings.without(mapper, properties, types), type),
                MapperSettings.haveEffect(mapper)
                        ? new JsonForm<>(MapperSettings.with(mapper, properties, types), type)
                        : null,
                writesMapperSettings,
                MapperSettings.omitsValues(mapper.serializationConfig()),
                properties,
                types);
    }

    @Override
    public boolean accepts(Object value) {
        return type.getRawClass().isInstance(value);
    }

    // --- writing ----------------------------------------------------------------------------------------------------

    @Override
    public byte[] encode(T value) {
        long before = types.count();
        byte[] bytes = write(value);
        boolean hasUnpairedSurrogate = hasUnpairedSurrogate(bytes);
        if (!isVerified || types.count() != before || hasUnpairedSurrogate) {
            try {
                requireReadable(value, bytes);
                isVerified = !isUnsuitable;
            } catch (IllegalArgumentException e) {
                isUnsuitable |= !hasUnpairedSurrogate;
                isVerified = !isUnsuitable && isVerified;
                throw e;
            }
        }
        return bytes;
    }

    private byte[] write(T value) {
        try {
            return written.write(value);
        } catch (JacksonException e) {
            String reason = e instanceof InvalidDefinitionException ? ": " + e.getOriginalMessage() : "";
            throw new IllegalArgumentException(
                    "cannot encode a value of " + type.toCanonical() + " as JSON" + reason, e);
        }
    }

    /**
     * Returns whether the JSON contains an unpaired surrogate. Jackson writes it as an escape, and reads that escape in
     * values but not in names.
     */
    private static boolean hasUnpairedSurrogate(byte[] json) {
        for (int i = 0; i < json.length - 3; i++) {
            if (json[i] == '\\' && json[i + 1] == 'u' && json[i + 2] == 'D' && json[i + 3] >= '8') {
                return true;
            }
        }
        return false;
    }

    /** Rejects a value that cannot be read back, because no node could ever update it. */
    private void requireReadable(T value, byte[] bytes) {
        T read;
        byte[] again;
        try {
            read = decode(bytes);
            again = write(read);
        } catch (UndecodableStateException | IllegalArgumentException e) {
            throw unreadable("it cannot be read back: " + e.getMessage());
        }
        if (!Arrays.equals(bytes, again) && !sorted(JsonForm.tree(bytes)).equals(sorted(JsonForm.tree(again)))) {
            throw unreadable("the decoded value produces different JSON");
        }
        String difference = types.difference(value, read);
        if (difference != null) {
            throw unreadable("another value is read back at " + difference);
        }
    }

    private IllegalArgumentException unreadable(String reason) {
        return new IllegalArgumentException(
                "a value of " + type.toCanonical() + " does not survive being stored as JSON; " + reason);
    }

    /** Returns the JSON with sorted arrays, because sets have no defined order. */
    private static JsonNode sorted(JsonNode node) {
        if (node instanceof ObjectNode object) {
            ObjectNode result = object.objectNode();
            object.properties().forEach(property -> result.set(property.getKey(), sorted(property.getValue())));
            return result;
        }
        if (node instanceof ArrayNode array) {
            ArrayNode result = array.arrayNode();
            array.valueStream()
                    .map(JsonFormat::sorted)
                    .sorted(Comparator.comparing(JsonNode::toString))
                    .forEach(result::add);
            return result;
        }
        return node;
    }

    @Override
    public boolean dependsOnStored() {
        return properties.hasSeenUnknown();
    }

    /** Keeps the stored properties that this version of the type does not declare. */
    @Override
    public byte[] encodeUpdate(T value, byte[] stored) {
        if (!properties.hasSeenUnknown()) {
            return encode(value);
        }
        Reading<T> reading = read(stored, () -> null);
        if (reading.value == null || reading.differences.unknownCount() == 0) {
            return encode(value);
        }
        encode(value); // Verifies the round trip.
        JsonForm<T> form = reading.form;
        return JsonForm.write(UnknownProperties.carryOver(
                JsonForm.tree(stored), JsonForm.tree(form.write(reading.value)), JsonForm.tree(form.write(value))));
    }

    // --- reading ----------------------------------------------------------------------------------------------------

    @Override
    public T decode(byte[] bytes) {
        return decode(bytes, () -> null);
    }

    @Override
    public T decode(byte[] bytes, Supplier<? extends @Nullable T> initial) {
        long before = properties.differences();
        T value = null;
        try {
            value = plain.read(bytes);
        } catch (RuntimeException e) {
            if (alternative == null) {
                throw undecodable(bytes.length, e);
            }
        }
        if (value == null || properties.differences() != before) {
            Reading<T> reading = read(bytes, initial);
            if (reading.failure != null) {
                throw undecodable(bytes.length, reading.failure);
            }
            value = reading.value;
            if (value != null && reading.matchesNothing(bytes)) {
                throw new UndecodableStateException("the stored JSON has none of the properties of "
                        + type.toCanonical() + "; it was written for another type, or with another naming strategy");
            }
        }
        if (value == null) {
            throw new UndecodableStateException("the stored JSON is null, which is no value of " + type.toCanonical());
        }
        return value;
    }

    /** Reads the value in the form that leaves fewer unknown properties. */
    private Reading<T> read(byte[] bytes, Supplier<? extends @Nullable T> initial) {
        Reading<T> first = read(plain, bytes, initial);
        if (alternative == null || (first.failure == null && first.differences.unknownCount() == 0)) {
            return first;
        }
        Reading<T> second = read(alternative, bytes, initial);
        return second.fitsBetterThan(first) ? second : first;
    }

    private Reading<T> read(JsonForm<T> form, byte[] bytes, Supplier<? extends @Nullable T> initial) {
        StoredProperties.Differences differences = new StoredProperties.Differences(
                () -> {
                    T value = initial.get();
                    return value == null ? null : JsonForm.tree(form.write(value));
                },
                omitsEmpty);
        try {
            return new Reading<>(form, form.read(bytes, differences), null, differences);
        } catch (RuntimeException e) {
            return new Reading<>(form, null, e, differences);
        }
    }

    private record Reading<T>(
            JsonForm<T> form,
            @Nullable T value,
            @Nullable RuntimeException failure,
            StoredProperties.Differences differences) {

        boolean fitsBetterThan(Reading<T> other) {
            return failure == null
                    && (other.failure != null || differences.unknownCount() < other.differences.unknownCount());
        }

        /** Returns whether every stored property is unknown, so that the value would consist of defaults only. */
        boolean matchesNothing(byte[] bytes) {
            Set<String> unknown = value == null ? Set.of() : differences.unknownTo(value);
            return !unknown.isEmpty()
                    && JsonForm.tree(bytes) instanceof ObjectNode object
                    && unknown.equals(new HashSet<>(object.propertyNames()));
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
        if (failure instanceof JacksonException problem && problem.getLocation() != null) {
            message.append(" at line ")
                    .append(problem.getLocation().getLineNr())
                    .append(", column ")
                    .append(problem.getLocation().getColumnNr());
        }
        return new UndecodableStateException(message.toString());
    }
}
