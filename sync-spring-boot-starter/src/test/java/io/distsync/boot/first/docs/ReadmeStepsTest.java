package io.distsync.boot.first.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.cache.SyncCacheAutoConfiguration;
import io.distsync.boot.test.AutoConfigureSync;
import io.distsync.testsupport.docs.Repository;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.tier.ServerTest;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.caffeine.CaffeineCacheManager;

/** Applies the steps of the README and its linked page to an existing application. */
class ReadmeStepsTest {

    private final String readme = Repository.read("README.md") + Repository.read("docs/start/existing-application.md");

    @EnableCaching
    static class Caching {}

    @Test
    @ServerTest
    void settingsLeaveTheCacheInCaffeine() {
        String[] settings = readme.lines()
                .filter(line -> line.matches("(sync|spring)\\.[a-z.-]+=.*"))
                .toArray(String[]::new);
        try (RedisServer redis = RedisServer.start(RedisServer.Durability.NONE)) {
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(
                            CacheAutoConfiguration.class,
                            DataRedisAutoConfiguration.class,
                            SyncAutoConfiguration.class,
                            SyncCacheAutoConfiguration.class))
                    .withUserConfiguration(Caching.class)
                    .withPropertyValues(settings)
                    .withPropertyValues("spring.data.redis.url=" + redis.uri())
                    .run(context -> {
                        assertThat(context).getBean(CacheManager.class).isInstanceOf(CaffeineCacheManager.class);
                        assertThat(context).hasSingleBean(RedisSyncBackend.class);
                    });
        }
    }

    @Test
    void stepsNameTheAnnotationForTestSlices() {
        assertThat(readme).contains("@WebMvcTest", AutoConfigureSync.class.getName());
    }
}
