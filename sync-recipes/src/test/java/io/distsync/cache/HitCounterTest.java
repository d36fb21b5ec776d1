package io.distsync.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HitCounterTest {

    @Test
    void countIsExactWhileThreadsShareAndInheritSlots() throws InterruptedException {
        HitCounter counter = new HitCounter();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            Thread thread = new Thread(() -> IntStream.range(0, 1_000).forEach(hit -> counter.increment()));
            threads.add(thread);
            thread.start();
            if (i > 200) {
                assertThat(counter.sum()).isLessThanOrEqualTo(threads.size() * 1_000L);
            }
        }
        for (Thread thread : threads) {
            thread.join();
        }

        assertThat(counter.sum()).isEqualTo(300_000);
    }
}
