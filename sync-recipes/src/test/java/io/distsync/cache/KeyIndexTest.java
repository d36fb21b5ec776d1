package io.distsync.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.cache.KeyIndex.Keyed;
import io.distsync.testsupport.tier.SlowTest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@SlowTest
class KeyIndexTest {

    private final KeyIndex<Keyed> index = new KeyIndex<>();

    @ParameterizedTest
    @ValueSource(ints = {1, 4, 200})
    void behavesLikeAMapUnlessItReportsAnOmission(int keysPerHashCode) {
        Random random = new Random(1);
        Map<Object, Keyed> expected = new HashMap<>();
        for (int step = 0; step < 20_000; step++) {
            int number = step / 20 + random.nextInt(500);
            List<Integer> key = key(number / keysPerHashCode, number);
            Keyed previous = expected.remove(key);
            if (index.get(key) != null || !index.isIncomplete()) {
                assertThat(index.get(key)).isSameAs(previous);
            }
            if (random.nextBoolean()) {
                expected.put(key, put(key));
            }
            if (previous != null) {
                index.remove(previous);
            }
        }

        assertThat(index.isIncomplete()).isEqualTo(keysPerHashCode == 200);
    }

    @Test
    void aReaderFindsAnEntryWhileItsNeighboursChangeAndTheTableGrows() {
        Keyed before = put(key(7, -2));
        Keyed stable = put(key(7, -1));
        CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
            index.remove(before);
            IntStream.range(0, 20_000).forEach(i -> {
                index.remove(put(key(7, i)));
                put(i);
            });
        });

        do {
            assertThat(index.get(key(7, -1))).isSameAs(stable);
        } while (!writer.isDone());
        writer.join();
    }

    /** Returns a key whose hash code depends only on the group. */
    private static List<Integer> key(int group, int number) {
        return List.of(number, group - 31 * number);
    }

    private Keyed put(Object key) {
        Keyed entry = new Keyed(key, key.hashCode());
        index.put(entry);
        return entry;
    }
}
