package io.distsync.internal.value;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The expected sizes follow from the layout of HotSpot with compressed references. */
class WeightTest {

    private record Ids(Set<Long> ids) {}

    private record Branch(List<Branch> others) {}

    @Test
    void setCountsItsNodesAndItsBoxes() {
        Ids ids = new Ids(LongStream.range(1_000, 2_000).boxed().collect(Collectors.toSet()));

        assertThat(Weight.of(ids)).isCloseTo(1_000 * (32 + 24) + 2_048 * 4, withinPercentage(10));
    }

    @Test
    void samplesSpreadOverAList() {
        List<String> growing = IntStream.range(0, 1_000).mapToObj("x"::repeat).toList();

        assertThat(Weight.of(growing)).isCloseTo(1_000 * (500 + 48), withinPercentage(10));
    }

    @Test
    void arrayCountsItsElements() {
        assertThat(Weight.of(Map.of("a", Optional.of(new long[10_000])))).isCloseTo(80_000, withinPercentage(1));
    }

    @Test
    void referenceToAnOwnerCountsNothing() {
        Branch parent = new Branch(new ArrayList<>());
        IntStream.range(0, 1_000).forEach(i -> parent.others().add(new Branch(List.of(parent))));

        assertThat(Weight.of(parent)).isBetween(40_000, 80_000);
    }
}
