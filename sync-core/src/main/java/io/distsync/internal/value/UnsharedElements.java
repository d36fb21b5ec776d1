package io.distsync.internal.value;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/** The elements that only one of two collections has, by identity and in their order. A surplus duplicate can count as unshared. */
record UnsharedElements(List<Object> ofFirst, List<Object> ofSecond) {

    /*
     * Most updates insert, remove or replace elements at a few places. The comparison therefore walks both collections in step, and
     * searches for the next common element after a difference. It hashes only the elements that this walk leaves over.
     */

    private static final int MAX_SEARCHES = 8;

    static UnsharedElements between(Collection<?> firstElements, Collection<?> secondElements) {
        Object[] first = firstElements.toArray();
        Object[] second = secondElements.toArray();
        List<Object> ofFirst = new ArrayList<>();
        List<Object> ofSecond = new ArrayList<>();
        int i = 0;
        int j = 0;
        for (int searches = 0; searches < MAX_SEARCHES; searches++) {
            while (i < first.length && j < second.length && first[i] == second[j]) {
                i++;
                j++;
            }
            if (i == first.length || j == second.length) {
                break;
            }
            int inFirst = distanceTo(second[j], first, i);
            int inSecond = distanceTo(first[i], second, j);
            if (inFirst < inSecond) {
                i = take(first, i, i + inFirst, ofFirst);
            } else if (inSecond < inFirst) {
                j = take(second, j, j + inSecond, ofSecond);
            } else {
                ofFirst.add(first[i++]);
                ofSecond.add(second[j++]);
            }
        }
        take(first, i, first.length, ofFirst);
        take(second, j, second.length, ofSecond);

        Set<Object> unmatched = Collections.newSetFromMap(new IdentityHashMap<>(ofSecond.size()));
        unmatched.addAll(ofSecond);
        ofFirst.removeIf(unmatched::remove);
        ofSecond.retainAll(unmatched);
        return new UnsharedElements(ofFirst, ofSecond);
    }

    private static int distanceTo(Object wanted, Object[] elements, int from) {
        for (int i = from; i < elements.length; i++) {
            if (elements[i] == wanted) {
                return i - from;
            }
        }
        return Integer.MAX_VALUE;
    }

    private static int take(Object[] elements, int from, int to, List<Object> taken) {
        taken.addAll(Arrays.asList(elements).subList(from, to));
        return to;
    }
}
