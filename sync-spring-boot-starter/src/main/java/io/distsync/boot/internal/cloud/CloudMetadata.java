package io.distsync.boot.internal.cloud;

import java.util.AbstractMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A live view of the metadata of the application's registration. {@code put} and {@code remove} update the
 * registration.
 */
final class CloudMetadata extends AbstractMap<String, String> {

    private final Supplier<Map<String, String>> current;
    private final Consumer<Consumer<Map<String, String>>> update;

    /** @param update applies a change to a copy of the metadata, possibly more than once, and registers the copy */
    CloudMetadata(Supplier<Map<String, String>> current, Consumer<Consumer<Map<String, String>>> update) {
        this.current = current;
        this.update = update;
    }

    @Override
    public Set<Entry<String, String>> entrySet() {
        return current.get().entrySet();
    }

    @Override
    public @Nullable String put(String key, String value) {
        String previous = get(key);
        update.accept(copy -> copy.put(key, value));
        return previous;
    }

    @Override
    public @Nullable String remove(Object key) {
        String previous = get(key);
        update.accept(copy -> copy.remove(key));
        return previous;
    }
}
