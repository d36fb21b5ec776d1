package io.distsync.boot.internal.cache;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.autoconfigure.InvalidSyncPropertyException;
import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.cache.SyncCacheAutoConfiguration;
import io.distsync.boot.internal.metrics.DocumentedMeters;
import io.distsync.boot.test.SyncTestAutoConfiguration;
import io.distsync.boot.test.SyncTestStore;
import io.distsync.cache.CacheOptions;
import io.distsync.cache.SyncCache;
import io.distsync.cache.SyncCaches;
import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.tier.SlowTest;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.stream.Stream;
import org.h2.Driver;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.cache.actuate.endpoint.CachesEndpoint;
import org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.CachingConfigurer;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.interceptor.KeyGenerator;
import org.springframework.cache.support.NoOpCacheManager;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;
import org.springframework.transaction.support.TransactionTemplate;
import tools.jackson.databind.json.JsonMapper;

@SlowTest
class SyncCacheAutoConfigurationTest {

    private final ApplicationContextRunner bare = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncCacheAutoConfiguration.class));
    private final ApplicationContextRunner caching =
            bare.withUserConfiguration(CachingNodes.Caching.class, Prices.class);
    private final ApplicationContextRunner withBootModule =
            caching.withConfiguration(AutoConfigurations.of(CacheAutoConfiguration.class));
    private final ApplicationContextRunner enabled = withBootModule.withPropertyValues("sync.cache.enabled=true");

    @Test
    void applicationWithoutCachesSeesNoChange() {
        bare.run(context -> {
            assertThat(context).hasSingleBean(SyncCaches.class).doesNotHaveBean(CacheManager.class);
            assertThat(context.getBean(CachesSection.class).health()).isNull();
            assertThat(context.getBean(CachesSection.class).describe(10)).isNull();
        });
    }

    @Test
    void enableCachingSufficesWithoutAnotherProvider() {
        bare.withUserConfiguration(CachingNodes.Caching.class)
                .withClassLoader(new FilteredClassLoader("org.springframework.boot.cache"))
                .run(context -> assertThat(context).hasSingleBean(SyncCacheManager.class));
    }

    @Test
    void ownCacheManagerAndInterceptorStay() {
        enabled.withBean(ConcurrentMapCacheManager.class)
                .run(context -> assertThat(context)
                        .hasSingleBean(CacheManager.class)
                        .doesNotHaveBean(SyncCacheInterceptor.class));
    }

    @Test
    void springCacheTypeTakesPrecedence() {
        enabled.withPropertyValues("spring.cache.type=none")
                .run(context -> assertThat(context.getBean(CacheManager.class)).isInstanceOf(NoOpCacheManager.class));
    }

    @Test
    void existingApplicationKeepsItsRedisCacheManager() {
        withBootModule
                .withBean(LettuceConnectionFactory.class, () -> {
                    LettuceConnectionFactory factory = new LettuceConnectionFactory("127.0.0.1", Ports.free());
                    factory.setEarlyStartup(false);
                    factory.setAutoStartup(false);
                    return factory;
                })
                .run(context -> assertThat(context.getBean(CacheManager.class)).isInstanceOf(RedisCacheManager.class));
    }

    @Test
    void endpointClearsCachesThatThisNodeHasNotUsed() {
        try (LocalSyncBackend backend = LocalSyncBackend.create()) {
            ApplicationContextRunner node =
                    enabled.withInitializer(context -> context.getBeanFactory().registerSingleton("backend", backend));
            node.run(busy -> node.run(idle -> {
                Cache cache = busy.getBean(SyncCacheManager.class).getCache(Prices.STRICT);
                cache.put("tea", 1);

                new CachesEndpoint(idle.getBeansOfType(CacheManager.class)).clearCaches();

                eventually().untilAsserted(() -> assertThat(cache.get("tea")).isNull());
            }));
        }
    }

    @Test
    void namesIncludeTheCachesOfLazyBeansAndInterfacesButNotOfOtherManagers() {
        bare.withPropertyValues("sync.cache.enabled=true")
                .withUserConfiguration(CachingNodes.Caching.class)
                .withBean("drafts", Drafts.class, Drafts::new, definition -> definition.setLazyInit(true))
                .withBean(Catalog.class, () -> new Catalog() {})
                .run(context -> assertThat(context.getBean(CacheManager.class).getCacheNames())
                        .containsExactly("catalog", Drafts.CACHE));
    }

    @Test
    void cachingConfigurerStillApplies() {
        enabled.withBean(CachingConfigurer.class, () -> new CachingConfigurer() {
                    @Override
                    public KeyGenerator keyGenerator() {
                        return (target, method, arguments) -> "generated";
                    }
                })
                .run(context -> {
                    Cache cache = context.getBean(SyncCacheManager.class).getCache(Prices.STRICT);
                    cache.put("generated", 1);
                    context.getBean(Prices.class).evict("other");
                    assertThat(cache.get("generated")).isNull();
                });
    }

    @ParameterizedTest
    @CsvSource({"true,", "false, new"})
    void rollbackDiscardsAPutOnlyIfTheCacheIsTransactionAware(boolean aware, @Nullable String expected) {
        var transactions = new DataSourceTransactionManager(new SimpleDriverDataSource(new Driver(), "jdbc:h2:mem:"));
        enabled.withPropertyValues("sync.cache.transaction-aware=" + aware).run(context -> {
            Cache cache = context.getBean(SyncCacheManager.class).getCache("prices");
            cache.put("tea", "old");

            new TransactionTemplate(transactions).executeWithoutResult(status -> {
                cache.put("tea", "new");
                status.setRollbackOnly();
            });

            assertThat(cache.get("tea", String.class)).isEqualTo(expected);
        });
    }

    @Test
    void resetOfTheTestStoreEmptiesTheCaches() {
        enabled.withConfiguration(AutoConfigurations.of(SyncTestAutoConfiguration.class))
                .run(context -> {
                    Cache cache = context.getBean(SyncCacheManager.class).getCache("prices");
                    cache.put("tea", 1);
                    context.getBean(SyncTestStore.class).reset();
                    assertThat(cache.get("tea")).isNull();
                });
    }

    @Test
    void optionsOfACacheOverrideTheDefaults() {
        enabled.withPropertyValues(
                        "sync.cache.defaults.time-to-live=1h",
                        "sync.cache.defaults.maximum-size=5",
                        "sync.cache.caches.userNames.time-to-live=2h",
                        "sync.cache.caches[a.b].max-value-size=1KB")
                .run(context -> {
                    SyncCacheManager manager = context.getBean(SyncCacheManager.class);
                    CacheOptions defaults = CacheOptions.defaults()
                            .withTimeToLive(Duration.ofHours(1))
                            .withMaximumSize(5);
                    assertThat(manager.getCacheNames())
                            .containsExactly("a.b", Prices.SETTLING, Prices.STRICT, "userNames");
                    assertThat(Stream.of("other", "userNames", "a.b")
                                    .map(name -> ((SyncCache<?, ?>)
                                                    manager.getCache(name).getNativeCache())
                                            .options()))
                            .containsExactly(
                                    defaults,
                                    defaults.withTimeToLive(Duration.ofHours(2)),
                                    defaults.withMaxValueBytes(1024));
                });
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "sync.cache.caches.users.jitter | 2 | must be from 0 to below 1, but is '2.0'",
                "sync.cache.trusted-packages | * | must list package names",
                "sync.cache.redis.url | redis://:secret@ bad | must be a URL",
                "sync.cache.redis.connection-factory | missing | must name a LettuceConnectionFactory"
            })
    void invalidPropertyFailsTheStartup(String property, String value, String requirement) {
        bare.withPropertyValues(property + "=" + value)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .isInstanceOf(InvalidSyncPropertyException.class)
                        .hasMessageStartingWith(property + " " + requirement)
                        .hasMessageNotContaining("secret"));
    }

    @Test
    void cacheThatOpensLateHasMetersAndIsDescribed() {
        enabled.run(context -> {
            MeterRegistry registry = new SimpleMeterRegistry();
            context.getBean(MeterBinder.class).bindTo(registry);
            for (int i = 0; i < 3; i++) {
                context.getBean(Prices.class).plain(1, () -> new Prices.Price(1));
            }

            DocumentedMeters.assertRegistered(registry, CacheMeter.values());
            assertThat(registry.get("cache.gets")
                            .tag("level", "memory")
                            .functionCounter()
                            .count())
                    .isEqualTo(2);
            assertThat(registry.get("cache.gets")
                            .tag("result", "miss")
                            .functionCounter()
                            .count())
                    .isEqualTo(1);
            assertThat(JsonMapper.shared()
                            .writeValueAsString(
                                    context.getBean(CachesSection.class).describe(10)))
                    .contains("\"name\":\"strict\"", "\"mode\":\"NORMAL\"", "\"memoryHits\":2");
        });
    }

    interface Catalog {

        @Cacheable("catalog")
        default int own() {
            return 1;
        }

        @Cacheable(cacheNames = "foreign", cacheManager = "other")
        default int foreign() {
            return 1;
        }
    }
}
