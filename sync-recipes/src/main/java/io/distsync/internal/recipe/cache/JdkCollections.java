package io.distsync.internal.recipe.cache;

import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Describes the collections and maps of the JDK whose classes are not public. */
public final class JdkCollections {

    private static final Pattern WRAPPER =
            Pattern.compile("java\\.util\\.Collections\\$(Unmodifiable|Synchronized|Checked|SetFromMap).*");
    private static final Pattern UNMODIFIABLE = Pattern.compile(
            "java\\.util\\.(ImmutableCollections\\$|AbstractMap\\$|Collections\\$(Unmodifiable|Empty|Singleton|Copies)).*");

    private JdkCollections() {}

    public static boolean isUnmodifiable(Object container) {
        return UNMODIFIABLE.matcher(container.getClass().getName()).matches();
    }

    /** Returns the container behind the wrappers of {@link Collections}, or else the argument. */
    public static Object unwrap(Object container) {
        if (!isWrapper(container)) {
            return container;
        }
        try (Unwrapper unwrapper = new Unwrapper()) {
            unwrapper.writeObject(container);
            return Objects.requireNonNullElse(unwrapper.wrapped, container);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns an unmodifiable view with the most specific interface of the container. */
    public static Object unmodifiable(Object container) {
        if (container instanceof Map<?, ?> map) {
            return map instanceof NavigableMap<?, ?> sorted
                    ? Collections.unmodifiableNavigableMap(sorted)
                    : map instanceof SortedMap<?, ?> sorted
                            ? Collections.unmodifiableSortedMap(sorted)
                            : Collections.unmodifiableMap(map);
        } else if (container instanceof Set<?> set) {
            return set instanceof NavigableSet<?> sorted
                    ? Collections.unmodifiableNavigableSet(sorted)
                    : set instanceof SortedSet<?> sorted
                            ? Collections.unmodifiableSortedSet(sorted)
                            : Collections.unmodifiableSet(set);
        }
        return container instanceof List<?> list
                ? Collections.unmodifiableList(list)
                : Collections.unmodifiableCollection((Collection<?>) container);
    }

    private static boolean isWrapper(Object object) {
        return WRAPPER.matcher(object.getClass().getName()).matches();
    }

    /** Only serialization sees the container behind a wrapper. This stream stops there, and discards its bytes. */
    private static final class Unwrapper extends ObjectOutputStream {

        private @Nullable Object wrapped;

        Unwrapper() throws IOException {
            super(OutputStream.nullOutputStream());
            enableReplaceObject(true);
        }

        @Override
        protected @Nullable Object replaceObject(Object object) {
            if (isWrapper(object)) {
                return object;
            }
            if (wrapped == null && (object instanceof Collection || object instanceof Map)) {
                wrapped = object;
            }
            return null;
        }
    }
}
