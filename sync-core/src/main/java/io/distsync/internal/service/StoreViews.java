package io.distsync.internal.service;

import io.distsync.backend.Entry;
import io.distsync.backend.Payload;
import io.distsync.internal.collection.SetEquality;
import io.distsync.internal.context.EntryCursor;
import io.distsync.version.Version;
import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The keys, values and entries of a {@link StoreMap}. They never assume a size, because other nodes write. */
final class StoreViews<V> {

    /** The map, with the operations that its views need beyond its interface. */
    interface Source<V> extends ConcurrentMap<String, V> {

        EntryCursor storedEntries();

        /** Refuses a key that is no string. After a change from a map with other keys, such a call still compiles. */
        String keyOf(Object key);

        /** Decodes a value for the application. */
        V read(String key, Payload stored);

        /** Returns whether the stored value equals the object, or has the same fields. */
        boolean matches(@Nullable Payload stored, @Nullable Object other);

        /** Returns whether two copies of the value are equal. */
        boolean hasEquals(Payload stored);

        boolean hasEntry(String key, Object value);

        /** Reads an entry. The list is empty if it is absent. */
        List<io.distsync.backend.Entry> storedEntry(String key);

        /** Removes an entry if its current value passes the filter, as an update does. Returns whether it has. */
        boolean deleteIf(String key, Predicate<Payload> filter);

        /** Keeps a running load of the key from being stored. */
        void outdateLoad(String key);

        /** Removes an entry, and returns whether it existed. With a version, the entry must still have it. */
        boolean delete(String key, @Nullable Version expected);
    }

    /** The number of times that a removal reads a changed entry again, before it takes a turn or leaves the entry. */
    private static final int MAX_REREADS = 8;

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
            return removeWhere(stored -> filter.test(elementOf(stored)), true);
        }

        @Override
        public boolean removeAll(Collection<?> others) {
            return !others.isEmpty() && removeWhere(stored -> isIn(stored, others), true);
        }

        @Override
        public boolean retainAll(Collection<?> others) {
            Objects.requireNonNull(others, "others");
            return removeWhere(stored -> !isIn(stored, others), true);
        }

        private boolean isIn(Entry stored, Collection<?> others) {
            return (hasValues() && !map.hasEquals(stored.payload()))
                    ? others.stream().anyMatch(other -> matches(stored, other))
                    : others.contains(elementOf(stored));
        }

        final boolean removeWhere(Predicate<Entry> filter, boolean all) {
            boolean removed = false;
            for (Cursor cursor = new Cursor(); (all || !removed) && cursor.hasNext(); ) {
                removed |= cursor.removeNextIf(filter);
            }
            return removed;
        }

        private final class Cursor implements Iterator<E> {

            private final EntryCursor stored = map.storedEntries();
            private @Nullable Entry current;

            @Override
            public boolean hasNext() {
                return stored.hasNext();
            }

            @Override
            public E next() {
                return elementOf(advance());
            }

            Entry advance() {
                current = stored.next();
                return current;
            }

            @Override
            public void remove() {
                var unused = tryRemove();
            }

            /** The filter may write to the map, so it runs inside an update only if the key is contended and it has not written. */
            boolean removeNextIf(Predicate<Entry> filter) {
                Entry seen = advance();
                boolean filterWrites = false;
                for (int rereads = 0; rereads <= MAX_REREADS; rereads++) {
                    long writes = stored.ownWrites();
                    if (!filter.test(seen)) {
                        return false;
                    }
                    filterWrites |= stored.ownWrites() != writes;
                    current = seen;
                    if (tryRemove()) {
                        return true;
                    }
                    List<Entry> latest = hasValues() ? map.storedEntry(seen.key()) : List.of();
                    if (latest.isEmpty()) {
                        return false;
                    }
                    seen = latest.get(0);
                }
                Entry last = seen;
                return !filterWrites
                        && map.deleteIf(
                                last.key(),
                                value -> filter.test(new Entry(last.key(), value, last.version(), last.leaseId())));
            }

            boolean tryRemove() {
                Entry seen = current;
                if (seen == null) {
                    throw new IllegalStateException("remove() must follow next()");
                }
                current = null;
                return map.delete(seen.key(), hasValues() ? stored.expectedVersion(seen) : null);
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

        private Collection<?> checkKeys(Collection<?> others) {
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
            others.stream().filter(Objects::nonNull).map(map::keyOf).forEach(map::outdateLoad);
            return super.removeAll(others);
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
            return map.read(stored.key(), stored.payload());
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
        public boolean remove(Object value) {
            return removeWhere(stored -> matches(stored, value), false);
        }
    }

    private final class Entries extends SetView<Map.Entry<String, V>> {

        @Override
        Map.Entry<String, V> elementOf(Entry stored) {
            return new AbstractMap.SimpleEntry<>(stored.key(), map.read(stored.key(), stored.payload())) {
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
    }
}
