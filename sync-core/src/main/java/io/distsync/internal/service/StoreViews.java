package io.distsync.internal.service;

import io.distsync.backend.Entry;
import io.distsync.backend.Payload;
import io.distsync.internal.collection.SetEquality;
import io.distsync.internal.context.EntryCursor;
import io.distsync.internal.write.BulkWrite;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The keys, values and entries of a {@link StoreMap}. They never assume a size, because other nodes write. */
final class StoreViews<V> {

    /** The map, with the operations that its views need beyond its interface. */
    interface Source<V> extends ConcurrentMap<String, V> {

        EntryCursor storedEntries(boolean hasValues);

        BulkWrite<V> bulk();

        /** Refuses a key that is no string. After a change from a map with other keys, such a call still compiles. */
        String keyOf(Object key);

        /** Decodes a value for the application. */
        V read(Payload stored);

        /** Returns whether the stored value equals the object, or has the same fields. */
        boolean matches(@Nullable Payload stored, @Nullable Object other);

        /** Returns a test that {@link #matches} objects with one stored value. */
        Predicate<@Nullable Object> matcherOf(Payload stored);

        /** Returns whether two copies of the value are equal. */
        boolean hasEquals(Payload stored);

        boolean hasEntry(String key, Object value);

        /** Reads those of the entries that exist. */
        List<io.distsync.backend.Entry> storedEntries(List<String> keys, boolean hasValues);

        /** Removes an entry if its current value passes the filter, as an update does. Returns whether it has. */
        boolean deleteIf(String key, Predicate<Payload> filter);

        /** Removes an entry, and returns whether it existed. With a version, the entry must still have it. */
        boolean delete(String key, @Nullable Version expected);
    }

    /** The number of times that a removal reads a changed entry again, before it takes a turn or leaves the entry. */
    private static final int MAX_REREADS = 8;

    /** A test of given entries holds this many stored values at a time. */
    private static final int MAX_READ_VALUES = 32;

    /** More entries are removed in a pass over the map. */
    private static final int MAX_SINGLE_REMOVALS = 8;

    final Set<String> keys = new Keys();
    final Collection<V> values = new Values();
    final Set<Map.Entry<String, V>> entries = new Entries();

    private final Source<V> map;

    StoreViews(Source<V> map) {
        this.map = map;
    }

    private abstract class View<E> extends AbstractCollection<E> {

        abstract E elementOf(Entry stored);

        /** Returns whether an object stands for the element of an entry. */
        abstract boolean matches(Entry stored, @Nullable Object element);

        /** Returns whether the elements show values, so that a removal must not hit a later one. */
        boolean hasValues() {
            return true;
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
        public void clear() {
            map.clear();
        }

        @Override
        public Iterator<E> iterator() {
            return new Cursor();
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
        public boolean removeIf(Predicate<? super E> filter) {
            Objects.requireNonNull(filter, "filter");
            return removeWhere(stored -> filter.test(elementOf(stored)));
        }

        @Override
        public boolean removeAll(Collection<?> others) {
            return !others.isEmpty() && removeWhere(stored -> isIn(stored, others));
        }

        @Override
        public boolean retainAll(Collection<?> others) {
            Objects.requireNonNull(others, "others");
            return removeWhere(stored -> !isIn(stored, others));
        }

        private boolean isIn(Entry stored, Collection<?> others) {
            return (hasValues() && !map.hasEquals(stored.payload()))
                    ? others.stream().anyMatch(other -> matches(stored, other))
                    : others.contains(elementOf(stored));
        }

        private boolean removeWhere(Predicate<Entry> filter) {
            EntryCursor stored = map.storedEntries(hasValues());
            return map.bulk().removeIf(stored, filter, key -> removeChanged(stored, key, filter));
        }

        /**
         * Tests and removes an entry that has changed since its test. The filter may write to the map, so it runs inside an update only
         * if the key is contended and it has not written.
         */
        final boolean removeChanged(EntryCursor stored, String key, Predicate<Entry> filter) {
            boolean filterWrites = false;
            for (int rereads = 1; ; rereads++) {
                List<Entry> latest = map.storedEntries(List.of(key), hasValues());
                long writes = stored.ownWrites();
                if (latest.isEmpty() || !filter.test(latest.get(0))) {
                    return false;
                }
                Entry seen = latest.get(0);
                filterWrites |= stored.ownWrites() != writes;
                if (map.delete(key, hasValues() ? stored.expectedVersion(seen) : null)) {
                    return true;
                }
                if (rereads == MAX_REREADS) {
                    return !filterWrites
                            && map.deleteIf(
                                    key, value -> filter.test(new Entry(key, value, seen.version(), seen.leaseId())));
                }
            }
        }

        private final class Cursor implements Iterator<E> {

            private final EntryCursor stored = map.storedEntries(hasValues());
            private @Nullable Entry current;

            @Override
            public boolean hasNext() {
                return stored.hasNext();
            }

            @Override
            public E next() {
                current = stored.next();
                return elementOf(current);
            }

            @Override
            public void remove() {
                Entry seen = current;
                if (seen == null) {
                    throw new IllegalStateException("remove() must follow next()");
                }
                current = null;
                var unused = map.delete(seen.key(), hasValues() ? stored.expectedVersion(seen) : null);
            }
        }
    }

    private abstract class SetView<E> extends View<E> implements Set<E> {

        /** Returns the key of an object that stands for an element, or {@code null} if it has none. */
        abstract @Nullable Object keyIn(@Nullable Object element);

        @Override
        public boolean removeAll(Collection<?> others) {
            return super.removeAll(checkKeys(others));
        }

        @Override
        public boolean retainAll(Collection<?> others) {
            return super.retainAll(checkKeys(others));
        }

        @Override
        public boolean containsAll(Collection<?> others) {
            List<?> elements = new ArrayList<>(others);
            int groupSize = hasValues() ? MAX_READ_VALUES : Limits.MAX_PAGE;
            for (int from = 0; from < elements.size(); from += groupSize) {
                if (!containsGroup(elements.subList(from, Math.min(elements.size(), from + groupSize)))) {
                    return false;
                }
            }
            return true;
        }

        private boolean containsGroup(List<?> elements) {
            List<String> keys = elements.stream()
                    .map(this::keyIn)
                    .filter(Objects::nonNull)
                    .map(map::keyOf)
                    .toList();
            if (keys.size() < elements.size() || keys.stream().anyMatch(key -> key.length() > Limits.MAX_KEY_LENGTH)) {
                return false;
            }
            Map<Object, Entry> stored = new HashMap<>();
            map.storedEntries(keys.stream().distinct().toList(), hasValues())
                    .forEach(entry -> stored.put(entry.key(), entry));
            return elements.stream().allMatch(element -> {
                Entry entry = stored.get(keyIn(element));
                return entry != null && matches(entry, element);
            });
        }

        final Collection<?> checkKeys(Collection<?> others) {
            others.stream().map(this::keyIn).filter(Objects::nonNull).forEach(map::keyOf);
            return others;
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

    private final class Keys extends SetView<String> {

        @Override
        String elementOf(Entry stored) {
            return stored.key();
        }

        @Override
        boolean matches(Entry stored, @Nullable Object element) {
            return stored.key().equals(element);
        }

        @Override
        boolean hasValues() {
            return false;
        }

        @Override
        public boolean contains(Object key) {
            return map.containsKey(key);
        }

        @Override
        public boolean remove(Object key) {
            return map.delete(map.keyOf(key), null);
        }

        @Override
        public boolean removeAll(Collection<?> others) {
            List<String> keys = others.stream()
                    .filter(Objects::nonNull)
                    .map(map::keyOf)
                    .filter(key -> key.length() <= Limits.MAX_KEY_LENGTH)
                    .toList();
            boolean mayContainUnlistedKeys = others instanceof SortedSet<?> sorted && sorted.comparator() != null;
            return mayContainUnlistedKeys ? super.removeAll(others) : map.bulk().removeAll(keys) > 0;
        }

        @Override
        @Nullable
        Object keyIn(@Nullable Object element) {
            return element;
        }
    }

    private final class Values extends View<V> {

        @Override
        V elementOf(Entry stored) {
            return map.read(stored.payload());
        }

        @Override
        boolean matches(Entry stored, @Nullable Object element) {
            return map.matches(stored.payload(), element);
        }

        @Override
        public boolean contains(Object value) {
            return map.containsValue(value);
        }

        @Override
        public boolean containsAll(Collection<?> others) {
            List<?> missing = new ArrayList<>(others);
            for (EntryCursor stored = map.storedEntries(true); !missing.isEmpty() && stored.hasNext(); ) {
                missing.removeIf(map.matcherOf(stored.next().payload()));
            }
            return missing.isEmpty();
        }

        @Override
        public boolean remove(Object value) {
            for (EntryCursor stored = map.storedEntries(true); stored.hasNext(); ) {
                Entry seen = stored.next();
                if (matches(seen, value)
                        && (map.delete(seen.key(), seen.version())
                                || removeChanged(stored, seen.key(), latest -> matches(latest, value)))) {
                    return true;
                }
            }
            return false;
        }
    }

    private final class Entries extends SetView<Map.Entry<String, V>> {

        @Override
        Map.Entry<String, V> elementOf(Entry stored) {
            return new AbstractMap.SimpleEntry<>(stored.key(), map.read(stored.payload())) {
                @Override
                public V setValue(V value) {
                    map.replace(getKey(), value);
                    return super.setValue(value);
                }
            };
        }

        @Override
        boolean matches(Entry stored, @Nullable Object element) {
            return element instanceof Map.Entry<?, ?> entry
                    && stored.key().equals(entry.getKey())
                    && map.matches(stored.payload(), entry.getValue());
        }

        @Override
        @Nullable
        Object keyIn(@Nullable Object element) {
            return element instanceof Map.Entry<?, ?> entry ? entry.getKey() : null;
        }

        @Override
        public boolean contains(Object element) {
            return element instanceof Map.Entry<?, ?> entry
                    && entry.getKey() != null
                    && map.hasEntry(map.keyOf(entry.getKey()), entry.getValue());
        }

        @Override
        public boolean remove(Object element) {
            return element instanceof Map.Entry<?, ?> entry
                    && entry.getKey() != null
                    && map.remove(entry.getKey(), entry.getValue());
        }

        @Override
        public boolean removeAll(Collection<?> others) {
            if (others.size() > MAX_SINGLE_REMOVALS) {
                return super.removeAll(others);
            }
            return checkKeys(others).stream().map(this::remove).reduce(false, Boolean::logicalOr);
        }
    }
}
