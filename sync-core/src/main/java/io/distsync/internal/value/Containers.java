package io.distsync.internal.value;

import java.lang.reflect.Array;
import java.util.AbstractList;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes the objects that have elements or entries in place of {@link Fields}. */
public final class Containers {

    private static final Set<String> NATURAL_ORDERS = Set.of(
            Comparator.naturalOrder().getClass().getName(),
            "kotlin.comparisons.NaturalOrderComparator",
            "com.google.common.collect.NaturalOrdering");

    /** The queues that are known to be first-in, first-out. */
    private static final List<Class<?>> PLAIN_QUEUES = List.of(
            LinkedList.class,
            ArrayDeque.class,
            ConcurrentLinkedQueue.class,
            ConcurrentLinkedDeque.class,
            LinkedBlockingQueue.class,
            LinkedBlockingDeque.class,
            LinkedTransferQueue.class);

    private Containers() {}

    /** Returns whether the class is a collection, an array or a map. */
    public static boolean isContainer(Class<?> type) {
        return type.isArray() || Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type);
    }

    /** Returns whether the object is a collection or an array. */
    public static boolean isSequence(Object value) {
        return value instanceof Collection || value.getClass().isArray();
    }

    /** Returns a collection itself, or a view of an array. */
    public static Collection<?> elements(Object sequence) {
        if (sequence instanceof Collection<?> collection) {
            return collection;
        }
        if (sequence instanceof Object[] array) {
            return Arrays.asList(array);
        }
        return new AbstractList<Object>() {
            @Override
            public Object get(int index) {
                return Array.get(sequence, index);
            }

            @Override
            public int size() {
                return Array.getLength(sequence);
            }
        };
    }

    /**
     * Describes the rule that a container follows beyond the contract of a list, a set, a map or an unbounded first-in, first-out queue, and
     * how to keep it. Returns {@code null} if there is none. A codec stores only the elements.
     */
    public static @Nullable String ruleOf(Object container) {
        Class<?> type = container.getClass();
        if (container instanceof LinkedHashMap && !Classes.isJdk(type) && evicts(type)) {
            return "evicts entries, but is read as a plain map; declare it with its class, or remove entries in the update";
        }
        String remedy =
                ", which is not stored; copy the elements into such a collection in the constructor or setter. Jackson prefers a public constructor with parameters";
        if (comparatorOf(container) != null) {
            return "has a comparator" + remedy;
        }
        long capacity = container instanceof BlockingQueue<?> queue
                ? (long) queue.remainingCapacity() + queue.size()
                : Long.MAX_VALUE;
        if (capacity < Integer.MAX_VALUE) {
            return "has a capacity of " + capacity + remedy;
        }
        return container instanceof Queue && PLAIN_QUEUES.stream().noneMatch(plain -> plain.isInstance(container))
                ? "has the behaviour of a " + type.getName() + remedy
                : null;
    }

    /** Returns the comparator of a sorted container, also through a wrapper. It is {@code null} for the natural order. */
    public static @Nullable Comparator<?> comparatorOf(Object container) {
        Comparator<?> order = orderOf(container);
        return order == null || NATURAL_ORDERS.contains(order.getClass().getName()) ? null : order;
    }

    private static @Nullable Comparator<?> orderOf(Object container) {
        if (container instanceof SortedMap<?, ?> map) {
            return map.comparator();
        } else if (container instanceof SortedSet<?> set) {
            return set.comparator();
        } else if (container instanceof PriorityQueue<?> queue) {
            return queue.comparator();
        } else if (container instanceof PriorityBlockingQueue<?> queue) {
            return queue.comparator();
        }
        Spliterator<?> keys = (container instanceof Map<?, ?> map ? map.keySet() : elements(container)).spliterator();
        return keys.hasCharacteristics(Spliterator.SORTED) ? keys.getComparator() : null;
    }

    private static boolean evicts(Class<?> map) {
        return Classes.hierarchy(map)
                .takeWhile(type -> !Classes.isJdk(type))
                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                .anyMatch(method -> method.getName().equals("removeEldestEntry"));
    }
}
