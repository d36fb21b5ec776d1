package io.distsync.internal.value;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The expected sizes follow from the layout of HotSpot with compressed references. */
class WeightTest {

    private record Ids(Set<Long> ids) {}

    private record Branch(List<Branch> others) {}

    private record Counted(Object texts, long counter) {}

    private static final List<String> TEXTS =
            IntStream.range(0, 1_000).mapToObj(i -> "x".repeat(1_000) + i).toList();

    @Test
    void sharedFieldCountsNothing() {
        assertThat(Weight.beyond(new Counted(TEXTS, 2), new Counted(TEXTS, 1))).isEqualTo(24);
    }

    @Test
    void replacedElementCountsWithoutItsSharedParts() {
        Object before = Map.of("a", Optional.of(new Counted(TEXTS, 1)), "b", TEXTS);
        Object after = Map.of("a", Optional.of(new Counted(TEXTS, 2)), "b", TEXTS);

        assertThat(Weight.beyond(after, before)).isBetween(24, 200);
    }

    @Test
    void editedListCountsItsReferencesAndItsNewElements() {
        Random random = new Random(1);
        for (int trial = 0; trial < 200; trial++) {
            List<String> edited = new ArrayList<>(TEXTS);
            for (int edits = trial % 20; edits > 0; edits--) {
                int index = random.nextInt(edited.size());
                switch (random.nextInt(5)) {
                    case 0 -> edited.add(index, "y".repeat(10_000));
                    case 1 -> edited.set(index, "y".repeat(10_000));
                    case 2 -> edited.remove(index);
                    case 3 -> Collections.rotate(edited, index);
                    default -> Collections.swap(edited, 0, index);
                }
            }
            long added = edited.stream().filter(text -> text.startsWith("y")).count();

            assertThat(Weight.beyond(edited, TEXTS)).isEqualTo(48 + 4L * edited.size() + 10_044 * added);
        }
    }

    @Test
    void equalCopyCountsInFull() {
        List<String> copy =
                TEXTS.stream().map(text -> new String(text.toCharArray())).toList();

        assertThat(Weight.beyond(copy, TEXTS)).isCloseTo(Weight.of(copy), withinPercentage(1));
    }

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
