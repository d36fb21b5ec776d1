package io.distsync;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.distsync.backend.jdbc.JdbcSetupException;
import java.util.List;

/** Keeps this module to the public API and the core's concurrency tools, and the parts of the backend in their order. */
@AnalyzeClasses(
        packages = {"io.distsync.backend.jdbc", "io.distsync.boot.jdbc", "io.distsync.transaction.jdbc"},
        importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("slow") // The engine of ArchUnit ignores the tags of Jupiter.
class JdbcArchitectureTest {

    private static final String JDBC = "io.distsync.backend.jdbc";
    private static final String CONCURRENT = "io.distsync.internal.concurrent";

    @ArchTest
    static final ArchRule backendDependsOnTheSpiAndTheDriverOnly = classes()
            .that()
            .resideInAPackage(JDBC + "..")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "java..",
                    "javax.sql..",
                    "org.slf4j..",
                    "org.jspecify..",
                    "org.postgresql..",
                    "io.distsync.backend",
                    JDBC + "..",
                    "io.distsync.backend.support",
                    "io.distsync.error",
                    CONCURRENT,
                    "io.distsync.logging",
                    "io.distsync.time",
                    "io.distsync.version")
            .because("a backend knows neither Spring, the service, the recipes nor another backend");

    @ArchTest
    static final ArchRule sharedTypesStandAlone = noClasses()
            .that()
            .resideInAPackage(JDBC + ".internal")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(JDBC, JDBC + ".internal.*")
            .because("every part may use them, so a dependency would create a cycle");

    @ArchTest
    static final ArchRule postgresStandsAlone = new Part(JDBC, "postgres").mayUse(List.of(), JdbcSetupException.class);

    @ArchTest
    static final ArchRule connectionsUsePostgres =
            new Part(JDBC, "connection").mayUse(List.of("postgres"), JdbcSetupException.class);

    @ArchTest
    static final ArchRule feedUsesConnectionsAndPostgres =
            new Part(JDBC, "feed").mayUse(List.of("connection", "postgres"));

    @ArchTest
    static final ArchRule internalsOfOtherModulesStayOut = noClasses()
            .should()
            .dependOnClassesThat(resideInAPackage("io.distsync..internal..")
                    .and(resideOutsideOfPackages("io.distsync..jdbc..", CONCURRENT)))
            .because("they may change in any release");

    @ArchTest
    static final ArchRule onlyTheBackendUsesTheConcurrencyTools = noClasses()
            .that()
            .resideOutsideOfPackage(JDBC + "..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage(CONCURRENT)
            .because("a mode uses only the public API");

    @ArchTest
    static final ArchRule springStaysInTheMode = noClasses()
            .that()
            .resideOutsideOfPackage("io.distsync.boot..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("org.springframework..", "io.distsync.boot..", "com.zaxxer..")
            .because("these dependencies are optional");
}
