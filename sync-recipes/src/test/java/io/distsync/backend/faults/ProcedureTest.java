package io.distsync.backend.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Shows how the operations suite reads the manual. */
class ProcedureTest {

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

                   ```sql
                   SELECT 1
                   FROM clock;
                   CHECKPOINT;
                   ```

                   ```bash
                   pg_dump shop
                   ```

                ## Limits
                """;

        assertThat(Procedure.parse(page))
                .containsExactly(new Procedure(
                        "Repairing", List.of("BGSAVE", "SELECT 1 FROM clock", "CHECKPOINT", "pg_dump shop")));
    }

    @Test
    void rowMustTakeAllCommandsInTheOrderOfTheManual() {
        ManualCommands manual = new ManualCommands(List.of(new Procedure("Repairing", List.of("BGSAVE", "SHUTDOWN"))));

        assertThatThrownBy(() -> manual.next("SHUTDOWN")).hasMessageContaining("BGSAVE");
        assertThat(manual.next("BGSAVE").line()).isEqualTo("BGSAVE");
        assertThatThrownBy(manual::assertAllTaken).hasMessageContaining("SHUTDOWN");
    }
}
