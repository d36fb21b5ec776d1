package io.distsync.backend.faults;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.faults.JobFaultScenario.Aim;
import io.distsync.backend.faults.JobFaultScenario.Target;
import io.distsync.backend.faults.JobNodeProcess.Application;
import io.distsync.backend.faults.JobProbe.Point;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.job.JobRun;
import io.distsync.job.JobTask;
import io.distsync.lease.FencingToken;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.transaction.jdbc.JdbcTransactions;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Runs the {@link JobFaultScenario} in PostgreSQL mode. A restart of the store kills the server. A second job inserts a row
 * without a unique key, and finishes its run in the same transaction.
 */
@ServerTest
@FullBuildTest
class PostgresJobFaultsTest implements JobFaultScenario.Subject {

    private static final String ROWS = "rows";

    @AutoClose
    private final PostgresStore store = PostgresStore.launch();

    /** Takes the port of the server. */
    static final class RowWriter extends Application {

        private @Nullable JdbcSyncBackend backend;
        private int port;

        @Override
        SyncBackend open(List<String> arguments) {
            port = Integer.parseInt(arguments.get(0));
            backend = PostgresStore.builder(port)
                    .transactionIdleTimeout(Duration.ofSeconds(1))
                    .build();
            return backend;
        }

        @Override
        Map<String, JobTask> tasks(SyncService service, JobProbe probe) {
            JdbcTransactions transactions = JdbcTransactions.of(service, requireNonNull(backend));
            return Map.of(JobNodeProcess.JOB, probe::work, ROWS, run -> write(transactions, probe, run));
        }

        private void write(JdbcTransactions transactions, JobProbe probe, JobRun run) throws SQLException {
            probe.work(run);
            AtomicBoolean finishing = new AtomicBoolean();
            try (Connection connection = intercept(PostgresStore.begin(port), () -> {
                if (finishing.getAndSet(false)) {
                    probe.pass(Point.BEFORE_FENCE, run);
                }
            })) {
                transactions.execute(connection, transaction -> {
                    insert(connection, run);
                    finishing.set(true);
                    transaction.finish(run);
                    probe.pass(Point.BEFORE_COMMIT, run);
                    return true;
                });
            }
            probe.pass(Point.AFTER_COMMIT, run);
        }

        private static void insert(Connection connection, JobRun run) throws SQLException {
            try (PreparedStatement insert = connection.prepareStatement("INSERT INTO job_row VALUES (?, ?)")) {
                insert.setLong(1, run.due().toEpochMilli());
                insert.setString(2, run.token().toString());
                insert.execute();
            }
        }

        private static Connection intercept(Connection connection, Runnable beforeStatement) {
            return (Connection) Proxy.newProxyInstance(
                    RowWriter.class.getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, values) -> {
                        if (method.getName().endsWith("Statement")) {
                            beforeStatement.run();
                        }
                        try {
                            return method.invoke(connection, values);
                        } catch (InvocationTargetException e) {
                            throw requireNonNull(e.getCause());
                        }
                    });
        }
    }

    @Test
    void eachDueTimeIsFinishedOnceAndHasOneRowDespiteFaults() {
        store.execute("CREATE TABLE job_row (due bigint, token text)");
        JobFaultScenario.run(this);
    }

    @Override
    public Class<? extends Application> application() {
        return RowWriter.class;
    }

    @Override
    public List<String> arguments(String node) {
        return store.arguments();
    }

    @Override
    public List<Target> targets() {
        Stream<Target> inTheTransaction = Stream.of(
                new Target(ROWS, Point.AFTER_COMMIT, Aim.HELD),
                new Target(ROWS, Point.BEFORE_FENCE, Aim.HELD),
                new Target(ROWS, Point.BEFORE_COMMIT, Aim.HELD),
                new Target(ROWS, Point.BEFORE_COMMIT, Aim.RELEASED),
                new Target(ROWS, Point.WORKING, Aim.HELD));
        return Stream.concat(inTheTransaction, Target.OF_A_PLAIN_JOB.stream().skip(2))
                .toList();
    }

    @Override
    public void restartStore(JobFaultScenario scenario, String survivor) {
        store.kill();
        store.start();
    }

    @Override
    public void verify(String job, NavigableMap<Long, FencingToken> finished) {
        if (job.equals(ROWS)) {
            assertThat(store.lines("SELECT string_agg(due || '=' || token, E'\\n' ORDER BY due) FROM job_row"
                            + " WHERE due <= " + finished.lastKey()))
                    .as("one row for each due time, from the attempt that has finished it")
                    .containsExactlyElementsOf(
                            finished.entrySet().stream().map(Object::toString).toList());
        }
    }
}
