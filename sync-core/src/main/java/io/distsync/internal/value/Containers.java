package io.distsync.internal.value;

import java.lang.reflect.Array;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;

/** Lists the parts of the objects that have elements or entries in place of {@link Fields}. */
public final class Containers {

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
}
