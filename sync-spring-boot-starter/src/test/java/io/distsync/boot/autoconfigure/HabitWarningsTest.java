package io.distsync.boot.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.SyncLocked;
import io.distsync.boot.autoconfigure.cache.SyncCacheAutoConfiguration;
import io.distsync.boot.autoconfigure.lock.SyncLockAutoConfiguration;
import io.distsync.testsupport.tier.SlowTest;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.MapPropertySource;

/** Tests the warnings for settings and code that look right, each beside its correct form. */
@ExtendWith(OutputCaptureExtension.class)
@SlowTest
class HabitWarningsTest {

    private static final String SUSPECT = "is probably not what you mean";

    private final ApplicationContextRunner contexts = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(
                    SyncAutoConfiguration.class, SyncLockAutoConfiguration.class, SyncCacheAutoConfiguration.class))
            .withUserConfiguration(Caching.class)
            .withPropertyValues("sync.cache.enabled=true");

    @Configuration(proxyBeanMethods = false)
    @EnableCaching
    static class Caching {}

    static class Orders {

        @SyncLocked(name = "${name:order}", lease = "${lease:30s}")
        public void ship(String id) {}
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            name                                     | 'order:' + #id            | #{'order:' + #id}
            name                                     | order:#p0                 | order:#{#p0}
            name                                     | order:{id}                | order:#{#id}
            name                                     | order:#{id}               | #id
            name                                     | "order "                  | white space
            lease                                    | 300                       | 300s
            spring.application.name                  | "shop "                   | white space
            sync.jobs.namespace                      | " shop"                   | white space
            sync.lock.lease                          | 301                       | 301s
            sync.timeout                             | 90                        | 90s
            sync.cache.defaults.time-to-live         | 3600                      | 3600s
            sync.cache.caches.days.timeToLive        | 86400                     | 86400s
            sync.cache.caches.user:info.maximum-size | 10                        | [user:info]
            sync.cache.caches.useRInfo.maximum-size  | 10                        | [user:info]
            spring.cache.redis.time-to-live          | 10m                       | sync.cache.defaults.time-to-live
            spring.cache.caffeine.spec               | expireAfterWrite=10m      | sync.cache.defaults.time-to-live
            """)
    void suspectSettingIsReportedOnceWithItsRemedy(String name, String value, String remedy, CapturedOutput output) {
        start(Map.of(name, value));

        assertThat(output.getAll().lines().filter(line -> line.contains(SUSPECT)))
                .singleElement()
                .asString()
                .contains(remedy);
    }

    @ParameterizedTest
    @ValueSource(strings = {"caches.shop.deals.time-to-live", "caches.deals.ttl", "defaults.ttl"})
    void unknownOptionOfACacheShowsTheRightForm(String setting, CapturedOutput output) {
        start(Map.of("sync.cache." + setting, "10m"));

        assertThat(output).contains("sync.cache.caches.[a.b].time-to-live");
    }

    @Test
    void correctSettingsAreNotReported(CapturedOutput output) {
        start(Map.of(
                "name", "invoice#1:{eu}:#{'order:' + #id}",
                "lease", "300ms",
                "spring.application.name", "my shop",
                "sync.timeout", "5000",
                "sync.retention", "300",
                "sync.shutdown-grace", "0",
                "sync.cache.defaults.time-to-live", "60000",
                "sync.cache.caches.[user:info].maximum-size", "10",
                "spring.cache.redis.time-to-live", "10m"));

        assertThat(output).doesNotContain(SUSPECT);
    }

    private void start(Map<String, Object> settings) {
        contexts.withInitializer(context ->
                        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("file", settings)))
                .withUserConfiguration(Orders.class)
                .run(context -> context.getBean(CacheManager.class).getCache("user:info"));
    }
}
