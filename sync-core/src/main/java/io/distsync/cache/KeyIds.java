package io.distsync.cache;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.File;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.InetAddress;
import java.net.URI;
import java.net.URL;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.Currency;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a key as the id that all nodes use for it. Different keys have different ids. A string stands for itself, and
 * any other key has the form {@code type(content)}. The encoding is part of the stored format.
 */
final class KeyIds {

    private static final int MAX_LENGTH = 200;
    private static final int MAX_DEPTH = 16;
    private static final BitSet RESERVED = "(),%".chars().collect(BitSet::new, BitSet::set, BitSet::or);
    /** Marks an object whose equals compares identities. No escaped text contains it. */
    private static final String IDENTITY = "%!";

    /** JDK types whose text identifies their value, in addition to the types of {@code java.time}. */
    private static final List<Class<?>> TEXTUAL = List.of(
            Number.class,
            Boolean.class,
            Character.class,
            UUID.class,
            Locale.class,
            Currency.class,
            URI.class,
            URL.class,
            Path.class,
            File.class,
            Charset.class,
            BitSet.class,
            CharSequence.class,
            Class.class,
            Method.class);

    private static final ClassValue<Shape> SHAPES = new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
            return new Shape(overrides(type, "equals", Object.class) ? "" : IDENTITY, identifyingFields(type));
        }
    };

    private record Shape(String marker, List<Field> fields) {}

    private KeyIds() {}

    /** Returns the id, or throws {@link IllegalArgumentException} if other nodes could not identify the key. */
    static String of(Object key) {
        String id = (key.getClass().isArray() ? IDENTITY : "") + encode(key, 0);
        if (id.length() <= MAX_LENGTH) {
            return id;
        }
        return (hasIdentityEquals(id) ? IDENTITY : "") + "sha256(" + digest(id) + ")";
    }

    /** Returns whether only the id can compare the key, because its equals ignores some of its content. */
    static boolean hasIdentityEquals(String id) {
        return id.contains(IDENTITY);
    }

    static int stripe(String id, int stripes) {
        return ((id.hashCode() * 0x9E3779B9) >>> 16) % stripes; // Fibonacci hashing spreads similar ids
    }

    private static String encode(@Nullable Object key, int depth) {
        if (key == null) {
            return "null()";
        } else if (depth > MAX_DEPTH) {
            throw unsuitable(key.getClass(), "it is nested more than " + MAX_DEPTH + " levels deep");
        } else if (key instanceof String text) {
            return text.isEmpty() ? "()" : escape(text);
        } else if (key instanceof Enum<?> constant) {
            return scalar(constant.getDeclaringClass().getName(), constant.name());
        } else if (key instanceof Double || key instanceof Float) { // their decimal text changed in Java 19
            return scalar(key.getClass().getSimpleName(), Double.toHexString(((Number) key).doubleValue()));
        } else if (key instanceof Date date) {
            return scalar("Date", instant(date).toString());
        } else if (key instanceof InetAddress address) {
            return scalar("InetAddress", address.getHostAddress());
        } else if (key instanceof byte[] bytes) {
            return scalar("bytes", HexFormat.of().formatHex(bytes));
        } else if (isTextual(key.getClass())) {
            return (key instanceof CharSequence ? IDENTITY : "")
                    + scalar(key.getClass().getSimpleName(), key.toString());
        }
        return composite(key, part -> encode(part, depth + 1));
    }

    private static String composite(Object key, Function<@Nullable Object, String> encoder) {
        if (key instanceof Set<?> set) {
            return join("Set", set.stream().map(encoder).sorted());
        } else if (key instanceof Collection<?> list) {
            return join("List", list.stream().map(encoder));
        } else if (key instanceof Map<?, ?> map) {
            return join("Map", map.entrySet().stream().map(encoder).sorted());
        } else if (key instanceof Map.Entry<?, ?> entry) {
            return join("Entry", Stream.of(encoder.apply(entry.getKey()), encoder.apply(entry.getValue())));
        } else if (key instanceof Optional<?> optional) {
            return join("Optional", optional.stream().map(encoder));
        } else if (key.getClass().isArray()) {
            return join(
                    "array", IntStream.range(0, Array.getLength(key)).mapToObj(i -> encoder.apply(Array.get(key, i))));
        }
        Shape shape = SHAPES.get(key.getClass());
        return shape.marker()
                + join(key.getClass().getName(), shape.fields().stream().map(field -> encoder.apply(read(field, key))));
    }

    @SuppressWarnings("JavaUtilDate") // applications choose their keys
    private static Instant instant(Date date) {
        try {
            return date.toInstant(); // includes the nanoseconds of a java.sql.Timestamp
        } catch (UnsupportedOperationException sqlDateOrTime) {
            return Instant.ofEpochMilli(date.getTime());
        }
    }

    private static boolean isTextual(Class<?> type) {
        if (type.getModule() != Object.class.getModule()) {
            return false;
        }
        for (Class<?> textual : TEXTUAL) {
            if (textual.isAssignableFrom(type)) {
                return true;
            }
        }
        return type.getPackageName().equals("java.time");
    }

    private static String scalar(String type, String text) {
        return escape(type) + "(" + escape(text) + ")";
    }

    private static String join(String type, Stream<String> parts) {
        return parts.collect(Collectors.joining(",", escape(type) + "(", ")"));
    }

    private static String escape(String text) {
        StringBuilder escaped = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ' || c > '~' || RESERVED.get(c)) {
                escaped.append('%').append(HexFormat.of().toHexDigits(c));
            } else {
                escaped.append(c);
            }
        }
        return escaped.length() == text.length() ? text : escaped.toString();
    }

    private static List<Field> identifyingFields(Class<?> type) {
        if (!overrides(type, "equals", Object.class) && !overrides(type, "toString")) {
            throw unsuitable(type, "it does not override equals or toString");
        }
        List<Field> fields = new ArrayList<>();
        for (Class<?> owner = type; owner != null; owner = owner.getSuperclass()) {
            Arrays.stream(owner.getDeclaredFields())
                    .filter(field -> !field.isSynthetic()
                            && (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
                    .sorted(Comparator.comparing(Field::getName))
                    .forEach(fields::add);
        }
        if ((fields.isEmpty() && !type.isRecord()) || !fields.stream().allMatch(Field::trySetAccessible)) {
            throw unsuitable(type, "its fields are not accessible");
        }
        return fields;
    }

    private static boolean overrides(Class<?> type, String method, Class<?>... parameters) {
        try {
            return type.getMethod(method, parameters).getDeclaringClass() != Object.class;
        } catch (NoSuchMethodException hiddenFromReflection) {
            return false;
        }
    }

    private static @Nullable Object read(Field field, Object key) {
        try {
            return field.get(key);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("cannot read " + field, e);
        }
    }

    private static IllegalArgumentException unsuitable(Class<?> type, String reason) {
        return new IllegalArgumentException(type.getName() + " cannot be part of a cache key, because " + reason
                + "; use a string, a number or a record, or set a key mapper");
    }

    private static String digest(String id) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(id.getBytes(US_ASCII)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java runtime lacks the mandatory SHA-256 algorithm", e);
        }
    }
}
