package io.distsync.boot.internal.cache;

import io.distsync.boot.autoconfigure.SyncConfigurationException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/** The time to live that an application has set for a cache provider of Spring Boot, which near caches have replaced. */
final class FormerProvider {

    private static final Pattern CAFFEINE_EXPIRY = Pattern.compile("expireAfter(?:Write|Access)\\s*=\\s*([^,\\s]+)");

    /** Stands for entries that never expire. */
    private static final Duration LONGEST = Duration.ofDays(365);

    /** The beans with which applications configure these providers. */
    private static final List<String> BEANS = List.of(
            "org.springframework.data.redis.cache.RedisCacheConfiguration",
            "org.springframework.boot.cache.autoconfigure.RedisCacheManagerBuilderCustomizer",
            "com.github.benmanes.caffeine.cache.Caffeine");

    private FormerProvider() {}

    /**
     * Returns the properties with the former time to live, unless they have their own.
     *
     * @throws SyncConfigurationException if only a bean may know that time
     */
    static SyncCacheProperties applyTo(
            SyncCacheProperties properties, Environment environment, ConfigurableListableBeanFactory beans) {
        if (properties.defaults().timeToLive() != null) {
            return properties;
        }
        Optional<Duration> former = timeToLive(Binder.get(environment));
        if (former.isEmpty()) {
            refuseBeans(beans);
        }
        return former.map(time -> time.toMillis() <= 0 || time.compareTo(LONGEST) > 0 ? LONGEST : time)
                .map(properties::withTimeToLive)
                .orElse(properties);
    }

    private static Optional<Duration> timeToLive(Binder binder) {
        Matcher caffeine = CAFFEINE_EXPIRY.matcher(
                binder.bind("spring.cache.caffeine.spec", String.class).orElseGet(() -> ""));
        return Stream.of("spring.cache.redis.time-to-live", "spring.cache.couchbase.expiration")
                .flatMap(name ->
                        Stream.ofNullable(binder.bind(name, Duration.class).orElse(null)))
                .findFirst()
                .or(() -> caffeine.results()
                        .map(found -> parseCaffeine(found.group(1)))
                        .min(Duration::compareTo));
    }

    /** Caffeine allows underscores and any size in a number, and takes zero for the shortest time. */
    private static Duration parseCaffeine(String text) {
        String plain = text.replace("_", "");
        Duration time = plain.matches("\\+?[1-9]\\d{9,}\\p{Alpha}") ? LONGEST : DurationStyle.detectAndParse(plain);
        return time.isZero() ? Duration.ofMillis(1) : time;
    }

    private static void refuseBeans(ConfigurableListableBeanFactory beans) {
        ClassLoader loader = beans.getBeanClassLoader();
        BEANS.stream()
                .filter(type -> ClassUtils.isPresent(type, loader))
                .flatMap(type ->
                        Stream.of(beans.getBeanNamesForType(ClassUtils.resolveClassName(type, loader), true, false)))
                .findFirst()
                .ifPresent(name -> {
                    throw new SyncConfigurationException(
                            "The bean '" + name
                                    + "' configures a cache provider that near caches have replaced, so its time to live would not apply.",
                            "Set sync.cache.defaults.time-to-live, and remove the bean if nothing else uses it.");
                });
    }
}
