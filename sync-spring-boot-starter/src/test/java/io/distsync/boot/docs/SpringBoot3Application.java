package io.distsync.boot.docs;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.redis.RedisSyncBackend;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** The manual's example for Spring Boot 3.5. {@link SpringBoot3Test} runs it in its own JVM. */
@EnableAutoConfiguration
final class SpringBoot3Application {

    @Bean
    RedisSyncBackend syncBackend(@Value("${spring.data.redis.url}") String url) {
        return RedisSyncBackend.builder(RedisURI.create(url)).prefix("orders:").build();
    }

    @Bean
    SyncService syncService(RedisSyncBackend backend) {
        return SyncService.builder(backend).timeout(Duration.ofSeconds(30)).build();
    }

    public static void main(String[] arguments) {
        try (ConfigurableApplicationContext context = SpringApplication.run(SpringBoot3Application.class, arguments)) {
            Topic<Long> topic = Topic.of("starts", Long.class).withInitial(() -> 0L);
            long starts = context.getBean(SyncService.class)
                    .optimisticUpdate(topic, count -> count + 1)
                    .value();
            System.out.println("Start " + starts + " on " + SpringBootVersion.getVersion());
        }
    }
}
