package io.distsync.backend.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Compares the procedures of the manual with the table of {@link OperationsTest}, without running a row. */
class OperationsCoverageTest {

    private final List<String> documented =
            Procedure.all().stream().map(Procedure::title).toList();
    private final Set<String> performed = OperationsTest.TABLE.stream()
            .flatMap(row -> row.procedures().stream())
            .collect(Collectors.toSet());

    @Test
    void everyProcedureHasARow() {
        assertThat(documented)
                .as("sections with numbered steps, each of which needs a row in OperationsTest")
                .doesNotHaveDuplicates()
                .isSubsetOf(performed);
    }

    @Test
    void everyRowPerformsAProcedure() {
        assertThat(performed).as("procedures that the rows name").isNotEmpty().isSubsetOf(documented);
    }

    @Test
    void onlySectionsWithNumberedStepsAreProcedures() {
        String page = """
                # Manual

                ## Checking

                - Look at the server.

                ```bash
                redis-cli PING
                ```

                ### Repairing

                1. Save the data:

                   ```bash
                   redis-cli BGSAVE
                   ```

                2. Wait.

                ## Limits
                """;

        assertThat(Procedure.parse(page)).containsExactly(new Procedure("Repairing", List.of("BGSAVE")));
    }

    @Test
    void rowMustTakeAllCommandsInTheOrderOfTheManual() {
        ManualCommands manual = new ManualCommands(List.of(new Procedure("Repairing", List.of("BGSAVE", "SHUTDOWN"))));

        assertThatThrownBy(() -> manual.next("SHUTDOWN")).hasMessageContaining("BGSAVE");
        assertThat(manual.next("BGSAVE").line()).isEqualTo("BGSAVE");
        assertThatThrownBy(manual::assertAllTaken).hasMessageContaining("SHUTDOWN");
    }
}
