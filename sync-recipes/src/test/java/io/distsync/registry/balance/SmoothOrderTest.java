package io.distsync.registry.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.distsync.registry.ServiceInstance;
import io.distsync.testsupport.random.RandomTrials;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class SmoothOrderTest {

    @Test
    @DisplayName("R22: the order matches nginx")
    void orderOfNginx() {
        // The example comes from the commit that added the algorithm to nginx.
        assertThat(order(5, 1, 1)).containsExactly(0, 0, 1, 0, 2, 0, 0);
    }

    @Test
    @DisplayName("the order matches nginx for any weights")
    void orderOfNginxForAnyWeights() {
        RandomTrials.run(1_000, random -> {
            int[] weights = Fleet.ints(random.list(1, 12, () -> random.between(1, 20)));
            assertThat(SmoothOrder.order(weights)).isEqualTo(referenceOrder(weights));
        });
    }

    @Test
    @DisplayName("every instance stays close to its share in every prefix of the order")
    void neverFarFromItsShare() {
        RandomTrials.run(1_000, random -> {
            int[] weights = Fleet.ints(random.list(1, 8, () -> random.between(1, 50)));
            int sum = Arrays.stream(weights).sum();
            int[] taken = new int[weights.length];
            int[] order = SmoothOrder.order(weights);
            for (int turn = 1; turn <= order.length; turn++) {
                taken[order[turn - 1]]++;
                for (int i = 0; i < weights.length; i++) {
                    double share = (double) weights[i] * turn / sum;
                    assertThat(Math.abs(taken[i] - share)).isLessThan(weights.length);
                }
            }
            assertThat(taken).isEqualTo(weights);
        });
    }

    @Test
    @DisplayName("R22: a common divisor of the weights makes no difference")
    void commonDivisor() {
        assertThat(order(500, 100, 100)).isEqualTo(order(5, 1, 1));
        assertThat(order(1_000, 1_000, 1_000)).containsExactly(0, 1, 2);
    }

    @Test
    @DisplayName("R22: the order for 1,000 weighted instances is bounded, and shares are accurate to 1/65,536")
    void boundedOrder() {
        int[] weights =
                new Random(7).ints(1_000, 1, ServiceInstance.MAX_WEIGHT + 1).toArray();
        long sum = Arrays.stream(weights).asLongStream().sum();
        int[] turns = SmoothOrder.turns(weights);
        int length = Arrays.stream(turns).sum();

        assertThat(length).isBetween(SmoothOrder.MAX_TURNS - 1_000, SmoothOrder.MAX_TURNS + 1_000);
        assertThat(Arrays.stream(turns).min()).hasValue(1);
        for (int i = 0; i < weights.length; i++) {
            assertThat((double) turns[i]).isCloseTo((double) weights[i] * SmoothOrder.MAX_TURNS / sum, within(1.0));
        }
    }

    @Test
    void anInstanceWithLittleWeightAmongManyHasATurn() {
        int[] weights = IntStream.range(0, 1_000).map(i -> i == 0 ? 1 : 999).toArray();
        assertThat(SmoothOrder.turns(weights)[0]).isEqualTo(1);
    }

    private static int[] order(int... weights) {
        return SmoothOrder.order(SmoothOrder.turns(weights));
    }

    /** Computes the order step by step, as nginx does. */
    private static int[] referenceOrder(int[] weights) {
        int sum = Arrays.stream(weights).sum();
        long[] current = new long[weights.length];
        return IntStream.range(0, sum)
                .map(turn -> {
                    int best = -1;
                    for (int i = 0; i < weights.length; i++) {
                        current[i] += weights[i];
                        if (best < 0 || current[i] > current[best]) {
                            best = i;
                        }
                    }
                    current[best] -= sum;
                    return best;
                })
                .toArray();
    }
}
