package io.distsync.boot.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.distsync.SyncService;
import io.distsync.admin.ResourceKind;
import io.distsync.admin.SyncAdmin;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.backup.SyncBackups;
import io.distsync.boot.LeaderOnly;
import io.distsync.boot.SyncLocked;
import io.distsync.boot.internal.BackgroundWork;
import io.distsync.cache.SyncCaches;
import io.distsync.election.SyncElections;
import io.distsync.job.SyncJobs;
import io.distsync.lease.HoldMetrics;
import io.distsync.lock.SyncLocks;
import io.distsync.shard.SyncShards;
import io.distsync.testsupport.tier.SlowTest;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.AdditionalAnswers;
import org.mockito.Mockito;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.util.ClassUtils;

/** Tests which beans exist after the start, and that an unused recipe does no I/O. */
@SlowTest
class StartupWorkTest {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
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

    @Test
    void healthShowsARecipeThatIsUsedAfterTheFirstCheck() {
        plain.run(context -> {
            StatusSection jobs = context.getBean("syncJobsSection", StatusSection.class);
            assertThat(jobs.health()).isNull();

            LateUseApplication.runJob(context);

            assertThat(jobs.health()).isNotNull();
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

    /** A worker could not create the recipe while the bean that waits for it holds the container's lock. */
    @Test
    void lazyBeanBringsItsRecipeBeforeItsFirstCall() {
        plain.withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .withBean(Locked.class)
                .withBean(Leading.class)
                .run(context -> {
                    context.getBean(Locked.class);
                    context.getBean(Leading.class);

                    assertThat(createdRecipes(context)).contains(SyncLocks.class, SyncElections.class);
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
    void jobsThatAreScheduledAfterTheStartKeepTheJvmAlive() {
        plain.run(context -> {
            var defined = BackgroundWork.whenDefinedIn(context);
            assertThat(defined).isNotDone();

            LateUseApplication.runJob(context);

            assertThat(defined).isCompleted();
        });
    }

    @ParameterizedTest
    @ValueSource(
            classes = {SyncLocks.class, SyncElections.class, SyncShards.class, SyncCaches.class, HoldMetrics.class})
    <T> void applicationCanDefineTwoBeansThatItDoesNotInject(Class<T> type) {
        plain.withBean("first", type, () -> mock(type))
                .withBean("second", type, () -> mock(type))
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void recipesExistAfterTheStart() {
        plain.run(context -> assertThat(createdRecipes(context))
                .containsAll(recipes().stream()
                        .filter(type -> type != SyncAdmin.class && type != SyncBackups.class)
                        .toList()));
    }

    @Test
    void unusedRecipesDoNotAccessTheStore() {
        try (SyncBackend store = LocalSyncBackend.create()) {
            SyncBackend backend = mock(SyncBackend.class, AdditionalAnswers.delegatesTo(store));

            plain.withBean(SyncBackend.class, () -> backend).run(context -> {
                context.getBeanProvider(StatusSection.class).forEach(StatusSection::health);

                assertThat(Mockito.mockingDetails(backend).getInvocations())
                        .extracting(call -> call.getMethod().getName())
                        .isSubsetOf("info", "unwrap", "admin", "openCacheStore");
            });
        }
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
