package io.distsync.internal.collection;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.Spliterator;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Implements the reads of a replica's {@code asMap()}. */
public final class ReplicaMap<V> extends AbstractMap<String, V> {

    private final Function<String, Optional<V>> lookup;
    private final Predicate<String> contains;
    private final IntSupplier count;
    private final Supplier<Stream<String>> keys;
    private final Supplier<Stream<Entry<String, V>>> snapshot;

    public ReplicaMap(
            Function<String, Optional<V>> lookup,
            Predicate<String> contains,
            IntSupplier count,
            Supplier<Stream<String>> keys,
            Supplier<Stream<Entry<String, V>>> snapshot) {
        this.lookup = lookup;
        this.contains = contains;
        this.count = count;
        this.keys = keys;
        this.snapshot = snapshot;
    }

    /** Refuses a key that is no string, as the view of the map does. */
    @Override
    public @Nullable V get(Object key) {
        return lookup.apply((String) Objects.requireNonNull(key, "key")).orElse(null);
    }

    @Override
    public boolean containsKey(Object key) {
        return contains.test((String) Objects.requireNonNull(key, "key"));
    }

    @Override
    public int size() {
        return count.getAsInt();
    }

    @Override
    public Set<String> keySet() {
        return new Elements<>(keys) {
            @Override
            public boolean contains(Object key) {
                return containsKey(key);
            }
        };
    }

    @Override
    public Collection<V> values() {
        return new Elements<>(() -> snapshot.get().map(Entry::getValue));
    }

    @Override
    public Set<Entry<String, V>> entrySet() {
        return new Elements<>(snapshot);
    }

    /** Each iteration and each stream shows one moment. The wrapper of the map hides that the values are a set. */
    private class Elements<E> extends AbstractSet<E> {

        private final Supplier<Stream<E>> moment;

        Elements(Supplier<Stream<E>> moment) {
            this.moment = moment;
        }

        @Override
        public Iterator<E> iterator() {
            return moment.get().iterator();
        }

        @Override
        public Spliterator<E> spliterator() {
            return moment.get().spliterator();
        }

        @Override
        public int size() {
            return count.getAsInt();
        }
    }
}
