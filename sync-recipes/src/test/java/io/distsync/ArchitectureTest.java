package io.distsync;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.distsync.ArchitectureTest.WithoutTestSupport;
import io.distsync.admin.Action;
import io.distsync.admin.Resource;
import io.distsync.admin.ResourcePage;
import io.distsync.admin.ResourceQuery;
import io.distsync.admin.StaleActionException;
import io.distsync.backend.LeaseRule;
import io.distsync.event.AppendResult;
import io.distsync.event.EventsGoneException;
import io.distsync.event.Expected;
import io.distsync.event.WrongVersionException;
import io.distsync.internal.concurrent.Randomness;
import io.distsync.internal.context.FirstLoad;
import io.distsync.internal.context.GrantScope;
import io.distsync.internal.context.GrantScopes;
import io.distsync.internal.context.ReadFence;
import io.distsync.internal.context.TopicPriority;
import io.distsync.internal.read.TopicViews;
import io.distsync.internal.read.ViewReader;
import io.distsync.internal.service.OwnerDeclarations;
import io.distsync.internal.service.RawTopic;
import io.distsync.internal.service.RecipeMap;
import io.distsync.internal.write.BulkWrite;
import io.distsync.internal.write.TopicCalls;
import io.distsync.testsupport.docs.Repository;
import io.distsync.testsupport.tier.SlowTest;
import java.io.File;
import java.nio.file.Path;
import java.time.Clock;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Enforces the dependencies between the packages of the core and of the recipes. */
@AnalyzeClasses(
        packages = "io.distsync",
        importOptions = {ImportOption.DoNotIncludeTests.class, WithoutTestSupport.class})
@ArchTag("slow") // The engine of ArchUnit ignores the tags of Jupiter.
@SlowTest
class ArchitectureTest {

    private static final String ROOT = "io.distsync";
    private static final String SPI = "io.distsync.backend";
    private static final String SUPPORT = "io.distsync.backend.support..";
    private static final String LOCAL = "io.distsync.backend.local..";
    private static final String REDIS_API = "io.distsync.backend.redis";
    private static final String REDIS = REDIS_API + "..";
    private static final String KAFKA = "io.distsync.backend.kafka..";
    private static final String EVENT_API = "io.distsync.event";
    private static final String VERSION = "io.distsync.version..";
    private static final String TEXT = "io.distsync.internal.text..";
    private static final String VALUE = "io.distsync.internal.value..";
    private static final String COLLECTION = "io.distsync.internal.collection..";
    private static final String ERROR = "io.distsync.error..";
    private static final String TIME = "io.distsync.time..";
    private static final String CONCURRENT = "io.distsync.internal.concurrent..";
    private static final String THREAD = "io.distsync.internal.thread..";
    private static final String MESSAGE = "io.distsync.internal.message..";
    private static final String LOG = "io.distsync.internal.log..";
    private static final String DEPLOYMENT = "io.distsync.internal.deployment";
    private static final String CONTEXT = "io.distsync.internal.context";
    private static final String CALL = "io.distsync.internal.call";
    private static final String WRITE = "io.distsync.internal.write";
    private static final String READ = "io.distsync.internal.read";
    private static final String SERVICE = "io.distsync.internal.service";
    private static final String[] ENGINE = {CONTEXT, CALL, WRITE, READ, SERVICE};
    private static final String LOGGING = "io.distsync.logging..";
    private static final String[] BACKENDS = {LOCAL, REDIS, KAFKA};
    private static final DescribedPredicate<JavaClass> LIBRARY = resideInAPackage("io.distsync..");

    /** Every package that belongs to no other layer is a recipe, so that the rules apply to a new recipe at once. */
    private static final DescribedPredicate<JavaClass> RECIPES = LIBRARY.and(resideOutsideOfPackages(ENGINE))
            .and(resideOutsideOfPackages(ROOT, "io.distsync..codec..", "io.distsync..backend..", DEPLOYMENT))
            .and(resideOutsideOfPackages(VERSION, TEXT, VALUE, ERROR, TIME, CONCURRENT, THREAD, LOG, MESSAGE, LOGGING))
            .and(resideOutsideOfPackage(COLLECTION))
            .as("reside in a recipe");

    /**
     * The classes of the root package that delegate to the engine. The engine takes and returns API types, so these classes
     * close a cycle of packages. That cycle contains no cycle of classes.
     */
    private static final DescribedPredicate<JavaClass> FACADES =
            belongToAnyOf(SyncService.class, DefaultSyncMap.class, CommitBuilder.class);

    /** The values and exceptions that the parts of the event store take, return and throw. */
    private static final DescribedPredicate<JavaClass> EVENT_VALUES =
            belongToAnyOf(Expected.class, AppendResult.class, WrongVersionException.class, EventsGoneException.class);

    /** The values and exceptions that the parts of an inventory take, return and throw. */
    private static final DescribedPredicate<JavaClass> INVENTORY_VALUES = belongToAnyOf(
            Action.class, Resource.class, ResourcePage.class, ResourceQuery.class, StaleActionException.class);

    @ArchTest
    static final ArchRule packagesAreFreeOfCycles = slices().assignedFrom(new OneSlicePerPackage())
            .should()
            .beFreeOfCycles()
            .ignoreDependency(FACADES, resideInAnyPackage(ENGINE))
            .ignoreDependency(resideInAPackage(EVENT_API + ".internal.*"), EVENT_VALUES)
            .ignoreDependency(resideInAPackage("io.distsync.internal.recipe.inventory"), INVENTORY_VALUES)
            .allowEmptyShould(true)
            .because("a package in a cycle can neither be understood nor moved to a module of its own");

    @ArchTest
    static final ArchRule classesOfTheApiAndTheEngineAreFreeOfCycles = slices().assignedFrom(new OneSlicePerClass())
            .should()
            .beFreeOfCycles()
            .because("a reader must be able to follow a call from the top down");

    @ArchTest
    static final ArchRule rootPackageShowsTheApi = classes()
            .that()
            .resideInAPackage(ROOT)
            .and()
            .areTopLevelClasses()
            .and()
            .doNotBelongToAnyOf(DefaultSyncMap.class)
            .and()
            .doNotHaveSimpleName("package-info")
            .should()
            .bePublic()
            .because("the implementation belongs in the engine's packages");

    @ArchTest
    static final ArchRule writingAndReadingHaveOneEntryEach = classes()
            .that()
            .resideInAnyPackage(WRITE, READ)
            .and()
            .areTopLevelClasses()
            .and()
            .doNotBelongToAnyOf(TopicCalls.class, TopicViews.class)
            .and()
            .doNotBelongToAnyOf(BulkWrite.class, ViewReader.class) // The entries return these.
            .should()
            .bePackagePrivate()
            .because("their rules for threads hold only if all calls pass through the entry");

    @ArchTest
    static final ArchRule writingAndReadingDoNotKnowEachOther = slices().matching("io.distsync.internal.(write|read)")
            .should()
            .notDependOnEachOther()
            .because("TopicRuntime connects them");

    @ArchTest
    static final ArchRule recipesUseTheEngineThroughFewTypes = noClasses()
            .that(RECIPES)
            .should()
            .dependOnClassesThat(resideInAnyPackage(ENGINE)
                    .and(not(belongToAnyOf(
                            RecipeMap.class,
                            RawTopic.class,
                            OwnerDeclarations.class,
                            TopicPriority.class,
                            GrantScope.class,
                            GrantScopes.class,
                            ReadFence.class,
                            FirstLoad.class))))
            .because("a recipe is built on the API, and must not depend on how the engine works");

    @ArchTest
    static final ArchRule onlyRecipesUseRecipes = noClasses()
            .that(not(RECIPES))
            .should()
            .dependOnClassesThat(RECIPES.and(resideOutsideOfPackage("io.distsync.lease"))) // Commits take fences.
            .because("a reader must be able to understand updates and listeners without the recipes");

    @ArchTest
    static final ArchRule eventFormatStandsAlone = new Part(EVENT_API, "format").mayUse(List.of());

    @ArchTest
    static final ArchRule eventReadersUseTheFormat =
            new Part(EVENT_API, "read").mayUse(List.of("format"), EventsGoneException.class);

    @ArchTest
    static final ArchRule eventAppenderUsesTheFormatAndReaders = new Part(EVENT_API, "append")
            .mayUse(List.of("format", "read"), Expected.class, AppendResult.class, WrongVersionException.class);

    @ArchTest
    static final ArchRule cacheKeysStandAlone = new Part("io.distsync.cache", "key").mayUse(List.of());

    @ArchTest
    static final ArchRule redisScriptsStandAlone = new Part(REDIS_API, "script").mayUse(List.of());

    @ArchTest
    static final ArchRule redisConnectionsUseScripts = new Part(REDIS_API, "connection").mayUse(List.of("script"));

    @ArchTest
    static final ArchRule redisSentinelUsesConnections = new Part(REDIS_API, "sentinel").mayUse(List.of("connection"));

    @ArchTest
    static final ArchRule redisCacheUsesConnectionsAndScripts =
            new Part(REDIS_API, "cache").mayUse(List.of("connection", "script"));

    @ArchTest
    static final ArchRule spiDependsOnLeavesOnly = classes()
            .that()
            .resideInAPackage(SPI)
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage("java..", "org.slf4j..", "org.jspecify..", ERROR, VERSION, TEXT, VALUE, TIME, SPI)
            .allowEmptyShould(true)
            .because("authors of backends must not inherit the service, the recipes or a client library");

    @ArchTest
    static final ArchRule backendsKnowNeitherServiceNorRecipes = noClasses()
            .that()
            .resideInAnyPackage("io.distsync.backend..", "io.distsync.internal.backend..")
            .should()
            .dependOnClassesThat(
                    resideInAPackage(ROOT).or(resideInAnyPackage(ENGINE)).or(RECIPES))
            .allowEmptyShould(true)
            .because("the service and the recipes are built on the backends");

    @ArchTest
    static final ArchRule backendsDoNotKnowEachOther = slices().matching("io.distsync.backend.(*)..")
            .should()
            .notDependOnEachOther()
            .ignoreDependency(resideInAnyPackage(BACKENDS), resideInAPackage(SUPPORT))
            .ignoreDependency(resideInAPackage(KAFKA), resideInAPackage(REDIS)) // its store
            .allowEmptyShould(true)
            .because("each backend must work without the others; shared code belongs in support");

    @ArchTest
    static final ArchRule onlyTheServiceNamesABackend = noClasses()
            .that()
            .resideOutsideOfPackages(ROOT, "io.distsync.backend..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(BACKENDS)
            .allowEmptyShould(true)
            .because("a recipe that names a backend runs on that backend only");

    @ArchTest
    static final ArchRule theServiceNamesTheLocalBackendOnly = noClasses()
            .that()
            .resideInAPackage(ROOT)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(REDIS, KAFKA)
            .allowEmptyShould(true)
            .because("their client libraries are optional and the service must load without them");

    @ArchTest
    static final ArchRule versionsAreALeaf = noClasses()
            .that()
            .resideInAPackage(VERSION)
            .should()
            .dependOnClassesThat(
                    LIBRARY.and(resideOutsideOfPackage(VERSION)).and(resideOutsideOfPackages(LOG, MESSAGE)))
            .allowEmptyShould(true)
            .because("everything imports versions, so a dependency would create a cycle");

    @ArchTest
    static final ArchRule valueInspectionIsALeaf = noClasses()
            .that()
            .resideInAPackage(VALUE)
            .should()
            .dependOnClassesThat(LIBRARY.and(resideOutsideOfPackage(VALUE)))
            .because("the SPI, the codec and the recipes all use this package");

    @ArchTest
    static final ArchRule collectionsKnowErrorsOnly = noClasses()
            .that()
            .resideInAPackage(COLLECTION)
            .should()
            .dependOnClassesThat(LIBRARY.and(resideOutsideOfPackages(COLLECTION, ERROR, MESSAGE)))
            .because("the interfaces of the API return these views");

    @ArchTest
    static final ArchRule timeIsALeaf = noClasses()
            .that()
            .resideInAPackage(TIME)
            .should()
            .dependOnClassesThat(
                    LIBRARY.and(resideOutsideOfPackage(TIME)).and(resideOutsideOfPackages(THREAD, LOG, MESSAGE)))
            .allowEmptyShould(true)
            .because("everything imports time, so a dependency would create a cycle");

    @ArchTest
    static final ArchRule concurrencyDependsOnTimeOnly = noClasses()
            .that()
            .resideInAPackage(CONCURRENT)
            .should()
            .dependOnClassesThat(LIBRARY.and(resideOutsideOfPackage(CONCURRENT)).and(resideOutsideOfPackage(TIME)))
            .because("the service, the backends and the recipes all use this package");

    @ArchTest
    static final ArchRule logIsALeaf = noClasses()
            .that()
            .resideInAnyPackage(LOG, MESSAGE, LOGGING)
            .should()
            .dependOnClassesThat(
                    LIBRARY.and(resideOutsideOfPackages(LOG, MESSAGE)).and(resideOutsideOfPackage(LOGGING)))
            .because("everything logs, so a dependency would create a cycle");

    @ArchTest
    static final ArchRule disagreementsKnowTheSpiOnly = noClasses()
            .that()
            .resideInAPackage(DEPLOYMENT)
            .should()
            .dependOnClassesThat(
                    LIBRARY.and(resideOutsideOfPackages(DEPLOYMENT, SPI, CONCURRENT, VERSION, LOG, MESSAGE, LOGGING)))
            .because("backends, recipes and the starter all report there");

    @ArchTest
    static final ArchRule errorsKnowVersionsOnly = noClasses()
            .that()
            .resideInAPackage(ERROR)
            .should()
            .dependOnClassesThat(LIBRARY.and(resideOutsideOfPackage(ERROR)).and(resideOutsideOfPackage(VERSION)))
            .allowEmptyShould(true)
            .because("every layer throws these exceptions");

    @ArchTest
    static final ArchRule lettuceStaysInItsBackend = noClasses()
            .that()
            .resideOutsideOfPackage(REDIS)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.lettuce..", "redis.clients..")
            .allowEmptyShould(true)
            .because("the Redis client is an optional dependency");

    @ArchTest
    static final ArchRule kafkaStaysInItsBackend = noClasses()
            .that()
            .resideOutsideOfPackage(KAFKA)
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.apache.kafka..")
            .allowEmptyShould(true)
            .because("the Kafka client is an optional dependency");

    @ArchTest
    static final ArchRule onlyKafkasPublicApiIsUsed = noClasses()
            .should()
            .dependOnClassesThat(resideInAPackage("org.apache.kafka..")
                    .and(resideOutsideOfPackages(
                            "org.apache.kafka.clients.[admin|consumer|producer]",
                            "org.apache.kafka.common",
                            "org.apache.kafka.common.[config|errors|header|serialization]")))
            .because(
                    "the application chooses the client's version, and Kafka changes its other packages without notice");

    @ArchTest
    static final ArchRule springStaysOut = noClasses()
            .that()
            .resideOutsideOfPackages(REDIS, KAFKA)
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.springframework..")
            .allowEmptyShould(true)
            .because("the core serves applications without Spring; the starter is where Spring begins");

    @ArchTest
    static final ArchRule onlyTimeReadsAClock = noClasses()
            .that()
            .resideOutsideOfPackage(TIME)
            .should()
            .accessTargetWhere(readsAClockOrSleeps())
            .allowEmptyShould(true)
            .because("time arrives through the constructor: tests move it by hand, and elapsed time is never"
                    + " wall-clock");

    /** The SPI may not use {@link Randomness}. It draws only the ids of fixed leases, which decide nothing. */
    @ArchTest
    static final ArchRule onlyRandomnessDrawsUnseededValues = noClasses()
            .that(not(belongToAnyOf(Randomness.class, LeaseRule.class)))
            .should()
            .callMethod(ThreadLocalRandom.class, "current")
            .orShould()
            .callMethod(UUID.class, "randomUUID")
            .orShould()
            .callMethod(Math.class, "random")
            .orShould()
            .callConstructor(Random.class)
            .because("one seed must determine a whole run of the simulation");

    @Test
    void onlyApiTypesShareASimpleName() {
        String api = Repository.read("api/sync-core.txt")
                + Repository.read("api/sync-recipes.txt")
                + Repository.read("api/sync-raft.txt");
        Map<String, List<String>> typesBySimpleName = Stream.of("sync-core", "sync-recipes", "sync-raft")
                .flatMap(module -> topLevelTypes(module + "/src/main/java"))
                .collect(Collectors.groupingBy(type -> type.substring(type.lastIndexOf('.') + 1)));

        assertThat(typesBySimpleName).containsKeys("SyncService", "RaftSyncBackend");
        assertThat(typesBySimpleName.values())
                .filteredOn(types -> types.size() > 1)
                .filteredOn(types -> !types.stream().allMatch(type -> api.contains("type " + type + " ")))
                .as("types that share a simple name")
                .isEmpty();
    }

    /** The event package is released API, so it cannot be divided. */
    @Test
    void packagesHaveAtMost64FilesAndTheEventPackageDoesNotGrow() {
        Path events = Repository.root().resolve("sync-recipes/src/main/java/io/distsync/event");
        Map<Path, Long> sizes = Repository.publishedSources().stream()
                .collect(Collectors.groupingBy(Path::getParent, Collectors.counting()));

        assertThat(sizes)
                .containsKey(events)
                .allSatisfy((directory, files) -> assertThat(files)
                        .as("files in %s", directory)
                        .isLessThanOrEqualTo(directory.equals(events) ? 72 : 64));
    }

    @Test
    void onlyOneClassUsesInternalsOfTheJdk() {
        assertThat(publishedSourcesWith("\\b(sun|jdk\\.internal)\\.[a-z]")).containsExactly("Classes");
    }

    /** Any release of another library may rename a private field, so each such access needs a test and an entry here. */
    @Test
    void onlyKnownClassesLookUpAPrivateFieldByName() {
        assertThat(publishedSourcesWith("\\b(getDeclaredField|findField|privateLookupIn)\\b|DirectFieldAccess"))
                .containsExactlyInAnyOrder(
                        // Fields of Ratis, Spring Security, Spring Data Redis, Spring Kafka and Spring Cloud Netflix.
                        "RatisServer", "ServletSecurity", "FactoryChoice", "FutureFailures", "EurekaHealthCheck");
    }

    @Test
    void onlyKnownClassesOpenPrivateMembers() {
        assertThat(publishedSourcesWith("\\b((set|trySet|make)Accessible|accessibleConstructor)\\b"))
                .containsExactlyInAnyOrder(
                        "RatisServer",
                        "EurekaHealthCheck",
                        // The application's states, keys, values and properties.
                        "ApplicationFields",
                        "ConstantSearch",
                        "DeepCopy",
                        "InitialStates",
                        "KeyAnalysis",
                        "ObjectGraph",
                        "ObjectLayout",
                        "ReadOnly",
                        "SerializedValue",
                        "Topic",
                        "Twins",
                        "ValueClass",
                        "ValueOutline",
                        // The application's annotated methods.
                        "JobCall",
                        "ListenerTarget");
    }

    /** Searches the sources, because they cover all modules and show the names that are only strings. */
    private static Stream<String> publishedSourcesWith(String regex) {
        Pattern pattern = Pattern.compile(regex);
        return Repository.publishedSources().stream()
                .filter(source -> pattern.matcher(Repository.read(source)).find())
                .map(source -> source.getFileName().toString().replace(".java", ""));
    }

    private static Stream<String> topLevelTypes(String sourceDirectory) {
        Path sources = Repository.root().resolve(sourceDirectory);
        return Repository.files(sourceDirectory, ".java").stream()
                .map(file -> sources.relativize(file).toString())
                .map(path -> path.replaceFirst("\\.java$", "").replace(File.separatorChar, '.'))
                .filter(type -> !type.endsWith("package-info"));
    }

    static DescribedPredicate<JavaAccess<?>> readsAClockOrSleeps() {
        Map<String, Set<String>> forbidden = Map.of(
                System.class.getName(), Set.of("nanoTime", "currentTimeMillis"),
                Thread.class.getName(), Set.of("sleep"),
                TimeUnit.class.getName(), Set.of("sleep"),
                ZoneId.class.getName(), Set.of("systemDefault"));
        return describe("target is a clock, a sleep or the default time zone", access -> {
            JavaClass owner = access.getTargetOwner();
            String name = access.getTarget().getName();
            return forbidden.getOrDefault(owner.getName(), Set.of()).contains(name)
                    || (owner.isEquivalentTo(Clock.class) && (name.startsWith("system") || name.startsWith("tick")))
                    || (owner.getPackageName().equals("java.time") && name.equals("now"));
        });
    }

    /** Puts each package, the root included, into a slice of its own: a pattern would leave the root out. */
    private static final class OneSlicePerPackage implements SliceAssignment {

        @Override
        public SliceIdentifier getIdentifierOf(JavaClass javaClass) {
            return SliceIdentifier.of(javaClass.getPackageName());
        }

        @Override
        public String getDescription() {
            return "packages";
        }
    }

    /** Puts each top-level class of the root package and the engine into one slice with its nested classes. */
    private static final class OneSlicePerClass implements SliceAssignment {

        @Override
        public SliceIdentifier getIdentifierOf(JavaClass javaClass) {
            return resideInAPackage(ROOT).or(resideInAnyPackage(ENGINE)).test(javaClass)
                    ? SliceIdentifier.of(javaClass.getName().replaceFirst("\\$.*", ""))
                    : SliceIdentifier.ignore();
        }

        @Override
        public String getDescription() {
            return "top-level classes";
        }
    }

    /** Leaves out the helpers for tests and the tests of the core, which share our package prefix but come from other modules. */
    static final class WithoutTestSupport implements ImportOption {

        @Override
        public boolean includes(Location location) {
            return !location.contains("/io/distsync/testsupport/") && !location.contains("-tests.jar");
        }
    }
}
