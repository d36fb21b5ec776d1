package io.distsync.boot.internal.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.internal.load.GatedAvailability;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.availability.ApplicationAvailabilityBean;

/** Starts applications with and without the jars of the starter, and compares their beans, caches and health. */
@ServerTest
@FullBuildTest
class UnusedStarterTest {

    private static final String APPLICATION = IsolatedClassPath.BOOT
            + "|spring-boot-(actuator|cache|health|jackson|micrometer-(metrics|observation)|transaction)-.*"
            + "|(spring-(context-support|tx|jdbc)|micrometer-core|HdrHistogram|h2|slf4j-api|logback)-.*"
            + "|jackson-(annotations|(core|databind)-3).*";
    private static final String CAFFEINE = "|caffeine-.*";
    private static final String REDIS =
            "|(spring-(boot-)?data|spring-boot-netty|lettuce|netty|redis-authx|reactor-core|reactive-streams)-.*";

    private static final String NEIGHBOURS =
            "|(spring-(cloud|web|webmvc|test|security-crypto)|eureka-client|reactor-extra|jakarta.servlet-api|tomcat-embed-core|awaitility|hamcrest)-.*";

    /** The beans of other libraries that the starter adds on purpose. */
    private static final List<String> FOREIGN_BEANS = List.of(
            // Puts the registry in front of Spring Cloud's supplier.
            "bean default.io.distsync.boot.internal.cloud.LoadBalancerConfiguration.LoadBalancerClientSpecification");

    @Test
    void simpleProviderStays() throws Exception {
        assertThat(compare(APPLICATION))
                .containsEntry("provider", "ConcurrentMapCacheManager")
                .containsEntry("hits", "10")
                .containsEntry("futures", "cached");
    }

    @Test
    void caffeineKeepsItsModeAndTheLimitOfACustomizer() throws Exception {
        assertThat(compare(APPLICATION + CAFFEINE, "--spring.profiles.active=bounded"))
                .containsEntry("provider", "CaffeineCacheManager")
                .containsEntry("hits", "0")
                .containsEntry("futures", "refused");
    }

    @Test
    void caffeineAcceptsSoftValues() throws Exception {
        assertThat(compare(APPLICATION + CAFFEINE, "--spring.profiles.active=soft"))
                .containsEntry("provider", "CaffeineCacheManager");
    }

    @Test
    void redisProviderStays() throws Exception {
        try (RedisServer redis = RedisServer.start(RedisServer.Durability.NONE)) {
            assertThat(compare(APPLICATION + REDIS, "--spring.data.redis.url=" + redis.uri()))
                    .containsEntry("provider", "RedisCacheManager")
                    .containsEntry("health redis", "UP");
        }
    }

    @Test
    void cloudTracingSchedulingAndJsonStayAsTheyAreInRedisMode() throws Exception {
        try (RedisServer redis = RedisServer.start(RedisServer.Durability.NONE)) {
            Map<String, String> common = compare(
                    NeighbourApplication.class,
                    APPLICATION + CAFFEINE + REDIS + NEIGHBOURS,
                    "--spring.data.redis.url=" + redis.uri(),
                    "--spring.main.web-application-type=none",
                    "--spring.cloud.compatibility-verifier.enabled=false",
                    "--spring.cloud.loadbalancer.cache.ttl=1h",
                    "--eureka.client.healthcheck.enabled=true",
                    "--sync.mode=redis",
                    "--sync.heartbeat=200ms");

            assertThat(common)
                    .containsEntry("observations while idle", "[]")
                    .containsEntry("observations of a call", "[lettuce]")
                    .containsEntry("instances", "[u]")
                    .containsEntry("lookups", "1")
                    .containsEntry("eureka", "UP")
                    .hasEntrySatisfying("response", json -> assertThat(json).contains("1.50"));
        }
    }

    /** Spring Boot's cache metrics open all declared caches while the context starts. */
    @Test
    void onePropertySwitchesToNearCaches() throws Exception {
        assertThat(describe(
                        TypicalApplication.class,
                        APPLICATION + CAFFEINE + "|" + IsolatedClassPath.STARTER,
                        "--sync.cache.enabled=true"))
                .containsEntry("provider", "SyncCacheManager")
                .containsEntry("hits", "10")
                .containsEntry("health", "UP");
    }

    private static Map<String, String> compare(String libraries, String... arguments) throws Exception {
        return compare(TypicalApplication.class, libraries, arguments);
    }

    /**
     * Asserts that the starter only adds its own beans and health indicator, and returns the common facts. The one bean that it replaces
     * is the availability, whose subclass waits for first loads.
     */
    private static Map<String, String> compare(Class<?> application, String libraries, String... arguments)
            throws Exception {
        Map<String, String> without = new HashMap<>(describe(application, libraries, arguments));
        without.replace(
                "bean applicationAvailability",
                ApplicationAvailabilityBean.class.getName(),
                GatedAvailability.class.getName());
        Map<String, String> with = describe(application, libraries + "|" + IsolatedClassPath.STARTER, arguments);

        assertThat(with).containsAllEntriesOf(without).containsEntry("health sync", "UP");
        Map<String, String> added = new HashMap<>(with);
        added.keySet().removeAll(without.keySet());
        added.remove("health sync");
        assertThat(added.entrySet())
                .filteredOn(bean -> !bean.getValue().startsWith("io.distsync."))
                .filteredOn(bean -> !bean.getKey().startsWith("bean sync"))
                .map(Map.Entry::getKey)
                .isSubsetOf(FOREIGN_BEANS);
        return without;
    }

    @SuppressWarnings("unchecked") // The type of TypicalApplication.run.
    private static Map<String, String> describe(Class<?> type, String libraries, String... arguments) throws Exception {
        try (IsolatedClassPath application = new IsolatedClassPath(libraries)) {
            return (Map<String, String>) application.run(type, arguments);
        }
    }
}
