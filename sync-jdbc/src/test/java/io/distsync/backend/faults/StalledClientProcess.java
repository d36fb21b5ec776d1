package io.distsync.backend.faults;

import static io.distsync.backend.faults.Processes.report;

import io.distsync.backend.BackendTransaction;
import io.distsync.backend.Commit;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.error.SyncException;
import io.distsync.version.Version;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;

/** A process that writes one entry and reports the outcome. The test pauses it while it holds the topic. */
final class StalledClientProcess {

    static final String KEY = "stalled";

    /** The moment at which the test pauses the process. Each one has a topic with its name. */
    enum Stall {
        BETWEEN_STATEMENTS,
        JOINED_REPLY,
        ORDINARY_REPLY
    }

    private StalledClientProcess() {}

    /**
     * Writes the entry, and selects all entries of the topic.
     *
     * @param arguments the port and the {@link Stall}
     */
    public static void main(String[] arguments) throws IOException {
        int port = Integer.parseInt(arguments[0]);
        Stall stall = Stall.valueOf(arguments[1]);
        Commit commit = new Commit(
                stall.name(),
                new RequestId(ProcessHandle.current().pid(), 1),
                Version.ABSENT,
                List.of(),
                List.of(Mutation.put(KEY, Payload.ofInteger(1))),
                Selection.first("", 100),
                TopicOptions.defaults());
        try (JdbcSyncBackend backend = PostgresStore.builder(port)
                        .timeout(Duration.ofMinutes(1))
                        .transactionIdleTimeout(Duration.ofSeconds(5))
                        .build();
                Connection connection = PostgresStore.begin(port)) {
            if (stall == Stall.ORDINARY_REPLY) {
                StoreReader.get(backend.commit(commit));
            } else {
                BackendTransaction transaction = backend.join(connection);
                transaction.commit(commit);
                report("WRITTEN", "entry", "");
                int unused = System.in.read();
                connection.commit();
            }
            report("ENDED", "outcome", "committed");
        } catch (CompletionException e) {
            report("ENDED", "outcome", String.valueOf(e.getCause()));
        } catch (SyncException | SQLException e) {
            report("ENDED", "outcome", e);
        }
    }
}
