package io.distsync.boot.internal.cache;

import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Matches if Spring's cache abstraction should use near caches. An application with Spring Boot's cache module already
 * has a provider, so it must opt in: nodes with different providers would miss each other's evictions.
 */
final class OnNearCacheCondition extends SpringBootCondition {

    private static final String BOOT_CACHING = "org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration";

    @Override
    public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
        Binder binder = Binder.get(context.getEnvironment());
        if (StringUtils.hasText(context.getEnvironment().getProperty("spring.cache.type"))) {
            return ConditionOutcome.noMatch("spring.cache.type selects another provider");
        }
        BindResult<Boolean> enabled = binder.bind("sync.cache.enabled", Boolean.class);
        if (enabled.isBound()) {
            return new ConditionOutcome(enabled.get(), "sync.cache.enabled is " + enabled.get());
        }
        return ClassUtils.isPresent(BOOT_CACHING, context.getClassLoader())
                ? ConditionOutcome.noMatch("Spring Boot selects the provider unless sync.cache.enabled is true")
                : ConditionOutcome.match("the application has no other cache provider");
    }
}
