package io.distsync.internal.collection;

import static java.util.Objects.requireNonNull;

import io.distsync.error.UndecodableStateException;
import io.distsync.internal.message.Text;
import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.UUID;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A view of a map with string keys that converts each key. It keeps the guarantees of that map. */
public final class KeyedMap<K, V> extends AbstractMap<K, V> implements ConcurrentMap<K, V> {

    private final ConcurrentMap<String, V> map;
    private final Function<? super K, String> toText;
    private final Function<String, ? extends K> fromText;

    public KeyedMap(
            ConcurrentMap<String, V> map, Function<? super K, String> toText, Function<String, ? extends K> fromText) {
        this.map = map;
        this.toText = requireNonNull(toText, "toText");
        this.fromText = requireNonNull(fromText, "fromText");
    }

    /**
     * Returns a view whose keys have a standard text.
     *
     * @throws IllegalArgumentException if the class is neither {@code Long}, {@code Integer}, {@code UUID} nor an enum
     */
    public static <K, V> KeyedMap<K, V> of(ConcurrentMap<String, V> map, Class<K> type) {
        if (type.isEnum()) {
            Map<String, K> constants = Stream.of(type.getEnumConstants())
                    .collect(Collectors.toMap(constant -> ((Enum<?>) constant).name(), constant -> constant));
            return new KeyedMap<>(map, key -> ((Enum<?>) type.cast(key)).name(), constants::get);
        }
        Function<String, ?> parser = Map.<Class<?>, Function<String, ?>>of(
                        Long.class, Long::valueOf, Integer.class, Integer::valueOf, UUID.class, UUID::fromString)
                .get(type);
        if (parser == null) {
            throw new IllegalArgumentException("keys must be Long, Integer, UUID or an enum, but are " + type.getName()
                    + "; pass a pair of conversions instead");
        }
        return new KeyedMap<>(map, key -> type.cast(key).toString(), parser.andThen(type::cast));
    }

    @SuppressWarnings("unchecked") // The conversion refuses a key of another type.
    private String textOf(Object key) {
        return requireNonNull(toText.apply((K) requireNonNull(key, "key")), "the text of a key");
    }

    /** Refuses a key that no iteration could return. */
    private String writable(K key) {
        String text = textOf(key);
        try {
            var unused = keyOf(text);
            return text;
        } catch (UndecodableStateException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private K keyOf(String text) {
        try {
            K key = fromText.apply(text);
            if (key != null && text.equals(toText.apply(key))) {
                return key;
            }
        } catch (RuntimeException e) {
            throw new UndecodableStateException(problemOf(text), e);
        }
        throw new UndecodableStateException(problemOf(text));
    }

    private static String problemOf(String key) {
        return "the key '" + Text.quote(key) + "' does not convert back to the same text";
    }

    @Override
    public @Nullable V get(Object key) {
        return map.get(textOf(key));
    }

    @Override
    public boolean containsKey(Object key) {
        return map.containsKey(textOf(key));
    }

    @Override
    public boolean containsValue(Object value) {
        return map.containsValue(value);
    }

    @Override
    public int size() {
        return map.size();
    }

    @Override
    public boolean isEmpty() {
        return map.isEmpty();
    }

    @Override
    public @Nullable V put(K key, V value) {
        return map.put(writable(key), value);
    }

    @Override
    public @Nullable V putIfAbsent(K key, V value) {
        return map.putIfAbsent(writable(key), value);
    }

    @Override
    public void putAll(Map<? extends K, ? extends V> entries) {
        Map<String, V> converted = new LinkedHashMap<>();
        entries.forEach((key, value) -> converted.put(writable(key), value));
        map.putAll(converted);
    }

    @Override
    public @Nullable V replace(K key, V value) {
        return map.replace(textOf(key), value);
    }

    @Override
    public boolean replace(K key, V expected, V value) {
        return map.replace(textOf(key), expected, value);
    }

    @Override
    public @Nullable V remove(Object key) {
        return map.remove(textOf(key));
    }

    @Override
    public boolean remove(Object key, @Nullable Object expected) {
        return map.remove(textOf(key), expected);
    }

    @Override
    public void clear() {
        map.clear();
    }

    @Override
    public @Nullable V compute(K key, BiFunction<? super K, ? super @Nullable V, ? extends @Nullable V> function) {
        requireNonNull(function, "function");
        return map.compute(writable(key), (text, value) -> function.apply(key, value));
    }

    @Override
    public @Nullable V computeIfPresent(K key, BiFunction<? super K, ? super V, ? extends @Nullable V> function) {
        requireNonNull(function, "function");
        return map.computeIfPresent(textOf(key), (text, value) -> function.apply(key, value));
    }

    @Override
    public @Nullable V computeIfAbsent(K key, Function<? super K, ? extends @Nullable V> loader) {
        requireNonNull(loader, "loader");
        return map.computeIfAbsent(writable(key), text -> loader.apply(key));
    }

    @Override
    public @Nullable V merge(K key, V value, BiFunction<? super V, ? super V, ? extends @Nullable V> function) {
        return map.merge(writable(key), value, function);
    }

    @Override
    public void replaceAll(BiFunction<? super K, ? super V, ? extends V> function) {
        requireNonNull(function, "function");
        map.replaceAll((text, value) -> function.apply(keyOf(text), value));
    }

    @Override
    public Set<K> keySet() {
        return new SetView<>(map.keySet(), this::keyOf, this::textOf);
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
        return new SetView<>(
                map.entrySet(),
                this::entryOf,
                element -> element instanceof Entry<?, ?> entry && entry.getKey() != null
                        ? new SimpleEntry<>(textOf(entry.getKey()), entry.getValue())
                        : element);
    }

    private Entry<K, V> entryOf(Entry<String, V> stored) {
        return new SimpleEntry<>(keyOf(stored.getKey()), stored.getValue()) {
            @Override
            public V setValue(V value) {
                stored.setValue(value);
                return super.setValue(value);
            }
        };
    }

    @Override
    public Collection<V> values() {
        Function<Entry<String, V>, V> valueOf = stored -> {
            var unused = keyOf(stored.getKey());
            return stored.getValue();
        };
        return new View<>(map.entrySet(), valueOf, map.values(), Function.identity());
    }

    /** Iterates over one collection of the map, and asks another about given elements. */
    private static class View<S, E> extends AbstractCollection<E> {

        private final Collection<S> iterated;
        private final Function<S, E> toElement;
        private final Collection<?> asked;
        private final Function<Object, Object> toStored;

        View(Collection<S> iterated, Function<S, E> toElement, Collection<?> asked, Function<Object, Object> toStored) {
            this.iterated = iterated;
            this.toElement = toElement;
            this.asked = asked;
            this.toStored = toStored;
        }

        @Override
        public Iterator<E> iterator() {
            Iterator<S> stored = iterated.iterator();
            return new Iterator<>() {
                @Override
                public boolean hasNext() {
                    return stored.hasNext();
                }

                @Override
                public E next() {
                    return toElement.apply(stored.next());
                }

                @Override
                public void remove() {
                    stored.remove();
                }
            };
        }

        @Override
        public Spliterator<E> spliterator() {
            return Spliterators.spliteratorUnknownSize(iterator(), Spliterator.CONCURRENT | Spliterator.NONNULL);
        }

        @Override
        public Object[] toArray() {
            return stream().toArray();
        }

        @Override
        public int size() {
            return iterated.size();
        }

        @Override
        public boolean isEmpty() {
            return iterated.isEmpty();
        }

        @Override
        public void clear() {
            iterated.clear();
        }

        @Override
        public boolean contains(Object element) {
            return asked.contains(toStored.apply(element));
        }

        @Override
        public boolean containsAll(Collection<?> others) {
            return asked.containsAll(others.stream().map(toStored).toList());
        }

        @Override
        public boolean remove(Object element) {
            return asked.remove(toStored.apply(element));
        }

        @Override
        public boolean removeIf(Predicate<? super E> filter) {
            requireNonNull(filter, "filter");
            return iterated.removeIf(stored -> filter.test(toElement.apply(stored)));
        }

        @Override
        public boolean removeAll(Collection<?> others) {
            return asked.removeAll(storedFormOf(others));
        }

        @Override
        public boolean retainAll(Collection<?> others) {
            return asked.retainAll(storedFormOf(others));
        }

        Collection<?> storedFormOf(Collection<?> others) {
            return others;
        }
    }

    private static final class SetView<S, E> extends View<S, E> implements Set<E> {

        private final Function<Object, Object> toStored;

        SetView(Set<S> stored, Function<S, E> toElement, Function<Object, Object> toStored) {
            super(stored, toElement, stored, toStored);
            this.toStored = toStored;
        }

        @Override
        Collection<?> storedFormOf(Collection<?> others) {
            return others.stream().filter(Objects::nonNull).map(toStored).collect(Collectors.toSet());
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return SetEquality.areEqual(this, other);
        }

        @Override
        public int hashCode() {
            return stream().mapToInt(Object::hashCode).sum();
        }
    }
}
