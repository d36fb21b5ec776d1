package io.distsync.registry.balance;

import java.util.Arrays;

/** Draws indexes with probabilities in proportion to their weights, in constant time. */
final class WeightedDraw {

    /*
     * The alias method (Walker 1977; Vose, A Linear Algorithm for Generating Random Numbers with a Given Distribution,
     * 1991), in integers. Each index has a column whose height is the total weight. The index fills its column up to
     * its weight times the number of columns. One index with a surplus, the alias, fills the rest. A draw picks a
     * column and a height.
     */

    private final long height;
    private final long[] own;
    private final int[] alias;

    WeightedDraw(int[] weights) {
        int columns = weights.length;
        height = Arrays.stream(weights).asLongStream().sum();
        own = Arrays.stream(weights)
                .mapToLong(weight -> (long) weight * columns)
                .toArray();
        alias = new int[columns];
        int[] open = new int[columns]; // Underfull columns from the front, overfull columns from the back.
        int underfull = 0;
        int overfull = columns;
        for (int i = 0; i < columns; i++) {
            if (own[i] < height) {
                open[underfull++] = i;
            } else {
                open[--overfull] = i;
            }
        }
        while (underfull > 0 && overfull < columns) {
            int filled = open[--underfull];
            int filler = open[overfull];
            alias[filled] = filler;
            own[filler] -= height - own[filled];
            if (own[filler] < height) {
                overfull++;
                open[underfull++] = filler;
            }
        }
    }

    /**
     * Draws an index.
     *
     * @param random 64 random bits: the upper half picks the column, and the lower half picks the height
     */
    int draw(long random) {
        int column = (int) (((random >>> 32) * own.length) >>> 32);
        long at = ((random & 0xFFFF_FFFFL) * height) >>> 32;
        return at < own[column] ? column : alias[column];
    }
}
