package io.distsync.benchmarks.runner;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class SpreadTest {

    @Test
    void medianOfAnOddNumberIsTheMiddleValue() {
        assertThat(Spread.of(List.of(9.0, 1.0, 2.0))).isEqualTo(new Spread(2, 1, 9));
    }

    @Test
    void medianOfAnEvenNumberLiesBetweenTheTwoInTheMiddle() {
        assertThat(Spread.of(List.of(4.0, 1.0, 2.0, 9.0))).isEqualTo(new Spread(3, 1, 9));
    }

    @Test
    void numbersAreShownWithThreeDigits() {
        assertThat(new Spread(12.345, 0.25, 81_968).range()).isEqualTo("(0.25 … 82,000)");
        assertThat(Spread.format(12.345)).isEqualTo("12.3");
        assertThat(Spread.format(0)).isEqualTo("0");
    }

    @Test
    void rangeHasTheUnitOfTheMedian() {
        Spread spread = new Spread(6_200_000, 900_000, 7_000_000);

        assertThat(Metric.RATE.median(spread)).isEqualTo("6.2 million/s");
        assertThat(Metric.RATE.range(spread)).isEqualTo("(0.9 … 7)");
    }
}
