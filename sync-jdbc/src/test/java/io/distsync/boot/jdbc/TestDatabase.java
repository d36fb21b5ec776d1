package io.distsync.boot.jdbc;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.testsupport.postgres.PostgresServer;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/** An empty database on the shared server. */
final class TestDatabase {

    static final Topic<Long> VISITS = Topic.of("visits", Long.class).withInitial(() -> 0L);

    final PostgresServer server = PostgresServer.shared();
    final String name = server.createDatabase();

    /** Returns a runner in PostgreSQL mode that has no data source. */
    static ApplicationContextRunner withoutDataSource() {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class))
                .withPropertyValues("sync.mode=jdbc");
    }

    /** Commits once and returns the number of such commits in the store. */
    static long visit(ApplicationContext context) {
        return context.getBean(SyncService.class)
                .optimisticUpdate(VISITS, visits -> visits + 1)
                .value();
    }

    ApplicationContextRunner runner() {
        return withoutDataSource()
                .withConfiguration(AutoConfigurations.of(DataSourceAutoConfiguration.class))
                .withPropertyValues("spring.datasource.url=" + url(), "spring.datasource.username=postgres");
    }

    /** Returns a URL without a user. */
    String url() {
        return "jdbc:postgresql://127.0.0.1:" + server.port() + "/" + name;
    }

    /** Creates a user who may not create tables, but may read and write all that are created later. */
    String createUser(String suffix) {
        String user = name + "_" + suffix;
        execute("CREATE USER " + user + "; REVOKE CREATE ON SCHEMA public FROM PUBLIC;"
                + " ALTER DEFAULT PRIVILEGES GRANT SELECT, INSERT, UPDATE, DELETE ON TABLES TO " + user);
        return user;
    }

    void execute(String sql) {
        server.execute(name, sql);
    }

    @Nullable
    String query(String sql) {
        return server.query(name, sql);
    }

    /** Returns the distinct values of a column of {@code pg_stat_activity} for the sessions of the backend. */
    @Nullable
    String sessions(String column) {
        return query("SELECT string_agg(DISTINCT " + column + "::text, ',') FROM pg_stat_activity"
                + " WHERE datname = current_database() AND application_name LIKE 'distsync%'");
    }

    /** Returns the schemas that have the tables. */
    @Nullable
    String schemas() {
        return query("SELECT string_agg(schemaname, ',') FROM pg_tables WHERE tablename = 'sync_store'");
    }
}
