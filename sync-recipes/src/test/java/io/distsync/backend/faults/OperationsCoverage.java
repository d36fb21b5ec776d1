package io.distsync.backend.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Compares the procedures of some pages of the manual with a table of the operations suite, without running a row. */
abstract class OperationsCoverage {

    private final List<String> pages;
    private final List<String> performed;

    OperationsCoverage(List<String> pages, List<OperationsRow<?>> table) {
        this.pages = pages;
        this.performed =
                table.stream().flatMap(row -> row.procedures().stream()).toList();
    }

    @Test
    void everyProcedureHasARow() {
        assertThat(Procedure.on(pages))
                .extracting(Procedure::title)
                .as("sections with numbered steps, each of which needs a row")
                .isNotEmpty()
                .isSubsetOf(performed);
    }

    @Test
    void everyRowPerformsAProcedure() {
        assertThat(Procedure.all())
                .extracting(Procedure::title)
                .doesNotHaveDuplicates()
                .containsAll(performed);
    }
}
