package io.distsync.boot.autoconfigure.cache;

import io.distsync.boot.internal.SuspectSettings;
import io.distsync.cache.CacheOptions;
import io.distsync.internal.message.Text;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/** Warns of the settings that an application appears to mean for its near caches, but that do not reach them. */
final class UnusedCacheSettings {

    /** The beans with which applications configure the providers of Spring Boot. */
    private static final List<String> FORMER_BEANS = List.of(
            "org.springframework.data.redis.cache.RedisCacheConfiguration",
            "org.springframework.boot.cache.autoconfigure.RedisCacheManagerBuilderCustomizer",
            "com.github.benmanes.caffeine.cache.Caffeine");

    private UnusedCacheSettings() {}

    /** Spring Boot drops most punctuation from the key of a map, and an environment variable has no case. */
    static void checkName(String used, SyncCacheProperties properties, DeclaredCaches declared) {
        Set<String> configured = properties.caches().keySet();
        if (!configured.contains(used)) {
            configured.stream()
                    .filter(name -> lettersOf(name).equals(lettersOf(used))
                            && declared.names().noneMatch(name::equals))
                    .forEach(name -> SuspectSettings.report(
                            "sync.cache.caches." + name,
                            "its options do not apply to cache '" + used + "'. Write the key as \"[" + used + "]\""));
        }
    }

    private static String lettersOf(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N}]", "");
    }

    static void checkFormerProvider(
            SyncCacheProperties properties, Environment environment, ConfigurableListableBeanFactory beans) {
        if (properties.defaults().timeToLive() != null) {
            return;
        }
        ClassLoader loader = beans.getBeanClassLoader();
        Binder binder = Binder.get(environment);
        Map.of(
                        "spring.cache.redis.time-to-live",
                        "",
                        "spring.cache.couchbase.expiration",
                        "",
                        "spring.cache.caffeine.spec",
                        "expire")
                .forEach((name, mark) -> {
                    if (binder.bind(name, String.class)
                            .map(value -> !value.isEmpty() && value.contains(mark))
                            .orElse(false)) {
                        reportTimeToLive(name);
                    }
                });
        FORMER_BEANS.stream()
                .filter(type -> ClassUtils.isPresent(type, loader))
                .flatMap(type ->
                        Stream.of(beans.getBeanNamesForType(ClassUtils.resolveClassName(type, loader), true, false)))
                .forEach(name -> reportTimeToLive("The bean '" + name + "'"));
    }

    private static void reportTimeToLive(String setting) {
        SuspectSettings.report(
                setting,
                "near caches have replaced that provider, and keep an entry for "
                        + Text.of(CacheOptions.defaults().timeToLive()) + ". Set sync.cache.defaults.time-to-live");
    }
}
