package io.distsync.benchmarks.map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Measures small maps. The contenders verify their own copies. */
@ServerTest
@FullBuildTest
@Timeout(300)
class MapFiguresSmokeTest {

    @ParameterizedTest
    @EnumSource
    void loadsTakeOnePassHandlesShareTheirBytesAndAllExpiriesArrive(MapFigures.Mode mode) {
        MapFigures figures = MapFigures.measure(mode, 15_000, 1);

        assertThat(figures.loads)
                .filteredOn(load -> load.contender().equals("distsync"))
                .extracting(Loads.Result::entries, Loads.Result::passes)
                .containsExactly(tuple(1_500, 1), tuple(15_000, 1));
        double ofOneHandle = figures.bytesPerChange.get(0);
        assertThat(figures.bytesPerChange)
                .hasSize(3)
                .allSatisfy(bytes -> assertThat(bytes).isBetween((double) Entries.VALUE_BYTES, 1.5 * ofOneHandle));
        assertThat(figures.expiries.expired()).isEqualTo(1_500);
        assertThat(figures.loadRows()).hasLineCount(mode == MapFigures.Mode.REDIS ? 6 : 4);
        assertThat(figures.changeRow()).contains("| 1,500 of 1,500 |");
    }
}
