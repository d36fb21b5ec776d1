package io.distsync.boot.autoconfigure;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.simpleName;
import static com.tngtech.archunit.core.domain.JavaModifier.FINAL;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.distsync.internal.backend.SimulatedConnection;
import java.util.Set;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Enforces the conventions for auto-configurations and optional dependencies. */
@AnalyzeClasses(packages = "io.distsync.boot", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("slow") // The engine of ArchUnit ignores the tags of Jupiter.
class StarterArchitectureTest {

    private static final String[] MODES = {"..internal.local", "..internal.redis", "..internal.kafka", "..boot.kafka"};

    private static final String CACHE_FORMAT =
            ".*\\.cache\\.(CacheValueFormat|Container|ObjectLayout|Scalar|TrustedClasses|Value(De|En)coder)\\b.*";

    private static final Set<String> METER_FACTORIES =
            Set.of("builder", "counter", "gauge", "more", "summary", "timer");

    @ArchTest
    static final ArchRule autoConfigurationsArePublicAndFinal = classes()
            .that()
            .areAnnotatedWith(AutoConfiguration.class)
            .should()
            .bePublic()
            .andShould()
            .haveModifier(FINAL)
            .because("they are named in configuration and never extended");

    @ArchTest
    static final ArchRule configurationsArePackagePrivate = classes()
            .that()
            .areAnnotatedWith(Configuration.class)
            .and()
            .resideOutsideOfPackage("io.distsync.boot.internal..")
            .should()
            .bePackagePrivate()
            .because("only the importing auto-configuration refers to them");

    @ArchTest
    static final ArchRule beanMethodsArePackagePrivate = methods()
            .that()
            .areAnnotatedWith(Bean.class)
            .should()
            .bePackagePrivate()
            .because("only the container calls them");

    @ArchTest
    static final ArchRule beanMethodsAreNotConditionalOnClasses = noMethods()
            .that()
            .areAnnotatedWith(Bean.class)
            .should()
            .beAnnotatedWith(ConditionalOnClass.class)
            .because("the method signature would load the class before the condition is evaluated");

    @ArchTest
    static final ArchRule conditionsReadFlagsAsTheBinderDoes = noClasses()
            .should()
            .dependOnClassesThat()
            .haveSimpleNameStartingWith("ConditionalOnBooleanProper")
            .because("it treats 'yes' and values with trailing whitespace as false; use @ConditionalOnFlag");

    /** The entry points assemble the internal packages, but share their package with the API that those packages use. */
    @ArchTest
    static final ArchRule packagesAreFreeOfCycles = slices().matching("io.distsync.boot.(**)")
            .should()
            .beFreeOfCycles()
            .ignoreDependency(
                    nameMatching(".*(AutoConfiguration|\\.SyncModeProvider|\\.SqlReadModels)(\\$.*)?"),
                    resideInAPackage("io.distsync.boot.internal.."))
            .because("a package in a cycle can neither be understood nor moved");

    @ArchTest
    static final ArchRule helperContextsHaveNoLifecycle = noClasses()
            .that()
            .haveNameNotMatching(".*\\.RedisStartupRead(\\$.*)?")
            .should()
            .callConstructorWhere(describe(
                    "a context is created", call -> call.getTargetOwner().isAssignableTo(ApplicationContext.class)))
            .because("an ordinary context would act on spring.context.exit and spring.context.checkpoint");

    @ArchTest
    static final ArchRule optionalLibrariesStayInTheirPackage = noClasses()
            .that()
            .resideInAnyPackage("io.distsync.boot.autoconfigure", "io.distsync.boot.internal.service")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "io.micrometer..", "org.springframework.boot.health..", "org.springframework.boot.actuate..")
            .because("the service must start without them");

    @ArchTest
    static final ArchRule onlyDocumentedMetersAreCreated = noClasses()
            .that()
            .doNotHaveSimpleName("DocumentedMeter")
            .should()
            .callMethodWhere(describe(
                    "a meter is created",
                    call -> call.getTargetOwner().getPackageName().startsWith("io.micrometer.core.instrument")
                            && METER_FACTORIES.contains(call.getName())))
            .because("docs/reference/meters.md is generated from its implementations and must list every meter");

    @ArchTest
    static final ArchRule redisStaysInItsPackage = noClasses()
            .that()
            .resideOutsideOfPackage("io.distsync.boot.internal.redis")
            .and()
            .doNotHaveSimpleName("KafkaBackendConfiguration")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "io.lettuce..",
                    "org.springframework.data..",
                    "org.springframework.boot.data..",
                    "io.distsync.backend.redis..")
            .because("the service must start without them");

    @ArchTest
    static final ArchRule kafkaStaysInItsPackage = noClasses()
            .that()
            .resideOutsideOfPackages("io.distsync.boot.internal.kafka", "io.distsync.boot.kafka")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "org.apache.kafka..",
                    "org.springframework.kafka..",
                    "org.springframework.boot.kafka..",
                    "io.distsync.backend.kafka..")
            .because("the service must start without them");

    @ArchTest
    static final ArchRule kafkasInternalsAreNotUsed = noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "org.apache.kafka..internals..", "org.apache.kafka..utils..", "org.apache.kafka.clients")
            .because("Kafka changes them without notice");

    @ArchTest
    static final ArchRule sharedCodeKnowsNoMode = noClasses()
            .that()
            .resideOutsideOfPackages(MODES)
            .should()
            .dependOnClassesThat(resideInAnyPackage(MODES).and(not(simpleName("SeparateCacheStore"))))
            .because("the starter reaches a mode only through its SyncModeProvider; caches may have their own Redis");

    @ArchTest
    static final ArchRule shedLockStaysInItsClasses = noClasses()
            .that()
            .doNotHaveFullyQualifiedName("io.distsync.boot.internal.lock.ShedLockConfiguration")
            .and()
            .haveNameNotMatching(".*\\.SyncLockProvider(\\$.*)?")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("net.javacrumbs.shedlock..")
            .because("the service must start without it");

    @ArchTest
    static final ArchRule springIntegrationStaysInItsClasses = noClasses()
            .that()
            .doNotHaveFullyQualifiedName("io.distsync.boot.internal.lock.SpringIntegrationConfiguration")
            .and()
            .haveNameNotMatching(".*\\.SyncLockRegistry(\\$.*)?")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.springframework.integration..")
            .because("the service must start without it");

    @ArchTest
    static final ArchRule resilience4jStaysInItsPackage = noClasses()
            .that()
            .resideOutsideOfPackage("io.distsync.boot.internal.breaker")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.github.resilience4j..")
            .because("the service must start without it");

    @ArchTest
    static final ArchRule springCloudStaysInItsPackage = noClasses()
            .that()
            .resideOutsideOfPackages("io.distsync.boot.autoconfigure.cloud", "io.distsync.boot.internal.cloud")
            .and()
            .haveNameNotMatching(".*\\.config\\.CloudRefresh.*")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.springframework.cloud..")
            .because("the service must start without it");

    @ArchTest
    static final ArchRule coreInternalsAreNotUsed = noClasses()
            .should()
            .dependOnClassesThat(resideInAnyPackage("io.distsync.backend.support..", "io.distsync.internal.backend..")
                    .and(not(belongToAnyOf(SimulatedConnection.class))))
            .because("the starter must use only the public API, the backend builders and the connection for tests");

    @ArchTest
    static final ArchRule partsOfBackendsAndRecipesAreNotUsed = noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "io.distsync.backend.*.internal..", "io.distsync.event.internal..", "io.distsync.cache.internal..")
            .because("their types are public only for the package above them");

    @ArchTest
    static final ArchRule cacheValueFormatStandsAlone = classes()
            .that()
            .haveNameMatching(CACHE_FORMAT)
            .should()
            .onlyDependOnClassesThat(not(resideInAPackage("io.distsync.boot..")).or(nameMatching(CACHE_FORMAT)))
            .andShould()
            .onlyHaveDependentClassesThat()
            .resideInAPackage("io.distsync.boot.internal.cache")
            .because("the format serves only Spring's caches, and must not depend on how they are configured");
}
