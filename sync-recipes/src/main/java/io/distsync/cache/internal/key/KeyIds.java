package io.distsync.cache.internal.key;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.distsync.internal.value.Classes;
import io.distsync.internal.value.Containers;
import java.io.File;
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
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Currency;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a key as the id that all nodes use for it. A string stands for itself, and any other key has the form
 * {@code type(content)}. The encoding is part of the stored format. An instance encodes one key.
 */
public final class KeyIds {

    public static final String REMEDY =
            "use strings, numbers or records as keys, for example with key = \"#product.id\" or a"
                    + " KeyGenerator in Spring, or with CacheOptions.withKeyMapper";

    private static final int MAX_LENGTH = 200;
    private static final int MAX_DEPTH = 16;
    private static final BitSet RESERVED = "(),%".chars().collect(BitSet::new, BitSet::set, BitSet::or);
    /** Marks an object whose equals compares identities. No escaped text contains it. */
    static final String IDENTITY = "%!";

    /** JDK types whose text identifies their value, in addition to the types of {@code java.time}. */
    private static final List<Class<?>> TEXTUAL = List.of(
            Number.class,
            Boolean.class,
            Character.class,
            UUID.class,
            Locale.class,
            Currency.class,
            Path.class,
            File.class,
            Charset.class,
            BitSet.class,
            CharSequence.class,
            Class.class,
            Method.class);

    private final List<Class<?>> classes = new ArrayList<>();
    private boolean ambiguous;
    private boolean unstable;
    private @Nullable Class<?> suspect;
    /** The number of parts so far whose hash code differs between JVMs. */
    private int identityHashes;

    private KeyIds() {}

    /** Returns the id, or throws {@link IllegalArgumentException} if other nodes could not identify the key. */
    public static KeyId identify(Object key) {
        KeyIds encoder = new KeyIds();
        String id = (key.getClass().isArray() ? IDENTITY : "") + encoder.encode(key, 0);
        if (id.length() > MAX_LENGTH) {
            id = (hasIdentityEquals(id) ? IDENTITY : "") + "sha256(" + digest(id) + ")";
        }
        return new KeyId(id, encoder.ambiguous, encoder.unstable, encoder.suspect, encoder.classes);
    }

    /** Returns whether only the id can compare the key, because its equals ignores some of its content. */
    public static boolean hasIdentityEquals(String id) {
        return id.contains(IDENTITY);
    }

    /** Returns the type that an id has for each part of the class, or {@link KeyClasses#ANY} if that depends on the value. */
    static List<String> partTypes(Class<?> type) {
        return type.isEnum()
                ? List.of(KeyClasses.ANY)
                : KeyAnalysis.partClasses(type)
                        .map(part -> Modifier.isFinal(part.getModifiers())
                                        && !part.isEnum()
                                        && isTextual(part)
                                        && !part.isArray()
                                ? part.getSimpleName()
                                : KeyClasses.ANY)
                        .toList();
    }

    public static int stripe(String id, int stripes) {
        return ((id.hashCode() * 0x9E3779B9) >>> 16) % stripes; // Fibonacci hashing spreads similar ids
    }

    private String encode(@Nullable Object key, int depth) {
        if (key instanceof Enum || key instanceof Class) {
            identityHashes++;
        }
        if (key == null) {
            return "null()";
        } else if (depth > MAX_DEPTH) {
            throw unsuitable(key.getClass(), "it is nested more than " + MAX_DEPTH + " levels deep");
        } else if (key instanceof String text) {
            return text.isEmpty() ? "()" : escape(text);
        } else if (key instanceof Enum<?> constant) {
            classes.add(constant.getDeclaringClass());
            return scalar(constant.getDeclaringClass().getName(), constant.name());
        } else if (key instanceof Double || key instanceof Float) { // their decimal text changed in Java 19
            return scalar(key.getClass().getSimpleName(), Double.toHexString(((Number) key).doubleValue()));
        } else if (key instanceof Date date) {
            return scalar("Date", instant(date).toString());
        } else if (key instanceof InetAddress address) {
            return scalar("InetAddress", address.getHostAddress());
        } else if (key instanceof URI uri) {
            doubt(key, false, Uris.hasTwoUsualSpellings(uri));
            return scalar("URI", Uris.spell(uri));
        } else if (key instanceof URL) {
            doubt(key, false, true); // its equals compares the addresses of the hosts
            return scalar("URL", key.toString());
        } else if (key instanceof byte[] bytes) {
            return scalar("bytes", HexFormat.of().formatHex(bytes));
        } else if (isTextual(key.getClass())) {
            return (key instanceof CharSequence ? IDENTITY : "")
                    + scalar(key.getClass().getSimpleName(), key.toString());
        }
        return composite(key, part -> encode(part, depth + 1));
    }

    private String composite(Object key, Function<@Nullable Object, String> encoder) {
        if (!Classes.isJdk(key.getClass())) {
            checkContainer(key);
        }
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
            return join("array", Containers.elements(key).stream().map(encoder));
        }
        byte[] message = Protobuf.serialize(key);
        return message != null
                ? scalar(key.getClass().getName(), HexFormat.of().formatHex(message))
                : object(KeyAnalysis.generalize(key), encoder);
    }

    private String object(Object key, Function<@Nullable Object, String> encoder) {
        KeyAnalysis analysis = new KeyAnalysis(key);
        classes.add(key.getClass());
        int before = identityHashes;
        String id = join(key.getClass().getName(), analysis.parts().stream().map(encoder));
        boolean hashVaries = analysis.includesHashCode() && identityHashes > before;
        doubt(key, analysis.isAmbiguous(), analysis.isUnstable() || hashVaries);
        return (Classes.hasEquals(key.getClass()) ? "" : IDENTITY) + id;
    }

    private void doubt(Object key, boolean isAmbiguous, boolean isUnstable) {
        ambiguous |= isAmbiguous;
        unstable |= isUnstable;
        if (isAmbiguous || isUnstable) {
            suspect = key.getClass();
        }
    }

    /** Checks a subtype that is encoded by its contents, because its {@code equals} may compare more or less. */
    private void checkContainer(Object key) {
        Object plain = key;
        if (key instanceof Set<?> set) {
            plain = new HashSet<>(set);
        } else if (key instanceof Collection<?> list) {
            plain = new ArrayList<>(list);
        } else if (key instanceof Map<?, ?> map) {
            plain = new HashMap<>(map);
        } else if (key instanceof Map.Entry<?, ?> entry) {
            plain = new AbstractMap.SimpleEntry<>(entry);
        }
        boolean ignoresOrder = key instanceof Collection && !(key instanceof List || key instanceof Set);
        if (plain != key && Classes.hasEquals(key.getClass()) && !key.equals(plain)) {
            doubt(key, true, ignoresOrder);
        }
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

    static IllegalArgumentException unsuitable(Class<?> type, String reason) {
        return new IllegalArgumentException(
                type.getName() + " cannot be part of a cache key, because " + reason + "; " + REMEDY);
    }

    private static String digest(String id) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(id.getBytes(US_ASCII)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java runtime lacks the mandatory SHA-256 algorithm", e);
        }
    }
}
