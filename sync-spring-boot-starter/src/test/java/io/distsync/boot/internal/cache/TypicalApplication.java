package io.distsync.boot.internal.cache;

import com.github.benmanes.caffeine.cache.Caffeine;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.h2.Driver;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.cache.autoconfigure.CacheManagerCustomizer;
import org.springframework.boot.health.actuate.endpoint.CompositeHealthDescriptor;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Profile;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.util.ClassUtils;

/** An application that does not use distsync. It describes itself with types of the JDK, for another class loader. */
@EnableAutoConfiguration
@EnableCaching
@EnableAsync
@EnableScheduling
@Import({TypicalApplication.Numbers.class, TypicalApplication.Bounded.class, TypicalApplication.Soft.class})
public class TypicalApplication {

    public static Map<String, String> run(String... arguments) {
        try (ConfigurableApplicationContext context = SpringApplication.run(TypicalApplication.class, arguments)) {
            return describe(context);
        }
    }

    static Map<String, String> describe(ConfigurableApplicationContext context) {
        Map<String, String> facts = new TreeMap<>();
        for (String name : context.getBeanDefinitionNames()) {
            Class<?> type = ClassUtils.getUserClass(context.getBean(name));
            facts.put("bean " + name, type.getName().replaceAll("(\\$\\$|\\d*\\.\\$Proxy).*", ""));
        }
        Numbers numbers = context.getBean(Numbers.class);
        facts.put("provider", context.getBean(CacheManager.class).getClass().getSimpleName());
        facts.put("hits", String.valueOf(countHits(numbers)));
        facts.put("futures", attempt(() -> numbers.later(1).join()));
        var health = (CompositeHealthDescriptor)
                context.getBean(HealthEndpoint.class).health();
        facts.put("health", health.getStatus().getCode());
        Objects.requireNonNull(health.getComponents())
                .forEach((name, part) ->
                        facts.put("health " + name, part.getStatus().getCode()));
        return facts;
    }

    private static long countHits(Numbers numbers) {
        IntStream.range(0, 10).forEach(key -> numbers.find(key, "first"));
        return IntStream.range(0, 10)
                .filter(key -> numbers.find(key, "second").equals("first"))
                .count();
    }

    private static String attempt(Supplier<String> call) {
        try {
            return call.get();
        } catch (IllegalStateException e) {
            return "refused";
        }
    }

    @Bean
    DataSource dataSource() {
        return new SimpleDriverDataSource(new Driver(), "jdbc:h2:mem:");
    }

    @Bean
    DataSourceTransactionManager transactionManager(DataSource dataSource) {
        return new DataSourceTransactionManager(dataSource);
    }

    static class Numbers {

        @Transactional
        @Cacheable(cacheNames = "numbers", key = "#key")
        public String find(int key, String value) {
            return value;
        }

        @Cacheable("futures")
        public CompletableFuture<String> later(int key) {
            return CompletableFuture.completedFuture("cached");
        }
    }

    @Profile("bounded")
    static class Bounded {

        @Bean
        CacheManagerCustomizer<CacheManager> noEntries() {
            return manager -> ((CaffeineCacheManager) manager)
                    .setCaffeine(Caffeine.newBuilder().maximumSize(0).executor(Runnable::run));
        }
    }

    @Profile("soft")
    static class Soft {

        @Bean
        CacheManagerCustomizer<CacheManager> softValues() {
            return manager -> ((CaffeineCacheManager) manager)
                    .setCaffeine(Caffeine.newBuilder().softValues());
        }
    }
}
