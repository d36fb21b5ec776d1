package io.distsync.internal.value;

import java.lang.ref.SoftReference;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.RandomAccess;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A modifiable list that creates each element when it is first read. It keeps an element unless the heap runs out, so it can stand for
 * more copies than fit into the heap together. Several threads may read it.
 */
public final class DeferredList<E> extends AbstractList<E> implements RandomAccess {

    private static final long MAX_EAGER_BYTES = 2 << 20;

    private final List<Supplier<E>> elements = new ArrayList<>();

    private DeferredList() {}

    /** Returns a new list of the results of the function, which is deferred if their encoded forms together are large. */
    public static <S, E> List<E> of(List<S> sources, Function<S, E> function, ToLongFunction<S> encodedBytes) {
        long bytes = 0;
        for (int i = 0; i < sources.size(); i++) {
            bytes += encodedBytes.applyAsLong(sources.get(i));
        }
        if (bytes > MAX_EAGER_BYTES) {
            DeferredList<E> deferred = new DeferredList<>();
            sources.forEach(source -> deferred.elements.add(new Element<>(source, function)));
            return deferred;
        }
        List<E> results = new ArrayList<>(sources.size());
        for (int i = 0; i < sources.size(); i++) {
            results.add(function.apply(sources.get(i)));
        }
        return results;
    }

    @Override
    public int size() {
        return elements.size();
    }

    @Override
    public E get(int index) {
        return elements.get(index).get();
    }

    @Override
    public E set(int index, E element) {
        return elements.set(index, () -> element).get();
    }

    @Override
    public void add(int index, E element) {
        modCount++;
        elements.add(index, () -> element);
    }

    @Override
    public E remove(int index) {
        modCount++;
        return elements.remove(index).get();
    }

    @Override
    public boolean removeIf(Predicate<? super E> filter) {
        modCount++;
        return elements.removeIf(element -> filter.test(element.get()));
    }

    @Override
    protected void removeRange(int from, int to) {
        modCount++;
        elements.subList(from, to).clear();
    }

    private static final class Element<S, E> implements Supplier<E> {

        private final S source;
        private final Function<S, E> function;
        private @Nullable SoftReference<E> result;

        Element(S source, Function<S, E> function) {
            this.source = source;
            this.function = function;
        }

        @Override
        public synchronized E get() {
            E value = result == null ? null : result.get();
            if (value == null) {
                value = function.apply(source);
                result = new SoftReference<>(value);
            }
            return value;
        }
    }
}
