package io.distsync.event;

import io.distsync.error.UndecodableStateException;
import io.distsync.event.internal.format.StoredEvent;
import io.distsync.internal.codec.ExactFormat;
import io.distsync.internal.message.Text;
import io.distsync.internal.service.RawTopic;
import java.lang.reflect.Modifier;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/**
 * The stable names of an event store's types. Only these classes are ever decoded. Immutable; each method returns a copy.
 *
 * @param <E> the common supertype of the events, usually a sealed interface
 */
public final class EventTypes<E> {

    private final Class<E> base;
    private final Map<Class<?>, String> names;
    private final Map<String, Decoder<?, E>> decoders;

    private record Decoder<T, E>(Class<T> stored, Function<? super T, ? extends E> upcaster) {

        E decode(RawTopic topic, byte[] data) {
            ExactFormat.Inspection<T> decoded = topic.<T>exactFormat(stored).inspect(data);
            // Either difference alone is a compatible change. Both together are how a renamed property looks.
            if (!decoded.unknown().isEmpty() && !decoded.missing().isEmpty()) {
                throw new UndecodableStateException("it has the unknown properties " + decoded.unknown() + " and lacks "
                        + decoded.missing() + "; declare a renamed property with @JsonAlias, or a retired one with"
                        + " @JsonIgnoreProperties on " + stored.getName() + ", or register an upcaster");
            }
            return Objects.requireNonNull(upcaster.apply(decoded.value()), "upcaster returned null");
        }
    }

    private EventTypes(Class<E> base, Map<Class<?>, String> names, Map<String, Decoder<?, E>> decoders) {
        this.base = base;
        this.names = names;
        this.decoders = decoders;
    }

    /** Returns an empty set of types. If the supertype is sealed, an event store requires a name for each subtype. */
    public static <E> EventTypes<E> of(Class<E> base) {
        return new EventTypes<>(Objects.requireNonNull(base, "base"), Map.of(), Map.of());
    }

    /**
     * Names a class for writing and reading.
     *
     * @throws IllegalArgumentException if the name or the class is already registered
     */
    public EventTypes<E> with(String name, Class<? extends E> type) {
        Map<Class<?>, String> extended = new HashMap<>(names);
        if (extended.put(type, name) != null) {
            throw new IllegalArgumentException(type.getName() + " is already named '" + names.get(type) + "'");
        }
        return new EventTypes<>(base, extended, decoders).withUpcaster(name, type, event -> event);
    }

    /**
     * Converts the events of an earlier format when they are read. The stored events do not change.
     *
     * @param name the type name of the earlier format
     * @param stored the class that decodes the earlier format
     * @throws IllegalArgumentException if the name is already registered
     */
    public <T> EventTypes<E> withUpcaster(String name, Class<T> stored, Function<? super T, ? extends E> upcaster) {
        Decoder<T, E> decoder =
                new Decoder<>(Objects.requireNonNull(stored, "stored"), Objects.requireNonNull(upcaster, "upcaster"));
        Map<String, Decoder<?, E>> extended = new HashMap<>(decoders);
        if (extended.put(ArgumentChecks.name("type name", name), decoder) != null) {
            throw new IllegalArgumentException("type name '" + Text.quote(name) + "' is already registered");
        }
        return new EventTypes<>(base, names, extended);
    }

    /** Returns whether an event with the type name can be an instance of the class. The result of an upcaster is unknown. */
    boolean mayDecodeTo(String name, Class<?> type) {
        Decoder<?, E> decoder = decoders.get(name);
        return decoder != null
                && (!name.equals(names.get(decoder.stored())) || type.isAssignableFrom(decoder.stored()));
    }

    boolean knows(String name) {
        return decoders.containsKey(name);
    }

    void requireSubtypeOf(Class<?> type) {
        if (names.keySet().stream().noneMatch(type::isAssignableFrom)) {
            throw unnamed(type);
        }
    }

    void requireComplete() {
        requireNamedSubtypes(base);
    }

    private void requireNamedSubtypes(Class<?> type) {
        if (!type.isSealed() || type.isEnum()) {
            return;
        }
        for (Class<?> subtype : type.getPermittedSubclasses()) {
            if (!Modifier.isAbstract(subtype.getModifiers())
                    && decoders.values().stream().noneMatch(decoder -> decoder.stored() == subtype)) {
                throw unnamed(subtype);
            }
            requireNamedSubtypes(subtype);
        }
    }

    @SuppressWarnings("unchecked") // the class is the event's own class
    StoredEvent.Content encode(RawTopic topic, E event, Map<String, String> metadata) {
        Class<E> type =
                (Class<E>) (event instanceof Enum<?> constant ? constant.getDeclaringClass() : event.getClass());
        String name = names.get(type);
        if (name == null) {
            throw unnamed(type);
        }
        return new StoredEvent.Content(
                name, topic.time().epochMillis(), metadata, topic.format(type).encode(event));
    }

    RecordedEvent<E> decode(RawTopic topic, StoredEvent event) {
        StoredEvent.Body body = event.body();
        Decoder<?, E> decoder = decoders.get(body.type());
        if (decoder == null) {
            throw new UndecodableStateException(
                    event + " has the unknown type '" + Text.quote(body.type())
                            + "'; register the type or an upcaster. A consumer with an EventFilter can pass over it with andIgnoring(name), or with andIgnoringUnknown() if this service knows only some types");
        }
        try {
            return new RecordedEvent<>(
                    event.stream(),
                    event.number(),
                    event.position(),
                    body.id(),
                    body.type(),
                    Instant.ofEpochMilli(body.epochMillis()),
                    decoder.decode(topic, body.data()),
                    body.metadata());
        } catch (RuntimeException e) {
            // Other messages may quote the data of the event.
            String reason = e instanceof UndecodableStateException ? ": " + e.getMessage() : "";
            throw new UndecodableStateException(
                    event + " cannot be read as type '" + Text.quote(body.type()) + "'" + reason, e);
        }
    }

    private static IllegalArgumentException unnamed(Class<?> type) {
        return new IllegalArgumentException(type.getName() + " has no type name; register it with EventTypes.with");
    }
}
