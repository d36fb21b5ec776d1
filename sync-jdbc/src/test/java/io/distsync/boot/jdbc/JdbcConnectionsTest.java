package io.distsync.boot.jdbc;

import static io.distsync.boot.jdbc.TestDatabase.visit;
import static io.distsync.boot.jdbc.TestDatabase.withoutDataSource;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import io.distsync.testsupport.tier.FullBuildTest;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.jdbc.autoconfigure.JdbcConnectionDetails;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;

/** Tests from which settings the backend derives its connections. */
@FullBuildTest
class JdbcConnectionsTest {

    private final TestDatabase database = new TestDatabase();

    @Test
    void sessionsAreNamedAndBypassThePool() {
        database.runner().withPropertyValues("spring.application.name=shop").run(context -> {
            assertThat(visit(context)).isOne();
            assertThat(database.sessions("application_name")).isEqualTo("distsync shop");
            assertThat(context.getBean(HikariDataSource.class).isRunning()).isFalse();
        });
        eventually().until(() -> database.sessions("pid") == null);
    }

    @Test
    void schemaOfThePoolApplies() {
        assertUsesSchema("spring.datasource.hikari.schema=shop");
    }

    @Test
    void initSqlOfThePoolApplies() {
        assertUsesSchema("spring.datasource.hikari.connection-init-sql=SET search_path = shop");
    }

    @Test
    void driverPropertiesOfThePoolApply() {
        assertUsesSchema("spring.datasource.hikari.data-source-properties.currentSchema=shop");
    }

    @Test
    void ownSchemaApplies() {
        assertUsesSchema("sync.jdbc.schema=shop");
    }

    @Test
    void newConnectionsUseRotatedCredentials() {
        String second = database.createUser("second");
        String third = database.createUser("third");
        database.runner().run(context -> {
            HikariDataSource pool = context.getBean(HikariDataSource.class);
            pool.getHikariConfigMXBean().setUsername(second);
            awaitReconnectAs(second);

            pool.setCredentialsProvider(() -> Credentials.of(third, "secret"));
            awaitReconnectAs(third);
            assertThat(visit(context)).isOne();
        });
    }

    @Test
    void ownUserReplacesThatOfThePool() {
        database.runner()
                .withPropertyValues("spring.datasource.username=nobody", "sync.jdbc.username=postgres")
                .run(context -> assertThat(visit(context)).isOne());
    }

    @Test
    void connectionDetailsTakePrecedence() {
        database.runner()
                .withPropertyValues("spring.datasource.url=jdbc:h2:mem:unused")
                .withBean(JdbcConnectionDetails.class, () -> new Details(database.url()))
                .run(context -> assertThat(visit(context)).isOne());
    }

    @Test
    void proxiesAreUnwrapped() {
        try (HikariDataSource pool = pool(it -> it.setJdbcUrl(database.server.url(database.name)))) {
            DataSource observed = (DataSource)
                    new ProxyFactory(new TransactionAwareDataSourceProxy(new LazyConnectionDataSourceProxy(pool)))
                            .getProxy();
            assertWorks(withoutDataSource().withBean(DataSource.class, () -> observed), 1);
            assertThat(pool.isRunning()).isFalse();
        }
    }

    @Test
    void handMadeDataSourcesWork() {
        String url = database.server.url(database.name);
        PGSimpleDataSource simple = new PGSimpleDataSource();
        simple.setUrl(url);
        DataSource[] sources = {
            simple,
            new DriverManagerDataSource(url),
            pool(it -> it.setDataSource(simple)),
            pool(it -> {
                it.setDataSourceClassName(PGSimpleDataSource.class.getName());
                it.addDataSourceProperty("url", url);
            })
        };
        long visits = 0;
        for (DataSource source : sources) {
            assertWorks(withoutDataSource().withBean(DataSource.class, () -> source), ++visits);
        }
    }

    @Test
    void otherPoolOfSpringBootIsBypassed() {
        ApplicationContextRunner runner =
                database.runner().withPropertyValues("spring.datasource.type=" + EmptyPool.class.getName());
        assertWorks(runner.withPropertyValues("spring.datasource.tomcat.max-active=1"), 1);
        runner.withPropertyValues("spring.datasource.tomcat.connection-properties=ssl=true")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("cannot copy the settings"));
    }

    @Test
    void ownUrlAndQualifiedBeanTakePrecedence() {
        ApplicationContextRunner runner =
                database.runner().withPropertyValues("spring.datasource.url=jdbc:h2:mem:unused");
        assertWorks(runner.withPropertyValues("sync.jdbc.url=" + database.url(), "sync.jdbc.username=postgres"), 1);
        assertWorks(
                runner.withPropertyValues("dedicated=" + database.server.url(database.name))
                        .withUserConfiguration(Dedicated.class),
                2);
    }

    private void assertUsesSchema(String property) {
        database.execute("CREATE SCHEMA shop");
        assertWorks(database.runner().withPropertyValues(property), 1);
        assertThat(database.schemas()).isEqualTo("shop");
    }

    private static void assertWorks(ApplicationContextRunner runner, long visits) {
        runner.run(context -> assertThat(visit(context)).isEqualTo(visits));
    }

    private void awaitReconnectAs(String user) {
        eventually().until(() -> {
            database.execute("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database()"
                    + " AND application_name = 'distsync' AND usename <> '" + user + "'");
            return user.equals(database.sessions("usename"));
        });
    }

    private static HikariDataSource pool(Consumer<HikariDataSource> settings) {
        HikariDataSource pool = new HikariDataSource();
        settings.accept(pool);
        return pool;
    }

    record Details(String getJdbcUrl) implements JdbcConnectionDetails {

        @Override
        public String getUsername() {
            return "postgres";
        }

        @Override
        public String getPassword() {
            return "secret";
        }
    }

    static class Dedicated {

        @Bean(defaultCandidate = false)
        @SyncDataSource
        DataSource dedicated(Environment environment) {
            return new DriverManagerDataSource(environment.getRequiredProperty("dedicated"));
        }
    }

    /** A pool of an unknown kind that has no free connection. */
    public static class EmptyPool extends AbstractDataSource {

        public void setUrl(String url) {}

        public void setUsername(String username) {}

        @Override
        public Connection getConnection() throws SQLException {
            throw new SQLException("exhausted");
        }

        @Override
        public Connection getConnection(String username, String password) throws SQLException {
            return getConnection();
        }
    }
}
