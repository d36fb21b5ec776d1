package io.distsync.internal.recipe.cache;

import io.distsync.internal.value.Classes;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Detects a {@link LinkedHashMap} in access order, which has no method that reveals this mode. */
public final class AccessOrder {

    private AccessOrder() {}

    /** Returns whether a read may reorder the map. The test leaves the map unchanged. */
    @SuppressWarnings("unchecked") // only this method sees the clone
    public static boolean appliesTo(Map<?, ?> map) {
        Object plain = isWrapper(map) ? unwrap(map) : map;
        if (!(plain instanceof LinkedHashMap<?, ?> linked)) {
            return false;
        }
        Map<Object, Object> probe = (Map<Object, Object>) linked.clone();
        if (probe.size() < 2) {
            if (!Classes.isJdk(probe.getClass())) {
                return true; // a subclass may reject or react to new entries
            }
            probe.put(new Object(), "");
            probe.put(new Object(), "");
        }
        Object first = probe.keySet().iterator().next();
        var unused = probe.get(first);
        return !Objects.equals(first, probe.keySet().iterator().next());
    }

    private static boolean isWrapper(Object object) {
        String name = object.getClass().getName();
        return name.startsWith("java.util.Collections$")
                && Stream.of("$Unmodifiable", "$Synchronized", "$Checked").anyMatch(name::contains);
    }

    private static @Nullable Object unwrap(Map<?, ?> wrapper) {
        try (Unwrapper unwrapper = new Unwrapper()) {
            unwrapper.writeObject(wrapper);
            return unwrapper.wrapped;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Only serialization sees the map behind a wrapper of the JDK. This stream stops there, and discards its bytes. */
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
            if (object instanceof LinkedHashMap) {
                wrapped = object;
            }
            return null;
        }
    }
}
