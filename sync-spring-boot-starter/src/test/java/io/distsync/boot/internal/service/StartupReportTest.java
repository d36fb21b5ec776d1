package io.distsync.boot.internal.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.boot.autoconfigure.cache.SyncCacheAutoConfiguration;
import io.distsync.boot.autoconfigure.config.SyncConfigAutoConfiguration;
import io.distsync.boot.autoconfigure.lock.SyncLockAutoConfiguration;
import io.distsync.boot.autoconfigure.registry.SyncRegistrationAutoConfiguration;
import io.distsync.boot.autoconfigure.shard.SyncShardsAutoConfiguration;
import io.distsync.boot.test.SyncTestAutoConfiguration;
import io.distsync.testsupport.net.Ports;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.mockito.Mockito;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.AnnotationBeanNameGenerator;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.util.ClassUtils;

@ExtendWith(OutputCaptureExtension.class)
class StartupReportTest {

    private static final String NO_MODE = "because sync.mode is not set";

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(
                    SyncAutoConfiguration.class,
                    SyncCacheAutoConfiguration.class,
                    SyncConfigAutoConfiguration.class,
                    SyncLockAutoConfiguration.class,
                    SyncRegistrationAutoConfiguration.class,
                    SyncShardsAutoConfiguration.class));

    private final ApplicationContextRunner withoutMode = runner.withPropertyValues(
                    "sync.mode=", "spring.main.cloud-platform=none")
            .withConfiguration(AutoConfigurations.of(DataRedisAutoConfiguration.class));

    private final LoggingSystem logging = LoggingSystem.get(getClass().getClassLoader());

    @BeforeEach
    void logInfo() {
        logging.setLogLevel("io.distsync.boot.internal.service.StartupReport", LogLevel.INFO);
    }

    @AfterEach
    void resetLevel() {
        logging.setLogLevel("io.distsync.boot.internal.service.StartupReport", null);
    }

    @Test
    void unusedStarterLogsOneLine(CapturedOutput output) {
        runner.run(context -> assertThat(context).hasNotFailed());

        assertThat(output.getAll())
                .containsOnlyOnce("Using mode local with the store in the memory of this process and no prefix")
                .doesNotContain(NO_MODE, "Ignoring");
    }

    @Test
    void lineNamesRedisAndThePrefixButNoPassword(CapturedOutput output) {
        int port = Ports.free();
        runner.withConfiguration(AutoConfigurations.of(DataRedisAutoConfiguration.class))
                .withPropertyValues(
                        "sync.mode=redis",
                        "sync.prefix=shop:",
                        "sync.heartbeat=2s",
                        "sync.redis.start-timeout=0s",
                        "sync.kafka.partitions=3",
                        "spring.data.redis.url=redis://user:hunter2@127.0.0.1:" + port + "/2")
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output)
                .contains("Using mode redis with the store in Redis at 127.0.0.1:" + port
                        + ", database 2 and the prefix 'shop:'")
                .doesNotContain("hunter2");
        assertThat(ignored(output)).containsExactly("sync.kafka.partitions, because sync.mode is redis");
    }

    @Test
    void nameGeneratorOfTheApplicationDoesNotHideTheStore(CapturedOutput output) {
        runner.withInitializer(context -> ((AnnotationConfigApplicationContext) context)
                        .setBeanNameGenerator(AnnotationBeanNameGenerator.INSTANCE))
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output).contains("Using mode local");
    }

    @ParameterizedTest
    @CsvSource({
        "org.springframework.boot.jackson, Jackson 2",
        "org.springframework.boot.jackson com.fasterxml.jackson.databind, Gson",
        "org.springframework.boot.jackson com.fasterxml.jackson.databind com.google.gson jakarta.json.bind,",
        "org.springframework.boot.jackson org.springframework.http,",
        "com.google.gson,"
    })
    void displacedJsonLibraryFailsTheStartUntilTheClientsAreChecked(String hidden, @Nullable String displaced) {
        var application = runner.withClassLoader(new FilteredClassLoader(hidden.split(" ")));

        application.run(context -> {
            if (displaced == null) {
                assertThat(context).hasNotFailed();
            } else {
                assertThat(context)
                        .getFailure()
                        .hasMessageContaining("Jackson 3 instead of " + displaced)
                        .isInstanceOfSatisfying(
                                SyncConfigurationException.class,
                                failure -> assertThat(failure.action()).contains("sync.json.clients-checked=true"));
            }
        });
        application
                .withPropertyValues("sync.json.clients-checked=true")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void applicationWithoutAModeOrASignOfOtherInstancesStartsLocalMode(CapturedOutput output) {
        withoutMode.run(context -> assertThat(context).hasNotFailed());

        assertThat(output.getAll()).containsOnlyOnce(NO_MODE).contains("Using mode local");
    }

    @ParameterizedTest
    @CsvSource({
        "spring.data.redis.host=cache, spring.data.redis.host is set",
        "spring.data.redis.url=redis://127.0.0.1:1, spring.data.redis.url is set",
        "spring.data.redis.cluster.nodes[0]=127.0.0.1:1, spring.data.redis.cluster.nodes is set",
        "sync.prefix=shop:, sync.prefix is set",
        "sync.raft.name=a, sync.raft.name is set",
        "sync.kafka.partitions=3, sync.kafka.partitions is set",
        "spring.main.cloud-platform=kubernetes, runs on KUBERNETES"
    })
    void signOfOtherInstancesFailsTheStartWithoutAMode(String setting, String sign) {
        assertNeedsMode(withoutMode.withPropertyValues(setting), sign);
    }

    @Test
    void mockedServiceNeedsNoMode() {
        withoutMode
                .withPropertyValues("spring.data.redis.host=cache")
                .withInitializer(context -> context.addBeanFactoryPostProcessor(
                        beans -> beans.registerSingleton("syncService", Mockito.mock(SyncService.class))))
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void ownRedisFactoryFailsTheStartWithoutAMode() {
        assertNeedsMode(
                withoutMode.withBean(
                        "sessions", LettuceConnectionFactory.class, () -> new LettuceConnectionFactory("127.0.0.1", 1)),
                "'sessions'");
    }

    private static void assertNeedsMode(ApplicationContextRunner application, String sign) {
        application.run(context -> assertThat(context)
                .getFailure()
                .hasMessageContaining(sign)
                .isInstanceOfSatisfying(
                        SyncConfigurationException.class,
                        failure -> assertThat(failure.action()).contains("redis", "kafka", "jdbc", "raft", "local")));
    }

    @Test
    void chosenStoreNeedsNoMode(CapturedOutput output) {
        ApplicationContextRunner deployed = runner.withPropertyValues("sync.mode=", "spring.data.redis.host=cache");
        Stream.of(
                        deployed.withPropertyValues("sync.mode=local"),
                        deployed.withPropertyValues("sync.enabled=false"),
                        deployed.withBean(SyncBackend.class, LocalSyncBackend::create),
                        deployed.withConfiguration(AutoConfigurations.of(SyncTestAutoConfiguration.class))
                                .withPropertyValues("sync.prefix=shop:", "sync.redis.replicas=1"))
                .forEach(each -> each.run(context -> assertThat(context).hasNotFailed()));

        assertThat(output).doesNotContain(NO_MODE, "Ignoring");
    }

    @ParameterizedTest
    @CsvSource({
        "sync.mod=redis, distsync has no such setting",
        "sync.lock.leese=1s, distsync has no such setting",
        "sync.shards.groups.tenants.wieght=2, distsync has no such setting",
        "sync.streams.max-age=5m, the application is not a web application",
        "sync.heartbeat=2s, sync.mode is local",
        "sync.redis.replicas=1, sync.mode is local",
        "sync.raft.name=a, sync.mode is local",
        "sync.circuit-breaker.open-after=1s, sync.mode is local",
        "sync.config.cache-file=file, spring.config.import has no sync: location",
        "sync.registry.weight=2, the application does not register itself",
        "sync.cache.defaults.time-to-live=1m, near caches are not the provider"
    })
    void settingWithoutEffectWarns(String setting, String reason, CapturedOutput output) {
        runner.withPropertyValues(setting, "sync.shards.groups.tenants.count=2")
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(ignored(output))
                .singleElement()
                .asString()
                .startsWith(setting.substring(0, setting.indexOf('=')) + ", because " + reason);
    }

    @Test
    void settingOfAMissingLibraryWarns(CapturedOutput output) {
        runner.withClassLoader(new FilteredClassLoader("net.javacrumbs.shedlock"))
                .withPropertyValues("sync.lock.shedlock.enabled=true", "sync.lock.integration.enabled=true")
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(ignored(output))
                .containsExactly("sync.lock.shedlock.enabled, because shedlock-core is not on the class path");
    }

    @Test
    void libraryClassesExist() {
        assertThat(IgnoredSettings.LIBRARIES).allMatch(library -> ClassUtils.isPresent(library.className(), null));
    }

    @Test
    void ownBeansOverrideTheirSettings(CapturedOutput output) {
        ApplicationContextRunner configured = runner.withPropertyValues("sync.prefix=shop:", "sync.retention=500");

        configured
                .withUserConfiguration(OwnBackend.class)
                .run(context -> assertThat(context).hasNotFailed());
        configured
                .withUserConfiguration(OwnService.class)
                .run(context -> assertThat(context).hasNotFailed());
        configured
                .withUserConfiguration(BackendFromProperties.class)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(ignored(output))
                .containsExactly(
                        "sync.prefix, because the application defines its own SyncBackend bean",
                        "sync.prefix, sync.retention, because the application defines its own SyncService bean");
    }

    @Test
    void effectiveSettingsCauseNoWarningInAnySpelling(CapturedOutput output) {
        runner.withUserConfiguration(Caching.class)
                .withInitializer(context -> {
                    context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor());
                    MutablePropertySources sources = context.getEnvironment().getPropertySources();
                    sources.replace(
                            "systemEnvironment",
                            new SystemEnvironmentPropertySource(
                                    "systemEnvironment",
                                    Map.of("SYNC_MAX_CONFLICTS", "5", "SYNC_PORT", "80", "SYNC_RAFT_NAME", "")));
                    sources.addLast(new MapPropertySource(
                            "overridden", Map.of("sync.cache.trusted-packages[0]", "a", "sync.max-conflicts", "6")));
                })
                .withPropertyValues(
                        "sync.mode=local",
                        "sync.enabled=true",
                        "sync.prefix=shop:",
                        "sync.maxPayloadSize=2MB",
                        "sync.json.mapper-settings=true",
                        "sync.circuit-breaker.enabled=false",
                        "sync.registry.register=false",
                        "sync.registry.id=node",
                        "sync.registry.lease=5s",
                        "sync.cache.enabled=true",
                        "sync.cache.trusted-packages=b,c",
                        "sync.cache.caches[My.Cache].time-to-live=1m",
                        "sync.shards.groups.tenants.count=2",
                        "sync.shards.groups.tenants.weight=2")
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(ignored(output)).isEmpty();
    }

    @Test
    void environmentVariableOfAnotherModeWarns(CapturedOutput output) {
        runner.withInitializer(context -> context.getEnvironment()
                        .getPropertySources()
                        .replace(
                                "systemEnvironment",
                                new SystemEnvironmentPropertySource(
                                        "systemEnvironment", Map.of("SYNC_KAFKA_PARTITIONS", "3"))))
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(ignored(output)).containsExactly("sync.kafka.partitions, because sync.mode is local");
    }

    private static List<String> ignored(CapturedOutput output) {
        return output.getAll()
                .lines()
                .filter(line -> line.contains("Ignoring sync."))
                .map(line -> line.substring(line.indexOf("Ignoring ") + "Ignoring ".length()))
                .toList();
    }

    @EnableCaching
    static class Caching {}

    static class OwnBackend {

        @Bean
        SyncBackend syncBackend() {
            return LocalSyncBackend.create();
        }
    }

    static class BackendFromProperties {

        @Bean
        SyncBackend syncBackend(SyncProperties properties) {
            return LocalSyncBackend.builder().sweep(properties.lease().sweep()).build();
        }
    }

    static class OwnService extends OwnBackend {

        @Bean
        SyncService syncService(SyncBackend backend) {
            return SyncService.using(backend);
        }
    }
}
