package io.distsync.internal.codec;

import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

/** Pairs the equal elements of a list before and after an update. */
final class ElementMatching {

    static final int NONE = -1;

    private final boolean slides;
    private final int[] oldOfNew;
    private final BitSet paired = new BitSet();

    /** Pairs the elements. Equal numbers stand for equal elements. */
    ElementMatching(int[] before, int[] after) {
        oldOfNew = new int[after.length];
        Arrays.fill(oldOfNew, NONE);
        int start = 0;
        int oldEnd = before.length;
        int newEnd = after.length;
        for (; start < oldEnd && start < newEnd && before[start] == after[start]; start++) {
            pair(start, start);
        }
        while (start < oldEnd && start < newEnd && before[oldEnd - 1] == after[newEnd - 1]) {
            pair(--oldEnd, --newEnd);
        }
        Map<Integer, TreeSet<Integer>> unpaired = new HashMap<>();
        for (int i = start; i < oldEnd; i++) {
            unpaired.computeIfAbsent(before[i], element -> new TreeSet<>()).add(i);
        }
        int previous = NONE;
        for (int i = start; i < newEnd; i++) {
            TreeSet<Integer> equal = unpaired.get(after[i]);
            if (equal != null && !equal.isEmpty()) {
                Integer following = equal.higher(previous);
                previous = following == null ? equal.first() : following;
                equal.remove(previous);
                pair(previous, i);
            }
        }
        int kept = paired.cardinality();
        int dropped = before.length - kept;
        int arrived = after.length - kept;
        boolean keepsAnEnd = Arrays.equals(before, 0, kept, after, 0, kept)
                || Arrays.equals(before, dropped, before.length, after, arrived, after.length);
        slides = !keepsAnEnd
                && (Arrays.equals(before, dropped, before.length, after, 0, kept)
                        || Arrays.equals(before, 0, kept, after, arrived, after.length));
    }

    private void pair(int oldIndex, int newIndex) {
        oldOfNew[newIndex] = oldIndex;
        paired.set(oldIndex);
    }

    /** Returns the index of the old element that a new one is paired with, or {@link #NONE}. */
    int oldIndexOf(int newIndex) {
        return oldOfNew[newIndex];
    }

    /** Returns whether elements have only left at one end, and arrived at the other. */
    boolean slides() {
        return slides;
    }

    boolean isPaired(int oldIndex) {
        return paired.get(oldIndex);
    }
}
