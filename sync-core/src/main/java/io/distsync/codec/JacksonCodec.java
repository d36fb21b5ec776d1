package io.distsync.codec;

import io.distsync.backend.PayloadFormat;
import io.distsync.internal.codec.JsonFormat;
import io.distsync.internal.log.LogEvent;
import java.lang.reflect.Type;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;

/**
 * A JSON codec based on a Jackson 3 mapper. It uses the mapper's modules, mix-ins and serializers. It writes without
 * the mapper's features, naming strategies, default inclusion, root wrapping and date format, because a change to an
 * application's web API must not change stored data. It can still read values that were written with these settings.
 *
 * <p>The codec never enables polymorphic typing, and it deactivates the mapper's default typing. If a module activates it
 * again, values are stored with class names, and the codec logs a warning.
 *
 * <p>An update keeps the stored properties that the node's type does not declare. List and set elements have no identity, so these
 * rules apply to an element that has such a property:
 *
 * <ul>
 * <li>An update throws {@link io.distsync.error.NotAppliedException} if it removes the element and adds one of the same class to the
 * same collection, because this may be one changed element. A list may slide: elements leave at one end, and arrive at the other.
 * <li>It throws in any collection if the added element has the key of the removed one. A key is the first property, an id or a text, if it differs in all elements.
 * <li>It also throws if it swaps the element with another object, because two changes in place look the same.
 * </ul>
 *
 * <p>An element loses its unknown properties if an update changes it and also moves it from the first to the last
 * place, because the list seems to slide. Any object loses them when it is replaced by an object of another subtype.
 *
 * <p>A missing constructor parameter comes from the object at the same place in the topic's initial value, if that
 * object has the same class and its getter does not throw. Jackson prefers a public constructor with parameters to
 * setters. The property {@code taken} of a getter {@code isTaken()} also reaches a constructor parameter or a builder
 * method named {@code isTaken}, as Lombok generates them. An enum that gains a {@code toString()} or a code still reads
 * its stored names.
 *
 * <p>The codec refuses a value that it cannot read back. These remedies add to those in the manual:
 *
 * <ul>
 * <li>For an {@code Object} property of a library's class, store a record of your own, or give the mapper a mix-in with
 * {@code @JsonTypeInfo} and {@code @JsonSubTypes}.
 * <li>A class can be the key of a map if it has a {@code @JsonValue} method and a {@code @JsonCreator} for that text.
 * <li>{@code @JsonBackReference} with {@code @JsonManagedReference} restores the reference from a child to its parent.
 * <li>Copy the elements of an evicting {@code LinkedHashMap} or of a wrapped queue in the constructor, as for a sorted
 * set. Copy them in the setter if no public constructor has parameters.
 * <li>A JDK object such as a {@code Pattern} with flags needs a serializer and a deserializer, or {@code @JsonIgnore}.
 * <li>Next to a {@code @JsonSerialize} of Jackson 2, an empty one of Jackson 3 keeps the stored form.
 * </ul>
 *
 * <p>An untyped whole number is read as the smallest of {@code Integer}, {@code Long} and {@code BigInteger}. Any other
 * untyped number is read as a {@code Double}, and is refused if it has too many digits for that. A {@code @Transient}
 * field with a getter is stored. The mapper's rules for finding properties apply, but its views do not.
 *
 * <p>Jackson 3.0 rejects these values, or stores them differently than later releases: a {@code @JsonUnwrapped}
 * property, a {@code Date} after the year 9999, a polymorphic value that is declared with an unbounded wildcard, and a
 * collection with {@code @JsonTypeInfo(use = NONE)}.
 */
public final class JacksonCodec implements Codec {

    private static final Logger log = LoggerFactory.getLogger(JacksonCodec.class);

    private final AtomicBoolean hasFormat = new AtomicBoolean();
    private final JsonMapper mapper;
    private final boolean readsOmittedAsNull;

    private JacksonCodec(JsonMapper mapper, boolean readsOmittedAsNull) {
        this.mapper = mapper;
        this.readsOmittedAsNull = readsOmittedAsNull;
    }

    /** Creates a codec with a default mapper. */
    public static JacksonCodec create() {
        return using(JsonMapper.builder().build());
    }

    /**
     * Creates a codec with a copy of the mapper. The copy tolerates unknown and missing properties.
     */
    public static JacksonCodec using(JsonMapper mapper) {
        return new JacksonCodec(mapper, false);
    }

    /**
     * Returns a codec for values that release 0.1.0 wrote with the mapper's default inclusion. It reads a missing object as
     * {@code null}, instead of taking it from the topic's initial value.
     */
    public JacksonCodec readingOmittedAsNull() {
        return new JacksonCodec(mapper, true);
    }

    @Override
    public <T> PayloadFormat<T> format(Type type) {
        JsonFormat<T> format = new JsonFormat<>(mapper.constructType(type), mapper, readsOmittedAsNull);
        if (!hasFormat.getAndSet(true) && format.storesClassNames()) {
            LogEvent.TYPE_CLASS_NAMES_STORED
                    .on(log)
                    .log(
                            "A module of the mapper switches default typing on, as those of Spring Security do. Collections and classes that are not final"
                                    + " are stored with their class names, and the mapper refuses those that it does not allow, such as List.of. Define a Codec bean whose"
                                    + " mapper lacks these modules. Stored values need the present mapper until they are rewritten; see 'Default typing' in the manual's page on state types");
        }
        return format;
    }
}
