package io.distsync.backend.faults;

import io.distsync.testsupport.tier.FullBuildTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The operations suite of PostgreSQL mode. A new {@link Procedure} needs a row in {@link #TABLE}. */
@FullBuildTest
class PostgresProceduresTest {

    private static final String[] BACKUP = {"Backing up with a dump", "Restoring a dump"};

    static final List<OperationsRow<?>> TABLE = List.of(
            row("one server", PostgresProcedures::rollingUpdate, "Rolling update"),
            row("one server", PostgresProcedures::restart, "Restarting PostgreSQL"),
            row("asynchronous standby", PostgresProcedures::switchOver, "Planned switchover"),
            row("synchronous standby", PostgresProcedures::failOver, "Failover after the loss of the primary"),
            row("the running server", PostgresProcedures::restoreIntoTheRunningServer, BACKUP),
            row("a new server", PostgresProcedures::restoreIntoANewServer, BACKUP),
            row("a new schema", PostgresProcedures::restoreAFile, BackupProcedures.BACKUP),
            row("oldest to newest", PostgresProcedures::upgrade, "Upgrading to a new major version"),
            row("one server", PostgresProcedures::rotateCredentials, "Rotating PostgreSQL credentials"),
            row("one server", PostgresProcedures::renameSchema, "Renaming the schema"),
            row("restores while the nodes run", PostgresProcedures::restoreWhileTheNodesRun),
            row("logical publication and VACUUM FULL", PostgresProcedures::publishAndRewriteTheTables));

    private static OperationsRow<PostgresDeployment> row(
            String variant, Consumer<PostgresProcedures> steps, String... procedures) {
        return new OperationsRow<>(
                List.of(procedures),
                "PostgreSQL, " + variant,
                PostgresDeployment::new,
                (shop, manual) -> steps.accept(new PostgresProcedures(shop, manual)));
    }

    static Stream<OperationsRow<?>> selectedRows() {
        return OperationsRow.selected(TABLE);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("selectedRows")
    void procedureKeepsAllGuarantees(OperationsRow<?> row, @TempDir Path directory) throws IOException {
        row.run(directory);
    }
}
