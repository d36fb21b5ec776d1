package io.distsync.boot.internal.redis;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.boot.autoconfigure.InvalidSyncPropertyException;
import io.distsync.boot.autoconfigure.LibraryThreads;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.testsupport.redis.RedisCluster;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.ServerTest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.RedisStaticMasterReplicaConfiguration;
import org.springframework.data.redis.connection.jedis.JedisClientConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/** Tests that a node reports a Redis other than the application's, and never changes its server by itself. */
@ServerTest
@ExtendWith(OutputCaptureExtension.class)
class PrimaryFactoryCheckTest {

    private static final String PROPERTY = "sync.redis.connection-factory";
    private static final String THREAD = "distsync-redis-check";

    @ImportAutoConfiguration({DataRedisAutoConfiguration.class, SyncAutoConfiguration.class})
    static class Application {}

    @AutoClose
    private final RedisServer main = RedisServer.start(Durability.NONE);

    @AutoClose
    private final RedisServer other = RedisServer.start(Durability.NONE);

    /** Has neither a Redis backend nor a ready event, so nothing connects to the default address. */
    private final ApplicationContextRunner clientOnly = new ApplicationContextRunner()
            .withPropertyValues("sync.mode=local")
            .withUserConfiguration(Application.class, RedisClientConfiguration.class);

    private final Logger logger = (Logger) LoggerFactory.getLogger(getClass().getPackageName());
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    @AfterEach
    void releaseLogger() {
        logger.detachAppender(lines);
        logger.setLevel(null);
    }

    @Test
    void stateStaysOnTheServerOfTheCacheWithAWarning() {
        assertThat(run(Map.of("main", jedis(main, 0), "cache", lettuce(other))))
                .singleElement()
                .asString()
                .containsSubsequence("WARN", address(other, 0), "'main'", address(main, 0), PROPERTY);
        assertThat(other.call("DBSIZE")).isNotEqualTo(0L);
        assertThat(main.call("INFO", "persistence")).asString().contains("rdb_changes_since_last_save:0\r");
    }

    @Test
    void propertiesThatNameAnotherServerAreReported() {
        other.call("ACL", "SETUSER", "app", "on", ">secret", "~*", "&*", "+@all");

        assertThat(run(
                        Map.of("main", jedis(main, 0)),
                        "spring.data.redis.url=redis://app:secret@127.0.0.1:" + other.port()))
                .singleElement()
                .asString()
                .containsSubsequence("WARN", address(other, 0), address(main, 0))
                .doesNotContain("secret");
    }

    @Test
    void anotherDatabaseIsReported() {
        assertThat(run(Map.of("main", jedis(other, 3))))
                .singleElement()
                .asString()
                .containsSubsequence("WARN", address(other, 0), address(other, 3));
    }

    @Test
    void factoryWithTheUsualNameCountsAsThePrimaryOne() {
        assertThat(run(Map.of("redisConnectionFactory", jedis(main, 0), "cache", lettuce(other))))
                .singleElement()
                .asString()
                .contains("WARN", address(main, 0));
    }

    @Test
    void sameServerUnderAnotherNameIsNotReported() {
        assertThat(run(Map.of("main", jedis(main, 2)), "spring.data.redis.url=redis://localhost:" + main.port() + "/2"))
                .isEmpty();
    }

    @Test
    void replicaCountsAsItsMaster() {
        other.call("CONFIG", "SET", "repl-diskless-sync-delay", "0");
        main.call("REPLICAOF", "127.0.0.1", String.valueOf(other.port()));
        main.await("master_link_status:up", "INFO", "replication");

        assertThat(run(Map.of("main", jedis(main, 0)))).isEmpty();
    }

    @Test
    void clusterIsComparedAsAWhole() {
        try (RedisCluster cluster = RedisCluster.start(3, Durability.NONE)) {
            cluster.assumeShardedChannels();
            List<RedisClusterConfiguration> seeds = cluster.masters().stream()
                    .map(node -> new RedisClusterConfiguration(List.of("127.0.0.1:" + node.port())))
                    .toList();

            assertThat(run(Map.of(
                            "main", new JedisConnectionFactory(seeds.get(0)),
                            "cache", new LettuceConnectionFactory(seeds.get(1)))))
                    .isEmpty();
            assertThat(run(Map.of("main", new JedisConnectionFactory(seeds.get(0)))))
                    .singleElement()
                    .asString()
                    .contains("WARN");
        }
    }

    @Test
    void chosenFactoryIsUsedWithoutAWarning(CapturedOutput output) {
        assertThat(run(
                        Map.of("main", lettuce(other), "state", lettuce(main)),
                        PROPERTY + "=state",
                        "spring.config.import=sync:"))
                .isEmpty();
        assertThat(main.call("DBSIZE")).isNotEqualTo(0L);
        assertThat(other.call("DBSIZE")).isEqualTo(0L);
        assertThat(output).doesNotContain("Ignoring " + PROPERTY);
    }

    @Test
    void chosenFactoryMustUseLettuce() {
        assertThatThrownBy(() -> run(Map.of("main", jedis(main, 0)), PROPERTY + "=main"))
                .rootCause()
                .isInstanceOf(InvalidSyncPropertyException.class)
                .hasMessageContainingAll(PROPERTY, "LettuceConnectionFactory");
    }

    @Test
    void silentServerDoesNotDelayTheStart() {
        main.pause();
        try (ConfigurableApplicationContext context = start(Map.of("main", jedis(main, 0)))) {
            assertThat(LibraryThreads.names()).contains(THREAD);
            main.resume();

            assertThat(writeAndAwaitCheck(context)).singleElement().asString().contains("WARN");
        }
    }

    @Test
    void deniedCommandLeavesANote() {
        main.call("ACL", "SETUSER", "default", "-info");

        assertThat(run(Map.of("main", jedis(main, 0))))
                .singleElement()
                .asString()
                .contains("[INFO]", address(other, 0), "could not");
    }

    @Test
    void anotherServerIsReportedWithoutTheClientCommand() {
        main.call("ACL", "SETUSER", "default", "-client");

        assertThat(run(Map.of("main", jedis(main, 0))))
                .singleElement()
                .asString()
                .contains("WARN", "port " + main.port());
    }

    @Test
    void defaultAddressOfSpringBootIsValid() {
        clientOnly.run(context -> assertThat(context).hasNotFailed());
        clientOnly
                .withBean(LettuceConnectionFactory.class, () -> new LettuceConnectionFactory())
                .run(context -> assertThat(context).hasNotFailed());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "fixed"})
    void staticMasterFailsTheStartInsteadOfLeadingToTheDefaultAddress(String chosen) {
        clientOnly
                .withPropertyValues(PROPERTY + "=" + chosen)
                .withBean(
                        "fixed",
                        LettuceConnectionFactory.class,
                        () -> new LettuceConnectionFactory(
                                new RedisStaticMasterReplicaConfiguration("127.0.0.1", main.port())))
                .run(context -> assertThat(context).getFailure().rootCause().hasMessageContaining("static master"));
    }

    @Test
    void unreadableFactoryOfAParentFailsTheStartInsteadOfLeadingToTheDefaultAddress() {
        new ApplicationContextRunner()
                .withBean("inherited", JedisConnectionFactory.class, () -> jedis(main, 0))
                .run(parent -> clientOnly
                        .withParent(parent.getSourceApplicationContext())
                        .run(context -> assertThat(context)
                                .getFailure()
                                .rootCause()
                                .hasMessageContainingAll("names no server", "inherited")));
    }

    private List<String> run(Map<String, RedisConnectionFactory> factories, String... properties) {
        try (ConfigurableApplicationContext context = start(factories, properties)) {
            return writeAndAwaitCheck(context);
        }
    }

    private List<String> writeAndAwaitCheck(ConfigurableApplicationContext context) {
        context.getBean(SyncService.class).send(Topic.of("banner", String.class), "open");
        eventually().until(() -> !LibraryThreads.names().contains(THREAD));
        synchronized (lines) {
            return lines.list.stream().map(Object::toString).toList();
        }
    }

    /** The factory {@code main} is the primary one, {@code state} is no default candidate, and the properties name the other server. */
    private ConfigurableApplicationContext start(Map<String, RedisConnectionFactory> factories, String... properties) {
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .properties("sync.mode=redis", "sync.timeout=30s", "spring.data.redis.url=" + other.uri())
                .properties(properties)
                .initializers((GenericApplicationContext context) -> {
                    factories.forEach((name, factory) -> register(context, name, factory.getClass(), factory));
                    lines.start(); // Spring Boot has just reset the loggers.
                    logger.addAppender(lines);
                    logger.setLevel(Level.INFO);
                })
                .run();
    }

    private static <T> void register(GenericApplicationContext context, String name, Class<T> type, Object bean) {
        context.registerBean(name, type, () -> type.cast(bean), definition -> {
            definition.setPrimary(name.equals("main"));
            ((AbstractBeanDefinition) definition).setDefaultCandidate(!name.equals("state"));
        });
    }

    private static JedisConnectionFactory jedis(RedisServer server, int database) {
        RedisStandaloneConfiguration address = new RedisStandaloneConfiguration("127.0.0.1", server.port());
        address.setDatabase(database);
        return new JedisConnectionFactory(
                address,
                JedisClientConfiguration.builder()
                        .readTimeout(Duration.ofMinutes(2))
                        .build());
    }

    private static LettuceConnectionFactory lettuce(RedisServer server) {
        return new LettuceConnectionFactory("127.0.0.1", server.port());
    }

    private static String address(RedisServer server, int database) {
        return "127.0.0.1:" + server.port() + ", database " + database;
    }
}
