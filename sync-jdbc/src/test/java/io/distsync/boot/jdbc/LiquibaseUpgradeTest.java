package io.distsync.boot.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.faults.Release;
import io.distsync.backend.jdbc.Catalog;
import io.distsync.backend.jdbc.internal.postgres.PostgresScript;
import io.distsync.testsupport.docs.Repository;
import io.distsync.testsupport.tier.ServerTest;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import liquibase.Liquibase;
import liquibase.Scope;
import liquibase.changelog.FastCheckService;
import liquibase.exception.LiquibaseException;
import liquibase.integration.spring.SpringLiquibase;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.core.io.DefaultResourceLoader;

/** Follows the upgrade step for a change log that names the scripts of 0.7.0, and rolls the application back. */
@ServerTest
class LiquibaseUpgradeTest {

    private static final String LOGS = "sync-jdbc/src/test/resources/io/distsync/boot/jdbc/";
    private static final String OLD_LOG = Repository.read(LOGS + "changelog-of-0.7.0.yaml");
    private static final String NEW_LOG = Repository.read(LOGS + "distsync-changelog.yaml");

    private final TestDatabase database = new TestDatabase();

    @TempDir
    private Path directory;

    @Test
    void manualShowsTheTestedChangeLog() {
        assertThat(Repository.read("docs/modes/postgresql.md")).contains(NEW_LOG);
    }

    @Test
    void stepSurvivesARollbackAndLaterChangesOfTheScript() throws Exception {
        runOldApplication(new SpringLiquibase());
        assertThat(layout()).isEqualTo("2");

        runNewApplication(PostgresScript.text());
        List<String> migrated = Catalog.of(database.server, database.name);
        assertThat(layout()).isEqualTo("4");

        runOldApplication(new SpringLiquibase());
        runNewApplication(PostgresScript.text());
        assertThat(Catalog.of(database.server, database.name)).isEqualTo(migrated);

        runNewApplication(PostgresScript.text() + "UPDATE sync_store SET layout = 5;");
        assertThat(layout()).isEqualTo("5");
        runNewApplication(PostgresScript.text());
        assertThat(layout()).isEqualTo("5");
    }

    @Test
    void databaseThatTheOldChangeLogHasNeverSeenNeedsASyncBeforeARollback() throws Exception {
        runNewApplication(PostgresScript.text());
        assertThatThrownBy(() -> runOldApplication(new SpringLiquibase())).hasMessageContaining("already exists");

        runOldApplication(new SpringLiquibase() {
            @Override
            protected void performUpdate(Liquibase liquibase) throws LiquibaseException {
                liquibase.changeLogSync("");
            }
        });

        runOldApplication(new SpringLiquibase());
        assertThat(layout()).isEqualTo("4");
    }

    private void runOldApplication(SpringLiquibase liquibase) throws IOException, LiquibaseException {
        run(liquibase, OLD_LOG, new Release("0.7.0").location(Release.Library.JDBC));
    }

    private void runNewApplication(String script) throws IOException, LiquibaseException {
        Path library = Files.createTempDirectory(directory, "library");
        Files.writeString(
                Files.createDirectories(library.resolve("io/distsync/backend/jdbc"))
                        .resolve("distsync.sql"),
                script);
        run(new SpringLiquibase(), NEW_LOG, library);
    }

    private void run(SpringLiquibase liquibase, String changeLog, Path library) throws IOException, LiquibaseException {
        Path application = Files.createTempDirectory(directory, "application");
        Files.writeString(application.resolve("changelog.yaml"), changeLog);
        URL[] classPath = {application.toUri().toURL(), library.toUri().toURL()};
        try (URLClassLoader resources = new URLClassLoader(classPath, null)) {
            Scope.getCurrentScope().getSingleton(FastCheckService.class).clearCache(); // as in a new process
            liquibase.setResourceLoader(new DefaultResourceLoader(resources));
            liquibase.setChangeLog("classpath:changelog.yaml");
            liquibase.setDataSource(database.server.dataSource(database.name));
            liquibase.setAnalyticsEnabled(false);
            liquibase.afterPropertiesSet();
        }
    }

    private String layout() {
        return String.valueOf(database.query("SELECT layout FROM sync_store"));
    }
}
