package io.distsync.boot.internal.cache;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.cache.annotation.AnnotationCacheOperationSource;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.core.MethodIntrospector;
import org.springframework.util.ClassUtils;

/** Finds the caches that the annotations of all beans name. The class is thread-safe. */
final class DeclaredCaches {

    private final ConfigurableListableBeanFactory beans;
    private final Map<Class<?>, Set<String>> byClass = new ConcurrentHashMap<>();

    DeclaredCaches(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    Stream<String> names() {
        return Stream.of(beans.getBeanNamesForType(Object.class, true, false))
                .<@Nullable Class<?>>map(bean -> AutoProxyUtils.determineTargetClass(beans, bean))
                .filter(Objects::nonNull)
                .flatMap(type -> byClass.computeIfAbsent(type, this::namesIn).stream());
    }

    private Set<String> namesIn(Class<?> beanClass) {
        Class<?> type = ClassUtils.getUserClass(beanClass);
        CacheOperationSource source = beans.getBeanProvider(CacheOperationSource.class)
                .getIfUnique(() -> new AnnotationCacheOperationSource(false));
        MethodIntrospector.MetadataLookup<Collection<CacheOperation>> lookup =
                method -> source.getCacheOperations(method, type);
        try {
            return MethodIntrospector.selectMethods(type, lookup).values().stream()
                    .flatMap(Collection::stream)
                    .filter(DeclaredCaches::usesDefaultManager)
                    .flatMap(operation -> operation.getCacheNames().stream())
                    .collect(Collectors.toUnmodifiableSet());
        } catch (IllegalStateException | LinkageError notIntrospectable) {
            return Set.of(); // Spring cannot apply the annotations of such a class either.
        }
    }

    private static boolean usesDefaultManager(CacheOperation operation) {
        return operation.getCacheResolver().isEmpty()
                && List.of("", "cacheManager").contains(operation.getCacheManager());
    }
}
