package io.distsync.boot.internal.cache;

import io.distsync.boot.autoconfigure.cache.InvalidationOutbox;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationInvocationContext;
import org.springframework.cache.interceptor.CacheOperationInvoker;
import org.springframework.cache.interceptor.CachePutOperation;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.core.PriorityOrdered;

/** Extends Spring's interceptor to give each annotation of each call its own {@link OperationCache}. */
final class SyncCacheInterceptor extends CacheInterceptor {

    /* Threads. Spring resolves the caches of a call on the calling thread, before it invokes the method. */

    private static final long serialVersionUID = 1L;
    private static final ThreadLocal<@Nullable CachedCall> CURRENT = new ThreadLocal<>();

    private final transient Map<Method, Boolean> asynchronous = new ConcurrentHashMap<>();
    private final transient BeanFactory beans;
    private transient volatile @Nullable WritePreview preview;

    private SyncCacheInterceptor(BeanFactory beans) {
        this.beans = beans;
    }

    /** Returns the innermost call on this thread. */
    static @Nullable CachedCall currentCall() {
        return CURRENT.get();
    }

    /** Returns whether transactions store their invalidations. Creates no bean. */
    static boolean hasOutbox(BeanFactory beans) {
        return SyncCacheManager.TRANSACTIONS_PRESENT
                && beans instanceof ListableBeanFactory listable
                && listable.getBeanNamesForType(InvalidationOutbox.class, true, false).length > 0;
    }

    @Override
    public void afterSingletonsInstantiated() {
        super.afterSingletonsInstantiated();
        preview = hasOutbox(beans) ? new WritePreview(this, beans) : null;
    }

    @Override
    protected @Nullable Object execute(
            CacheOperationInvoker invoker, Object target, Method method, @Nullable Object[] args) {
        boolean isAsynchronous = isAsynchronous(method);
        ReactiveCall reactive = isAsynchronous && CachedCall.REACTOR_PRESENT ? ReactiveCall.of(method, invoker) : null;
        CachedCall call = new CachedCall(isAsynchronous, CURRENT.get(), preview);
        if (reactive == null) {
            return execute(call, invoker, target, method, args);
        }
        call.onLateMiss = () -> invoke(reactive::prepare, call);
        Supplier<@Nullable Object> pipeline = () -> execute(call, () -> reactive.invoke(call), target, method, args);
        Object result = pipeline.get();
        return result == null || !call.hasLookedUp() ? result : reactive.resubscribable(result, pipeline);
    }

    @Override
    protected CacheOperationContext getOperationContext(
            CacheOperation operation, Method method, @Nullable Object[] args, Object target, Class<?> targetClass) {
        CachedCall call = Objects.requireNonNull(CURRENT.get());
        return call.isAsynchronous()
                ? call.contextOf(
                        operation,
                        PinnedContext.class,
                        () -> new PinnedContext(
                                getCacheOperationMetadata(operation, method, targetClass), args, target))
                : super.getOperationContext(operation, method, args, target, targetClass);
    }

    /** Computes the key of a lookup once, because it may depend on the calling thread. */
    private final class PinnedContext extends CacheOperationContext {

        PinnedContext(CacheOperationMetadata metadata, @Nullable Object[] args, Object target) {
            super(metadata, args, target);
        }

        @Override
        protected @Nullable Object generateKey(@Nullable Object result) {
            Object known = getGeneratedKey();
            return known != null ? known : super.generateKey(result);
        }
    }

    private @Nullable Object execute(
            CachedCall call, CacheOperationInvoker invoker, Object target, Method method, @Nullable Object[] args) {
        CachedCall outer = CURRENT.get();
        CURRENT.set(call);
        try {
            Object result = call.endWith(super.execute(() -> invoke(invoker, call), target, method, args));
            call.onReturn();
            return result;
        } catch (RuntimeException | Error e) {
            call.end();
            throw e;
        } finally {
            CURRENT.set(outer);
        }
    }

    private static @Nullable Object invoke(CacheOperationInvoker invoker, CachedCall call) {
        // Spring calls a method that returns a publisher at the subscription, which may be in another transaction.
        if (CURRENT.get() != call && call.transactions().seesUncommittedData()) {
            call.doubtResult();
        }
        return Rollbacks.<@Nullable Object>watch(invoker::invoke, result -> call.doubtResult());
    }

    @Override
    protected Collection<? extends Cache> getCaches(
            CacheOperationInvocationContext<CacheOperation> context, CacheResolver resolver) {
        CachedCall call = Objects.requireNonNull(CURRENT.get());
        Collection<? extends Cache> caches = super.getCaches(context, resolver);
        List<Cache> views = new ArrayList<>(caches.size());
        for (Cache cache : caches) {
            if (cache instanceof SpringCache shared) {
                shared.trusted.trustResultOf(context.getMethod());
                call.use(shared.transactions);
                views.add(new OperationCache(shared, call, context.getOperation() instanceof CachePutOperation));
                if (call.isAsynchronous() && putsResult(context.getOperation())) {
                    call.copyElementsWith(shared::copyIfPossible);
                }
            } else {
                views.add(cache);
            }
        }
        return views;
    }

    private static boolean putsResult(CacheOperation operation) {
        return operation instanceof CachePutOperation
                || (operation instanceof CacheableOperation cacheable && !cacheable.isSync());
    }

    private boolean isAsynchronous(Method method) {
        Boolean known = asynchronous.get(method);
        return known != null ? known : asynchronous.computeIfAbsent(method, CachedCall::isAsynchronous);
    }

    /** Replaces the interceptor of {@code @EnableCaching} and keeps its settings, and observes the transaction managers. */
    record Installer(BeanFactory beans) implements BeanPostProcessor, PriorityOrdered {

        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            if (SyncCacheManager.TRANSACTIONS_PRESENT) {
                Rollbacks.Listener.addTo(bean);
                StoredInvalidations.Listener.addTo(bean, beans);
            }
            if (bean.getClass() != CacheInterceptor.class) {
                return bean;
            }
            CacheInterceptor original = (CacheInterceptor) bean;
            SyncCacheInterceptor replacement = new SyncCacheInterceptor(beans);
            replacement.configure(
                    original::getErrorHandler, original::getKeyGenerator, original::getCacheResolver, null);
            replacement.setCacheOperationSource(original.getCacheOperationSource());
            replacement.setBeanFactory(beans);
            return replacement;
        }

        @Override
        public int getOrder() {
            return LOWEST_PRECEDENCE;
        }
    }
}
