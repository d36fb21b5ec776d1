package io.distsync.registry.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.random.RandomTrials;
import java.util.Arrays;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class WeightedDrawTest {

    private static final long RANGE = 1L << 32;

    /** Draws each column at each height once, so that the shares are exact. */
    @Test
    @DisplayName("each index gets exactly its share of all possible draws")
    void exactShares() {
        RandomTrials.run(1_000, random -> {
            int[] weights = Fleet.ints(random.list(1, 20, () -> random.between(1, 60)));
            int columns = weights.length;
            int height = Arrays.stream(weights).sum();
            WeightedDraw draw = new WeightedDraw(weights);
            int[] counted = new int[columns];
            for (int column = 0; column < columns; column++) {
                for (int at = 0; at < height; at++) {
                    counted[draw.draw((firstOf(column, columns) << 32) | firstOf(at, height))]++;
                }
            }
            assertThat(counted)
                    .isEqualTo(Arrays.stream(weights).map(w -> w * columns).toArray());
        });
    }

    /** Divides the 32-bit range into equal parts and returns the smallest number in the given part. */
    private static long firstOf(int part, int parts) {
        return (part * RANGE + parts - 1) / parts;
    }
}
