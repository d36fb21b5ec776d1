package io.distsync.backend.faults;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One run of the operations suite, which performs {@link Procedure}s of the manual on real processes under a {@link Load}.
 * No call may fail, no acknowledged write may be lost or applied twice, reads must be linearizable, listeners must receive
 * every change, a lock must have one holder, and its tokens must grow. A row that restores a backup declares its loss with
 * {@link LoadHistory#permitLoss}.
 *
 * @param procedures the titles of the procedures that the steps perform, in that order
 * @param variant distinguishes the rows of one procedure
 */
record OperationsRow<D extends Deployment>(
        List<String> procedures, String variant, Function<Path, D> deployment, Steps<D> steps) {

    private static final Logger log = LoggerFactory.getLogger(OperationsRow.class);

    /** The steps of a row, including the start of its nodes. */
    interface Steps<D extends Deployment> {
        void perform(D deployment, ManualCommands manual) throws IOException;
    }

    /** Returns the rows whose names match {@code -Dsync.test.operations=<regex>}. */
    static Stream<OperationsRow<?>> selected(List<OperationsRow<?>> table) {
        Pattern selection = Pattern.compile(System.getProperty("sync.test.operations", ""));
        return table.stream().filter(row -> selection.matcher(row.toString()).find());
    }

    void run(Path directory) throws IOException {
        ManualCommands manual =
                new ManualCommands(procedures.stream().map(Procedure::titled).toList());
        try (D application = deployment.apply(directory)) {
            perform(application, manual);
            log.info("{}: {}", this, application.history().summary());
        }
    }

    private void perform(D application, ManualCommands manual) throws IOException {
        try {
            steps.perform(application, manual);
            manual.assertAllTaken();
            application.verify();
        } catch (ConditionTimeoutException e) {
            log.error("{} is stuck: {}", this, e.getMessage());
            throw new AssertionError(application.describe(), e);
        }
    }

    @Override
    public String toString() {
        return (String.join(", ", procedures) + " (" + variant + ")").strip();
    }
}
