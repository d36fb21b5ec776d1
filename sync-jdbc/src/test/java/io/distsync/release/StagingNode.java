package io.distsync.release;

import static io.distsync.backend.faults.Processes.report;
import static io.distsync.testsupport.wait.Waits.BOUND;

import io.distsync.SyncService;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.event.EventStore;
import io.distsync.event.Expected;
import io.distsync.event.NewEvent;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.transaction.TransactionParticipant;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.LongStream;
import javax.sql.DataSource;

/**
 * A process that creates the tables, stages the {@link #APPENDS}, and waits to be killed. It never moves them, because it has no
 * sweeps and does not report its commits to the backend. It must use only the API of release 0.3.0.
 */
public final class StagingNode {

    static final String STORE = "orders";
    static final String STAGED = "staged";

    /** Each append has a transaction of its own. The long one needs several chunks. */
    static final List<Append> APPENDS =
            List.of(new Append("b", 1, 1), new Append("a", 2, 4), new Append("b", 5, 104), new Append("a", 105, 105));

    /** An append of events with consecutive amounts. */
    record Append(String stream, long first, long last) {

        LongStream amounts() {
            return LongStream.rangeClosed(first, last);
        }
    }

    private StagingNode() {}

    /** Arguments: the port of the server. */
    public static void main(String[] arguments) throws IOException, SQLException {
        DataSource database = PostgresServer.dataSource(Integer.parseInt(arguments[0]), "postgres");
        try (JdbcSyncBackend backend =
                        JdbcSyncBackend.builder(database).withoutSweeps().build();
                SyncService service =
                        SyncService.builder(backend).timeout(BOUND).build();
                EventStore<Document> events = EventStore.open(service, STORE, EventNode.TYPES);
                Connection connection = database.getConnection()) {
            backend.connect();
            connection.setAutoCommit(false);
            for (Append append : APPENDS) {
                List<NewEvent<Document>> added = append.amounts()
                        .mapToObj(amount -> NewEvent.of(idOf(amount), Document.of("event", amount)))
                        .toList();
                try (TransactionParticipant joined = TransactionParticipant.join(service, backend.join(connection))) {
                    joined.transaction().stageOnce(events, append.stream(), Expected.any(), added);
                }
                connection.commit();
            }
            report("DONE", STAGED, JdbcSyncBackend.class.getResource("JdbcSyncBackend.class"));
            System.in.read();
        }
    }

    static String idOf(long amount) {
        return "id-" + amount;
    }
}
