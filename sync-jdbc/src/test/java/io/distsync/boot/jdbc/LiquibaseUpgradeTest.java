package io.distsync.boot.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.Release;
import io.distsync.backend.jdbc.internal.postgres.PostgresScript;
import io.distsync.testsupport.docs.Repository;
import io.distsync.testsupport.tier.ServerTest;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import liquibase.Scope;
import liquibase.changelog.FastCheckService;
import liquibase.exception.LiquibaseException;
import liquibase.integration.spring.SpringLiquibase;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.core.io.DefaultResourceLoader;

/** Migrates a store that the scripts of 0.7.0 have created, with the manual's change log. */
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
    void changeSetMigratesTheStoreAndRunsEachLaterScript() throws Exception {
        run(OLD_LOG, new Release("0.7.0").location(Release.Library.JDBC));
        assertThat(layout()).isEqualTo("2");

        runNewApplication(PostgresScript.text());
        assertThat(layout()).isEqualTo("4");

        runNewApplication(PostgresScript.text() + "UPDATE sync_store SET layout = 5;");
        assertThat(layout()).isEqualTo("5");
        runNewApplication(PostgresScript.text());
        assertThat(layout()).isEqualTo("5");
    }

    private void runNewApplication(String script) throws IOException, LiquibaseException {
        Path library = Files.createTempDirectory(directory, "library");
        Files.writeString(
                Files.createDirectories(library.resolve("io/distsync/backend/jdbc"))
                        .resolve("distsync.sql"),
                script);
        run(NEW_LOG, library);
    }

    private void run(String changeLog, Path library) throws IOException, LiquibaseException {
        Path application = Files.createTempDirectory(directory, "application");
        Files.writeString(application.resolve("changelog.yaml"), changeLog);
        URL[] classPath = {application.toUri().toURL(), library.toUri().toURL()};
        try (URLClassLoader resources = new URLClassLoader(classPath, null)) {
            Scope.getCurrentScope().getSingleton(FastCheckService.class).clearCache(); // as in a new process
            SpringLiquibase liquibase = new SpringLiquibase();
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
