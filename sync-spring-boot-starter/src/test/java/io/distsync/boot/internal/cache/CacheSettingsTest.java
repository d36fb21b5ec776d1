package io.distsync.boot.internal.cache;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.cache.SyncCacheAutoConfiguration;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.time.TimeSource;
import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.Cache;
import org.springframework.data.redis.cache.RedisCacheConfiguration;
import org.springframework.mock.env.MockPropertySource;

@ExtendWith(OutputCaptureExtension.class)
@SlowTest
class CacheSettingsTest {

    private final VirtualTime time = new VirtualTime();
    private final ApplicationContextRunner contexts = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncCacheAutoConfiguration.class))
            .withUserConfiguration(CachingNodes.Caching.class)
            .withBean(TimeSource.class, () -> time)
            .withPropertyValues("sync.cache.enabled=true", "sync.cache.defaults.jitter=0");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            sync.cache.caches.user:info.time-to-live=1m
            sync.cache.caches.[user:info].time-to-live=1m sync.cache.caches.userinfo.time-to-live=2m
            spring.cache.redis.time-to-live=1m
            spring.cache.redis.time-to-live=2m sync.cache.defaults.time-to-live=1m
            spring.cache.redis.time-to-live=2m sync.cache.caches.user:info.time-to-live=1m
            spring.cache.caffeine.spec=maximumSize=9,expireAfterWrite=1m
            spring.cache.caffeine.spec=maximumSize=1_000,expireAfterWrite=6_0S
            spring.cache.caffeine.spec=expireAfterAccess=9223372036854775807d,expireAfterWrite=pt1m
            """)
    void entryEndsAfterTheMinuteThatApplies(String settings) {
        MockPropertySource file = new MockPropertySource();
        Stream.of(settings.split(" "))
                .map(line -> line.split("=", 2))
                .forEach(pair -> file.setProperty(pair[0], pair[1]));
        contexts.withInitializer(
                        context -> context.getEnvironment().getPropertySources().addFirst(file))
                .run(context -> {
                    Cache cache = context.getBean(SyncCacheManager.class).getCache("user:info");
                    cache.put(1, "first");
                    assertThat(cache.get(1)).isNotNull();

                    time.advance(Duration.ofSeconds(61));

                    eventually().until(() -> cache.get(1) == null);
                });
    }

    @Test
    void zeroMeansNoCachingForCaffeine() {
        contexts.withPropertyValues("spring.cache.caffeine.spec=expireAfterWrite=0s")
                .run(context -> assertThat(context.getBean(SyncCacheManager.class)
                                .options("any")
                                .timeToLive())
                        .isLessThan(Duration.ofSeconds(1)));
    }

    @Test
    void beanOfTheFormerProviderNeedsAnOwnTimeToLive() {
        ApplicationContextRunner former =
                contexts.withBean(RedisCacheConfiguration.class, RedisCacheConfiguration::defaultCacheConfig);

        former.run(context -> assertThat(context).getFailure().hasStackTraceContaining("time to live would not apply"));
        former.withPropertyValues("sync.cache.defaults.time-to-live=1m")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @ParameterizedTest
    @ValueSource(strings = {"caches.shop.deals.time-to-live", "caches.deals.ttl", "defaults.ttl"})
    void unknownOptionOfACacheShowsTheRightForm(String setting, CapturedOutput output) {
        contexts.withPropertyValues("sync.cache." + setting + "=10m").run(context -> {});

        assertThat(output).contains("sync.cache.caches.[a.b].time-to-live");
    }
}
