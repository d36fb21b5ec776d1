package io.distsync.boot.internal.cache;

import java.lang.reflect.Method;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.cache.interceptor.CacheOperationInvoker;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.util.function.SingletonSupplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A call of a cached method that returns a publisher or a {@code CompletionStage}. If a cache answers through a future, Spring
 * requires a {@code Mono} or {@code Flux} from the method. Its result supports only one subscription.
 */
final class ReactiveCall {

    private final ReactiveAdapter adapter;

    /** A second invocation would skip the advice between the cache and the method, such as a security check. */
    private final SingletonSupplier<CacheOperationInvoker> outcome;

    private ReactiveCall(ReactiveAdapter adapter, CacheOperationInvoker invoker) {
        this.adapter = adapter;
        outcome = SingletonSupplier.of(() -> {
            try {
                Object result = invoker.invoke();
                return () -> result;
            } catch (RuntimeException e) {
                return () -> {
                    throw e;
                };
            }
        });
    }

    /** Returns {@code null} if Spring does not treat the method's result as a publisher. */
    static @Nullable ReactiveCall of(Method method, CacheOperationInvoker invoker) {
        Class<?> type = method.getReturnType();
        ReactiveAdapter adapter = CompletableFuture.class.isAssignableFrom(type)
                ? null
                : ReactiveAdapterRegistry.getSharedInstance().getAdapter(type);
        return adapter == null ? null : new ReactiveCall(adapter, invoker);
    }

    /** Invokes the method without a subscription, because the subscriber may be on the thread of another caller. */
    Object prepare() {
        return outcome.obtain();
    }

    /** Invokes the method once, and returns its result in the form that Spring needs for the call. */
    @Nullable
    Object invoke(CachedCall call) {
        Object result = outcome.obtain().invoke();
        if (result == null || !call.awaitsLookup()) {
            return result;
        }
        Publisher<Object> publisher = adapter.toPublisher(result);
        return adapter.isMultiValue() ? Flux.from(publisher) : Mono.from(publisher);
    }

    /** Returns a result that lets Spring build a new pipeline for each subscription after the first. */
    Object resubscribable(Object first, Supplier<@Nullable Object> again) {
        if (!adapter.getDescriptor().isDeferred()) {
            return first;
        }
        AtomicBoolean isUsed = new AtomicBoolean();
        Supplier<Publisher<Object>> next =
                () -> adapter.toPublisher(isUsed.getAndSet(true) ? Objects.requireNonNull(again.get()) : first);
        return adapter.fromPublisher(
                adapter.isMultiValue() ? Flux.defer(next) : Mono.defer(() -> Mono.from(next.get())));
    }
}
