package io.distsync.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class AlternatingRoundsTest {

    @Test
    void ratiosPairTheValuesOfOneRound() {
        Iterator<Double> values = List.of(1.0, 2.0, 12.0, 3.0).iterator();

        assertThat(AlternatingRounds.compare(2, List.of("ms"), List.of("a", "b"), each -> List.of(values.next())))
                .containsExactly("ms | a | 2 (1 … 3) | ratio 1 (1 … 1)", "ms | b | 7 (2 … 12) | ratio 3 (2 … 4)");
    }

    @Nested
    @ServerTest
    @FullBuildTest
    class OnRedis {

        @Test
        void firstUpdatesYieldAllFigures() {
            assertThat(FirstUpdates.run(1, List.of("-XX:TieredStopAtLevel=1"))).hasSize(8);
        }

        @Test
        void hotKeyYieldsAllFigures() {
            assertThat(new SideBySide(0, 1, 1).run("hot-key")).hasSize(2 * 5);
            assertThat(new SideBySide(0, 1, 1).run("single")).hasSize(2 * 4);
            assertThat(new SideBySide(0, 1, 1).run("listener")).hasSize(2 * 4);
            assertThat(new SideBySide(0, 1, 1).run("lock")).hasSize(2 * 4);
        }
    }
}
