package io.distsync.boot.jdbc;

import static io.distsync.boot.jdbc.TestDatabase.visit;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.backend.jdbc.ReleasedLayouts;
import io.distsync.backend.jdbc.internal.postgres.PostgresScript;
import io.distsync.testsupport.tier.FullBuildTest;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityListeners;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.PrePersist;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.flyway.autoconfigure.FlywayAutoConfiguration;
import org.springframework.boot.flyway.autoconfigure.FlywayMigrationStrategy;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceInitializationAutoConfiguration;
import org.springframework.boot.liquibase.autoconfigure.LiquibaseAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.DependsOn;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;

/** Tests the creation of the tables beside and by the application's migrations. */
@FullBuildTest
class JdbcMigrationsTest {

    private static final String RESOURCES = "classpath:io/distsync/boot/jdbc/";
    private static final String SCRIPT = "classpath:io/distsync/backend/jdbc/distsync.sql";

    private final TestDatabase database = new TestDatabase();

    @Test
    void tablesAreCreatedAfterFlyway() {
        assertHasAllTables(flyway().withUserConfiguration(EarlyUser.class), 2);
    }

    @Test
    void tablesAreCreatedAfterFlywayWithLazyBeans() {
        assertHasAllTables(
                flyway().withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor())),
                1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void flywayRunsTheScriptForAUserWithoutDdlRights(boolean hasEarlierCopy, @TempDir Path migrations)
            throws IOException {
        if (hasEarlierCopy) {
            Files.writeString(migrations.resolve("V1__distsync.sql"), ReleasedLayouts.script(1));
        }
        Files.writeString(migrations.resolve("V3__distsync.sql"), PostgresScript.text());

        assertHasAllTables(
                asLimitedUser(flyway())
                        .withPropertyValues(
                                "spring.flyway.user=postgres",
                                "spring.flyway.locations=" + RESOURCES + "flyway,filesystem:" + migrations),
                1);
    }

    @Test
    void tablesAreCreatedAfterLiquibase() {
        assertHasAllTables(liquibase("orders-changelog.yaml"), 1);
    }

    @Test
    void liquibaseRunsTheScriptForAUserWithoutDdlRights() {
        asLimitedUser(liquibase("distsync-changelog.yaml"))
                .withPropertyValues("spring.liquibase.user=postgres")
                .withUserConfiguration(EarlyUser.class)
                .run(context -> assertThat(visit(context)).isEqualTo(2));
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders-changelog.yaml", "distsync-changelog.yaml"})
    void eachStartWithDropFirstHasAnEmptyStore(String changeLog) {
        database.execute("CREATE FUNCTION sync_now(zone text) RETURNS text LANGUAGE sql AS 'SELECT zone'");
        for (int start = 0; start < 2; start++) {
            liquibase(changeLog)
                    .withPropertyValues("spring.liquibase.drop-first=true")
                    .run(context -> assertThat(visit(context)).isOne());
        }
        assertThat(database.query("SELECT sync_now('kept')")).isEqualTo("kept");
    }

    @Test
    void runningApplicationContinuesAfterCleanAndMigrate() {
        flyway().withPropertyValues("spring.flyway.clean-disabled=false").run(context -> {
            visit(context);

            context.getBean(Flyway.class).clean();
            context.getBean(Flyway.class).migrate();

            assertThat(visit(context)).isOne();
        });
    }

    @Test
    void sqlInitializationRunsTheScript() {
        database.runner()
                .withConfiguration(AutoConfigurations.of(DataSourceInitializationAutoConfiguration.class))
                .withPropertyValues(
                        "sync.jdbc.create-schema=false",
                        "spring.sql.init.mode=always",
                        "spring.sql.init.separator=^^^ END OF SCRIPT ^^^",
                        "spring.sql.init.schema-locations=" + SCRIPT)
                .withUserConfiguration(EarlyUser.class)
                .run(context -> assertThat(visit(context)).isEqualTo(2));
    }

    @Test
    void migrationMayDependOnTheService() {
        assertHasAllTables(flyway().withUserConfiguration(MigrationWithService.class), 2);
    }

    @Test
    void migrationThatIsCreatedFirstMayDependOnTheService() {
        assertHasAllTables(flyway().withUserConfiguration(MigrationsFirst.class, MigrationWithService.class), 2);
    }

    @Test
    void entityListenerMayDependOnTheServiceIfJpaInitializesTheDatabase() {
        database.runner()
                .withConfiguration(AutoConfigurations.of(HibernateJpaAutoConfiguration.class))
                .withPropertyValues(
                        "spring.jpa.defer-datasource-initialization=true", "spring.jpa.hibernate.ddl-auto=create")
                .withBean(PersistenceManagedTypes.class, () -> PersistenceManagedTypes.of(Visit.class.getName()))
                .run(context -> {
                    try (EntityManager entities =
                            context.getBean(EntityManagerFactory.class).createEntityManager()) {
                        entities.persist(new Visit());
                    }
                    assertThat(visit(context)).isEqualTo(2);
                });
    }

    @Test
    void nodesStartAtOnce() {
        List<CompletableFuture<Void>> nodes = Stream.generate(() -> CompletableFuture.runAsync(
                        () -> flyway().withPropertyValues("spring.datasource.hikari.maximum-pool-size=3")
                                .run(TestDatabase::visit),
                        task -> new Thread(task).start()))
                .limit(4)
                .toList();
        nodes.forEach(CompletableFuture::join);

        assertHasAllTables(flyway(), 5);
    }

    private ApplicationContextRunner flyway() {
        return database.runner()
                .withConfiguration(AutoConfigurations.of(FlywayAutoConfiguration.class))
                .withPropertyValues("spring.flyway.locations=" + RESOURCES + "flyway");
    }

    private ApplicationContextRunner liquibase(String changeLog) {
        return database.runner()
                .withConfiguration(AutoConfigurations.of(LiquibaseAutoConfiguration.class))
                .withPropertyValues(
                        "spring.liquibase.change-log=" + RESOURCES + changeLog,
                        "spring.liquibase.analytics-enabled=false");
    }

    private ApplicationContextRunner asLimitedUser(ApplicationContextRunner runner) {
        return runner.withPropertyValues(
                "sync.jdbc.create-schema=false", "spring.datasource.username=" + database.createUser("limited"));
    }

    private void assertHasAllTables(ApplicationContextRunner runner, long visits) {
        runner.run(context -> {
            assertThat(context).hasNotFailed();
            assertThat(database.schemas()).isEqualTo("public");
            assertThat(database.query("SELECT count(*) FROM orders")).isEqualTo("0");
            assertThat(visit(context)).isEqualTo(visits);
        });
    }

    static class EarlyUser {

        EarlyUser(SyncService sync) {
            sync.send(TestDatabase.VISITS, 1L);
        }
    }

    @DependsOn("flywayInitializer")
    static class MigrationsFirst {}

    static class MigrationWithService {

        @Bean
        Object firstUser(SyncService sync) {
            return new Object();
        }

        @Bean
        FlywayMigrationStrategy migrateAndCount(SyncService sync) {
            return flyway -> {
                flyway.migrate();
                sync.send(TestDatabase.VISITS, 1L);
            };
        }
    }

    @Entity(name = "MigrationVisit")
    @EntityListeners(VisitCounter.class)
    static class Visit {

        @Id
        long id;
    }

    @SuppressWarnings("NullAway.Init")
    public static class VisitCounter {

        @Autowired
        SyncService sync;

        @PrePersist
        void count(Visit visit) {
            sync.send(TestDatabase.VISITS, 1L);
        }
    }
}
