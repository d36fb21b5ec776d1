package io.distsync.internal.write;

import io.distsync.internal.message.Text;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The argument of the function of {@link UpdateAll}. A key that was not named must not appear absent, because no check covers it. */
final class NamedEntries<V> extends AbstractMap<String, V> {

    private final String topic;
    private final Set<String> named;
    private final Map<String, V> values;
    private final Set<String> assigned = new HashSet<>();

    NamedEntries(String topic, List<String> keys, Map<String, V> stored) {
        this.topic = topic;
        this.named = Set.copyOf(keys);
        this.values = new LinkedHashMap<>(stored);
    }

    /** Returns the keys that have been given a value, even an equal one. */
    Set<String> assigned() {
        return assigned;
    }

    private String named(@Nullable Object key) {
        if (key instanceof String name && named.contains(name)) {
            return name;
        }
        throw new IllegalArgumentException("the function of updateAll on topic '" + topic + "' uses the key '"
                + Text.quote(String.valueOf(key)) + "', which the call has not named");
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        return values.containsKey(named(key));
    }

    @Override
    public @Nullable V get(@Nullable Object key) {
        return values.get(named(key));
    }

    @Override
    public @Nullable V put(String key, V value) {
        Objects.requireNonNull(
                value, () -> "the value of key '" + Text.quote(key) + "' is null; remove the key instead");
        assigned.add(named(key));
        return values.put(key, value);
    }

    @Override
    public @Nullable V remove(@Nullable Object key) {
        return values.remove(named(key));
    }

    @Override
    public Set<Map.Entry<String, V>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public int size() {
                return values.size();
            }

            @Override
            public Iterator<Map.Entry<String, V>> iterator() {
                Iterator<Map.Entry<String, V>> all = values.entrySet().iterator();
                return new Iterator<>() {
                    @Override
                    public boolean hasNext() {
                        return all.hasNext();
                    }

                    @Override
                    public Map.Entry<String, V> next() {
                        return new SimpleEntry<>(all.next()) {
                            @Override
                            public V setValue(V value) {
                                put(getKey(), value);
                                return super.setValue(value);
                            }
                        };
                    }

                    @Override
                    public void remove() {
                        all.remove();
                    }
                };
            }
        };
    }
}
