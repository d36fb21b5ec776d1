package io.distsync.boot.internal.cache;

import io.distsync.internal.recipe.cache.DeferrableCache;
import io.distsync.internal.recipe.cache.PinnedKey;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionBuilder;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.BeanFactoryCacheOperationSourceAdvisor;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.cache.interceptor.CacheEvictOperation;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationInvocationContext;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.cache.interceptor.CachePutOperation;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.cache.support.NoOpCache;

/**
 * Tells the transaction of a method which keys the annotations of that method will write. Spring usually applies cache
 * annotations outside {@code @Transactional}, so these writes begin only after the commit. This class evaluates the
 * annotations once more inside the transaction, on caches that only record the keys. The opposite order of Spring's two
 * interceptors would also serve, but each hit of a transactional {@code @Cacheable} method would then take a connection.
 */
final class WritePreview extends CacheAspectSupport {

    private static final Logger log = LoggerFactory.getLogger(WritePreview.class);

    /** Creates a preview with the settings of an initialized interceptor. */
    WritePreview(CacheAspectSupport interceptor, BeanFactory beans) {
        configure(null, interceptor::getKeyGenerator, interceptor::getCacheResolver, null);
        setCacheOperationSource(new LateWrites(Objects.requireNonNull(interceptor.getCacheOperationSource())));
        setBeanFactory(beans);
        afterSingletonsInstantiated();
    }

    private static @Nullable Object proceedAndPreview(MethodInvocation invocation) throws Throwable {
        Object result = invocation.proceed();
        CachedCall call = SyncCacheInterceptor.currentCall();
        StoredInvalidations transaction = StoredInvalidations.current();
        if (call != null && transaction != null && transaction.isInside(call)) {
            WritePreview preview = call.preview();
            if (preview != null && (!call.isAsynchronous() || result instanceof CompletableFuture<?>)) {
                preview.evaluate(invocation, result);
            }
        }
        return result;
    }

    private void evaluate(MethodInvocation invocation, @Nullable Object result) {
        try {
            Object target = Objects.requireNonNull(invocation.getThis());
            execute(() -> result, target, invocation.getMethod(), invocation.getArguments());
        } catch (RuntimeException e) {
            // The interceptor reports the same failure after the commit.
            log.debug("Evaluating the cache annotations of {} failed", invocation.getMethod(), e);
        }
    }

    @Override
    protected Collection<? extends Cache> getCaches(
            CacheOperationInvocationContext<CacheOperation> context, CacheResolver resolver) {
        return super.getCaches(context, resolver).stream()
                .map(cache -> cache instanceof SpringCache near && near.transactions != CacheTransactions.NONE
                        ? new Recorder(near)
                        : new NoOpCache(cache.getName()))
                .toList();
    }

    private static final class Recorder extends NoOpCache {

        private final StoredInvalidations transaction = Objects.requireNonNull(StoredInvalidations.current());
        private final DeferrableCache<?> cache;
        private final CompletableFuture<?> sent;

        Recorder(SpringCache near) {
            super(near.getName());
            cache = (DeferrableCache<?>) near.cache;
            sent = Objects.requireNonNull(SyncCacheInterceptor.currentCall()).whenSent(near.transactions);
        }

        @Override
        public void put(Object key, @Nullable Object value) {
            evict(key);
        }

        @Override
        public void evict(Object key) {
            PinnedKey pinned = cache.pin(key);
            transaction.add(cache, pinned.clearsOnWrite() ? StoredInvalidations.ALL : pinned.id(), sent);
        }

        @Override
        public void clear() {
            transaction.add(cache, StoredInvalidations.ALL, sent);
        }
    }

    /** Selects the annotations that write after the method has returned. */
    private record LateWrites(CacheOperationSource all) implements CacheOperationSource {

        @Override
        public boolean isCandidateClass(Class<?> targetClass) {
            return all.isCandidateClass(targetClass);
        }

        @Override
        public Collection<CacheOperation> getCacheOperations(Method method, @Nullable Class<?> targetClass) {
            Collection<CacheOperation> operations = all.getCacheOperations(method, targetClass);
            return operations == null
                    ? List.of()
                    : operations.stream()
                            .filter(operation -> operation instanceof CachePutOperation
                                    || (operation instanceof CacheEvictOperation evict && !evict.isBeforeInvocation()))
                            .toList();
        }
    }

    /** Runs the preview directly after a method. */
    static final class Advisor extends BeanFactoryCacheOperationSourceAdvisor {

        private static final long serialVersionUID = 1L;

        Advisor(CacheOperationSource source) {
            setCacheOperationSource(new LateWrites(source));
            setAdvice((MethodInterceptor) WritePreview::proceedAndPreview);
        }
    }

    /** Registers the advisor after all configuration classes. Of advisors with the same order, the last is the innermost. */
    static final class Registrar implements BeanDefinitionRegistryPostProcessor {

        private static final String NAME = "syncCacheWritePreviewAdvisor";
        private static final String SOURCE = "cacheOperationSource";

        @Override
        public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
            if (registry instanceof BeanFactory beans
                    && SyncCacheInterceptor.hasOutbox(beans)
                    && registry.containsBeanDefinition(SOURCE)
                    && !registry.containsBeanDefinition(NAME)) {
                registry.registerBeanDefinition(
                        NAME,
                        BeanDefinitionBuilder.rootBeanDefinition(Advisor.class)
                                .addConstructorArgReference(SOURCE)
                                .setRole(BeanDefinition.ROLE_INFRASTRUCTURE)
                                .getBeanDefinition());
            }
        }
    }
}
