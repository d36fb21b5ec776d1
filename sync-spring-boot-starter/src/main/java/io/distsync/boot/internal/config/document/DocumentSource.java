package io.distsync.boot.internal.config.document;

import io.distsync.config.ConfigDocument;
import io.distsync.config.InvalidConfigException;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.env.PropertySourceInfo;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;

/** The allowed keys of one document, as an immutable property source. */
final class DocumentSource extends MapPropertySource implements PropertySourceInfo {

    private static final ThreadLocal<@Nullable Substitute> SUBSTITUTE = new ThreadLocal<>();

    private final Content content;
    private final Values values;
    private final @Nullable Wrapper wrapper;
    private final DocumentSource unwrapped;

    private record Content(
            ConfigDocument document,
            Map<String, Object> allowed,
            List<String> ignoredKeys,
            List<String> keysWithPlaceholders,
            EarlyReads earlyReads) {}

    private DocumentSource(String name, Content content, Values values, @Nullable Wrapper wrapper) {
        super(name, values);
        this.content = content;
        this.values = values;
        this.wrapper = wrapper;
        this.unwrapped =
                wrapper == null ? this : new DocumentSource(name, content, new Values(content.allowed()), null);
    }

    /** @param wrapper the wrapper through which the source passes its values */
    static DocumentSource of(
            String name,
            ConfigDocument document,
            KeyRule keys,
            Predicate<String> isOverridden,
            EarlyReads earlyReads,
            @Nullable Wrapper wrapper) {
        Content content =
                new Content(document, new LinkedHashMap<>(), new ArrayList<>(), new ArrayList<>(), earlyReads);
        document.values().forEach((key, value) -> {
            if (!keys.allows(KeyRule.name(key))) {
                content.ignoredKeys().add(key);
                return;
            }
            if (isOverridden.test(key)) {
                return;
            }
            content.allowed().put(key, value);
            if (Placeholders.occurIn(value)) {
                content.keysWithPlaceholders().add(key);
            }
        });
        return new DocumentSource(name, content, new Values(content.allowed()), wrapper);
    }

    ConfigDocument document() {
        return content.document();
    }

    List<String> ignoredKeys() {
        return content.ignoredKeys();
    }

    List<String> keysWithPlaceholders() {
        return content.keysWithPlaceholders();
    }

    /** Returns a source with the values as they are stored. */
    DocumentSource unwrapped() {
        return unwrapped;
    }

    @SuppressWarnings("ReferenceEquality") // Equal documents can order their keys differently.
    boolean isFor(ConfigDocument other, @Nullable Wrapper otherWrapper) {
        return content.document() == other && wrapper == otherWrapper;
    }

    @Override
    public @Nullable Object getProperty(String key) {
        Object value = values.get(key);
        if (value == null) {
            return null;
        }
        content.earlyReads().record(key);
        return wrapper == null ? value : wrapper.transform(key, value);
    }

    @Override
    public boolean isImmutable() {
        return true;
    }

    /** The inherited method prints the values if debug logging is enabled. */
    @Override
    public String toString() {
        return getName();
    }

    /**
     * A source that a library such as Jasypt has put in the place of a document's source, in order to transform its values.
     * The library does this once, at startup. To transform a value of another version, this class reads the library's
     * source while the wrapped source shows that value to the current thread. The wrapped source must therefore have left
     * the environment. This class is thread-safe.
     */
    static final class Wrapper {

        private final PropertySource<?> outer;
        private final DocumentSource inner;

        /** The value that the library has last read for each key. */
        private final Map<String, Object> seen;

        Wrapper(PropertySource<?> outer, DocumentSource inner) {
            this.outer = outer;
            this.inner = inner;
            this.seen = new ConcurrentHashMap<>(inner.content.allowed());
        }

        /** Returns whether the values already pass through a source of the same class. */
        boolean includes(PropertySource<?> other) {
            return outer.getClass() == other.getClass() || (inner.wrapper != null && inner.wrapper.includes(other));
        }

        private @Nullable Object transform(String key, Object value) {
            Substitute enclosing = SUBSTITUTE.get();
            Substitute current = new Substitute(inner.values, key, value);
            SUBSTITUTE.set(current);
            try {
                Object result = outer.getProperty(key);
                if (current.wasRead) {
                    seen.put(key, value);
                    return result;
                }
                return fromCopy(key, value, result);
            } finally {
                SUBSTITUTE.set(enclosing);
            }
        }

        /** The library has answered from a copy or a cache, so its result may belong to another value. */
        private Object fromCopy(String key, Object value, @Nullable Object result) {
            Object original = seen.get(key);
            if (result == null || result.equals(original)) {
                return value;
            }
            if (value.equals(original)) {
                return result;
            }
            throw new InvalidConfigException(
                    List.of(key + ": " + outer.getClass().getName()
                            + " transforms only its first value; force the change and restart the nodes"));
        }
    }

    private static final class Substitute {

        private final Values owner;
        private final String key;
        private final Object value;
        private boolean wasRead;

        Substitute(Values owner, String key, Object value) {
            this.owner = owner;
            this.key = key;
            this.value = value;
        }
    }

    /** A wrapper may read the source or its map, so the map makes the substitution. */
    private static final class Values extends AbstractMap<String, Object> {

        private final Map<String, Object> stored;

        Values(Map<String, Object> stored) {
            this.stored = Collections.unmodifiableMap(stored);
        }

        @Override
        public @Nullable Object get(@Nullable Object key) {
            Substitute current = substituteFor(key);
            if (current == null) {
                return stored.get(key);
            }
            current.wasRead = true;
            return current.value;
        }

        @Override
        public boolean containsKey(@Nullable Object key) {
            return substituteFor(key) != null || stored.containsKey(key);
        }

        @SuppressWarnings("ReferenceEquality") // Another source may have the same values.
        private @Nullable Substitute substituteFor(@Nullable Object key) {
            Substitute current = SUBSTITUTE.get();
            return current != null && current.owner == this && current.key.equals(key) ? current : null;
        }

        @Override
        public Set<Entry<String, Object>> entrySet() {
            return stored.entrySet();
        }
    }
}
