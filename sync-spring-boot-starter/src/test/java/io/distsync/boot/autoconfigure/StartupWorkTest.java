package io.distsync.boot.autoconfigure;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.SoftAssertions.assertSoftly;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.distsync.SyncService;
import io.distsync.admin.ResourceKind;
import io.distsync.admin.SyncAdmin;
import io.distsync.boot.LeaderOnly;
import io.distsync.boot.SyncJob;
import io.distsync.boot.SyncLocked;
import io.distsync.boot.internal.BackgroundWork;
import io.distsync.boot.internal.annotation.AnnotationPostProcessor;
import io.distsync.election.SyncElections;
import io.distsync.job.SyncJobs;
import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.tier.SlowTest;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.util.ClassUtils;

/** Limits the work at the start of an application that uses no recipe. */
@SlowTest
class StartupWorkTest {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                            .filter(name -> name.startsWith("io.distsync."))
                            .map(name -> ClassUtils.resolveClassName(name, null))
                            .toArray(Class<?>[]::new)));

    /** Hides the optional libraries, some of whose adapters use a recipe. */
    private final ApplicationContextRunner plain = runner.withClassLoader(new FilteredClassLoader(
            "net.javacrumbs",
            "org.springframework.integration",
            "org.springframework.cloud",
            "org.springframework.boot.actuate.endpoint.annotation",
            "org.springframework.boot.health.contributor",
            "io.micrometer.core",
            "io.github.resilience4j",
            "org.apache.ratis"));

    static List<Class<?>> recipes() {
        return LateUseApplication.RECIPES;
    }

    private static List<Class<?>> createdRecipes(ConfigurableApplicationContext context) {
        return recipes().stream()
                .filter(type -> Stream.of(context.getBeanNamesForType(type))
                        .anyMatch(context.getBeanFactory()::containsSingleton))
                .toList();
    }

    private static List<String> ofStarter(String[] names) {
        return Stream.of(names)
                .filter(name -> name.startsWith("sync") || name.startsWith("io.distsync."))
                .toList();
    }

    /** Each of these costs every application time at its start. Make a new bean lazy before you raise a count. */
    @Test
    void applicationWithoutRecipesGetsFewBeans() {
        plain.run(context -> assertSoftly(softly -> {
            softly.assertThat(ofStarter(context.getBeanDefinitionNames()).size())
                    .as("definitions")
                    .isEqualTo(118);
            softly.assertThat(ofStarter(context.getBeanFactory().getSingletonNames())
                            .size())
                    .as("created beans")
                    .isEqualTo(47);
            softly.assertThat(ofStarter(context.getBeanNamesForType(BeanPostProcessor.class)))
                    .containsExactlyInAnyOrder(
                            "syncRestoreTrigger",
                            "syncContextLifetime",
                            AnnotationPostProcessor.class.getName(),
                            "syncAnnotationCompletion");
            softly.assertThat(createdRecipes(context)).isEmpty();
        }));
    }

    @Test
    void healthCheckCreatesNoRecipe() {
        plain.run(context -> {
            context.getBeanProvider(StatusSection.class).forEach(StatusSection::health);

            assertThat(createdRecipes(context)).isEmpty();
        });
    }

    @Test
    void healthShowsARecipeThatIsCreatedAfterTheFirstCheck() {
        plain.run(context -> {
            StatusSection jobs = context.getBean("syncJobsSection", StatusSection.class);
            assertThat(jobs.health()).isNull();

            LateUseApplication.runJob(context);

            assertThat(jobs.health()).isNotNull();
        });
    }

    @ParameterizedTest
    @MethodSource("recipes")
    void recipeIsCreatedOnFirstUse(Class<?> type) {
        plain.run(context -> {
            assertThat(createdRecipes(context)).doesNotContain(type);
            assertThat(context.getBean(type)).isNotNull();
        });
    }

    public static class Locked {
        @SyncLocked("lock")
        public void run() {}
    }

    public static class Leading {
        @LeaderOnly("election")
        public void run() {}
    }

    static class Scheduled {
        final AtomicBoolean ran = new AtomicBoolean();

        @SyncJob(name = "job", fixedRateString = "1h")
        void run() {
            ran.set(true);
        }
    }

    @Test
    void annotationCreatesOnlyItsOwnRecipe() {
        plain.withBean(Locked.class)
                .run(context -> assertThat(createdRecipes(context)).containsExactly(SyncLocks.class));
        plain.withBean(Leading.class)
                .run(context -> assertThat(createdRecipes(context)).containsExactly(SyncElections.class));
        plain.withBean(Scheduled.class).run(context -> {
            eventually().untilTrue(context.getBean(Scheduled.class).ran);
            assertThat(createdRecipes(context)).containsExactly(SyncJobs.class);
        });
    }

    /** A worker could not create the recipe while the bean that waits for it holds the container's lock. */
    @Test
    void lazyBeanBringsItsRecipeBeforeItsFirstCall() {
        plain.withBean(Locked.class, Locked::new, bean -> bean.setLazyInit(true))
                .withBean(Leading.class, Leading::new, bean -> bean.setLazyInit(true))
                .run(context -> {
                    context.getBean(Locked.class);
                    context.getBean(Leading.class);

                    assertThat(createdRecipes(context)).containsExactly(SyncLocks.class, SyncElections.class);
                });
    }

    @Lazy
    static class LocksThatNeedALockedBean {
        @Bean
        Locked locked() {
            return new Locked();
        }

        @Bean
        SyncLocks locks(SyncService service, Locked unused) {
            return SyncLocks.using(service);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"locked", "locks"})
    void ownRecipeCanDependOnABeanWithItsAnnotation(String first) {
        plain.withUserConfiguration(LocksThatNeedALockedBean.class).run(context -> {
            context.getBean(first);

            assertThatNoException().isThrownBy(context.getBean(Locked.class)::run);
        });
    }

    record Closing(Locked locked, AtomicBoolean called) implements AutoCloseable {
        @Override
        public void close() {
            locked.run();
            called.set(true);
        }
    }

    @Test
    void beanCanCallALockedMethodWhileItIsDestroyed() {
        AtomicBoolean called = new AtomicBoolean();

        plain.withBean(Locked.class)
                .withBean(AtomicBoolean.class, () -> called)
                .withBean(Closing.class)
                .run(context -> {});

        assertThat(called).isTrue();
    }

    @Test
    void jobsThatAreCreatedAfterTheStartKeepTheJvmAlive() {
        plain.run(context -> {
            var defined = BackgroundWork.whenDefinedIn(context);
            assertThat(defined).isNotDone();

            LateUseApplication.runJob(context);

            assertThat(defined).isCompleted();
        });
    }

    static class LazyJobs {
        @Bean
        @Lazy
        SyncJobs syncJobs(SyncService service) {
            return SyncJobs.builder(service).stopped().build();
        }
    }

    @Test
    void lazyJobsOfTheApplicationAreStarted() {
        plain.withUserConfiguration(LazyJobs.class).run(LateUseApplication::runJob);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sync.jobs.concurrency=0",
                "sync.jobs.stop-timeout=1h",
                "sync.cache.defaults.maximum-size=-1",
                "sync.lock.lease=0",
                "sync.cache.redis.url=none"
            })
    void invalidSettingOfAnUnusedRecipeFailsTheStart(String setting) {
        plain.withPropertyValues(setting)
                .run(context ->
                        assertThat(context).getFailure().hasRootCauseInstanceOf(InvalidSyncPropertyException.class));
    }

    @Test
    void inventoryIsCreatedOnFirstUse() {
        runner.run(context -> {
            String[] kinds = context.getBeanNamesForType(ResourceKind.class);
            assertThat(context.getBeanFactory().getSingletonNames())
                    .doesNotContain(kinds)
                    .doesNotContain("syncAdmin");

            assertThat(context.getBean(SyncAdmin.class).kinds())
                    .contains("locks")
                    .hasSizeGreaterThan(kinds.length);
        });
    }

    @ParameterizedTest
    @CsvSource({"own, false", "own, true", "syncOwnInventory, false"})
    void duplicateKindFailsTheStart(String beanName, boolean lazy) {
        ResourceKind kind = mock(ResourceKind.class);
        when(kind.name()).thenReturn("locks");

        runner.withBean(beanName, ResourceKind.class, () -> kind, definition -> definition.setLazyInit(lazy))
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasRootCauseMessage("two kinds of resources are named 'locks'"));
    }

    @Test
    void blankImportDirectoryFailsTheStart() {
        runner.withPropertyValues("sync.restore.directory=")
                .run(context ->
                        assertThat(context).getFailure().hasRootCauseInstanceOf(InvalidSyncPropertyException.class));
    }
}
