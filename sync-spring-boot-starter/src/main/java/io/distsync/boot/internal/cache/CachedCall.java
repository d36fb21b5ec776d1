package io.distsync.boot.internal.cache;

import io.distsync.cache.CacheLookup;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.util.ClassUtils;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** One call of a method with cache annotations. It owns the misses of the call and its asynchronous writes. */
final class CachedCall {

    /* Threads. An asynchronous call may end on any thread. The monitor guards the fields; no cache is called under it. */

    private static final CompletableFuture<?> NO_WRITES = CompletableFuture.completedFuture(null);
    static final boolean REACTOR_PRESENT =
            ClassUtils.isPresent("reactor.core.publisher.Mono", CachedCall.class.getClassLoader());

    private final boolean asynchronous;
    private final @Nullable CachedCall outer;
    private final @Nullable WritePreview preview;
    /** Only the calling thread uses this field. */
    private @Nullable CompletableFuture<@Nullable Void> returned;

    /** The enclosing calls whose puts the writes of this call supersede. */
    private final List<LaterWrites> superseded;

    /** The call fills this map, before any subscription. */
    private @Nullable IdentityHashMap<CacheOperation, Object> contexts;

    /** Runs in the context of the caller when a lookup that has left its thread finds no value. It is set before the lookup. */
    Runnable onLateMiss = () -> {};

    private final List<Load> unfilled = new ArrayList<>();
    private CompletableFuture<?> writes = NO_WRITES;
    private boolean ended;
    private boolean resultInDoubt;
    private boolean puts;
    private boolean awaitsLookup;
    private boolean hasLookedUp;
    private @Nullable LaterWrites laterWrites;
    private CacheTransactions transactions = CacheTransactions.NONE;
    private UnaryOperator<Object> elementCopier = UnaryOperator.identity();

    CachedCall(boolean asynchronous, @Nullable CachedCall outer, @Nullable WritePreview preview) {
        this.preview = preview;
        this.outer = outer;
        this.asynchronous = asynchronous;
        superseded = laterWritesOf(outer);
    }

    static boolean isAsynchronous(Method method) {
        Class<?> type = method.getReturnType();
        return CompletableFuture.class.isAssignableFrom(type)
                || KotlinDetector.isSuspendingFunction(method)
                || (REACTOR_PRESENT
                        && ReactiveAdapterRegistry.getSharedInstance().getAdapter(type) != null);
    }

    boolean isAsynchronous() {
        return asynchronous;
    }

    @Nullable
    WritePreview preview() {
        return preview;
    }

    /** Returns a future that completes when the call has returned normally and its writes to one cache are applied. */
    CompletableFuture<?> whenSent(CacheTransactions ofCache) {
        if (returned == null) {
            returned = new CompletableFuture<>();
        }
        return returned.thenCompose(done -> CompletableFuture.allOf(writes(), ofCache.whenApplied()));
    }

    void onReturn() {
        if (returned != null) {
            returned.complete(null);
        }
    }

    synchronized void use(CacheTransactions value) {
        transactions = value;
    }

    synchronized CacheTransactions transactions() {
        return transactions;
    }

    /** Records that no commit will confirm the result of the method, so it must not be cached. */
    synchronized void doubtResult() {
        resultInDoubt = true;
    }

    synchronized boolean isResultInDoubt() {
        return resultInDoubt;
    }

    /** @param isAwaited whether Spring has received the lookup as a future */
    synchronized void onLookup(boolean isAwaited) {
        hasLookedUp = true;
        awaitsLookup |= isAwaited;
    }

    synchronized boolean hasLookedUp() {
        return hasLookedUp;
    }

    synchronized boolean awaitsLookup() {
        return awaitsLookup;
    }

    /** Returns the context of an operation, so that each subscription has the caches, the condition and the key of the call. */
    <C> C contextOf(CacheOperation operation, Class<C> type, Supplier<C> factory) {
        if (contexts == null) {
            contexts = new IdentityHashMap<>(1);
        }
        Object known = contexts.get(operation);
        if (known == null) {
            known = factory.get();
            contexts.put(operation, known);
        }
        return type.cast(known);
    }

    synchronized void expectPut() {
        puts = true;
    }

    /** Records that a transaction commits inside this call, and therefore inside the enclosing calls. */
    void onCommit() {
        synchronized (this) {
            if (puts && laterWrites == null) {
                laterWrites = new LaterWrites();
            }
        }
        if (outer != null) {
            outer.onCommit();
        }
    }

    /** Returns {@code null} unless this call puts its result and a transaction has committed inside it. */
    synchronized @Nullable LaterWrites laterWrites() {
        return laterWrites;
    }

    /** Returns the records of a call and its enclosing calls that a write must enter if it begins now. */
    static List<LaterWrites> laterWritesOf(@Nullable CachedCall innermost) {
        List<LaterWrites> found = List.of();
        for (CachedCall call = innermost; call != null; call = call.outer) {
            LaterWrites later = call.laterWrites();
            if (later != null) {
                found = new ArrayList<>(found);
                found.add(later);
            }
        }
        return found;
    }

    List<LaterWrites> superseded() {
        return superseded;
    }

    /**
     * Abandons the miss at the end of the call, unless {@link #take} has removed it. Other callers then stop waiting
     * for it.
     */
    void track(String cache, Object key, CacheLookup.Miss<?> miss) {
        synchronized (this) {
            if (!ended) {
                unfilled.add(new Load(cache, key, miss));
                return;
            }
        }
        miss.abandon();
    }

    /** Transfers the responsibility for a miss to the caller. */
    synchronized void take(CacheLookup.Miss<?> miss) {
        unfilled.removeIf(load -> load.miss().equals(miss));
    }

    /** Prevents this call from waiting for an enclosing call that loads the same key. */
    void releaseEnclosing(String cache, Object key) {
        for (CachedCall call = outer; call != null; call = call.outer) {
            for (Load load : call.loads()) {
                if (load.cache().equals(cache) && load.key().equals(key)) {
                    load.miss().abandon();
                }
            }
        }
    }

    private synchronized List<Load> loads() {
        return List.copyOf(unfilled);
    }

    /** Starts a write after the earlier writes of this call, even if they failed. */
    void append(Supplier<CompletableFuture<?>> write) {
        CompletableFuture<@Nullable Void> turn = new CompletableFuture<>();
        CompletableFuture<?> earlier;
        synchronized (this) {
            earlier = writes;
            writes = CompletableFuture.allOf(earlier, turn.thenCompose(ready -> write.get()));
        }
        var unused = earlier.whenComplete((result, failure) -> turn.complete(null));
    }

    synchronized CompletableFuture<?> writes() {
        return writes;
    }

    /** Spring caches the elements of a {@code Flux} at its end, when the subscriber may already have modified them. */
    synchronized void copyElementsWith(UnaryOperator<Object> copier) {
        UnaryOperator<Object> earlier = elementCopier; // Only some caches of the call may copy.
        elementCopier = element -> copier.apply(earlier.apply(element));
    }

    private synchronized UnaryOperator<Object> elementCopier() {
        return elementCopier;
    }

    /** Ends the call together with its result. An asynchronous result completes only after the writes of the call. */
    @SuppressWarnings("FutureReturnValueIgnored") // The caller of the cached method receives the future.
    @Nullable
    Object endWith(@Nullable Object result) {
        if (!asynchronous || result == null) {
            end();
            return result;
        }
        if (result instanceof CompletableFuture<?> future) {
            return future.whenComplete((value, failure) -> end())
                    .thenCompose(value -> writes().thenApply(done -> value));
        }
        return REACTOR_PRESENT ? Publishers.endWith(result, this) : result;
    }

    void end() {
        List<Load> abandoned;
        synchronized (this) {
            ended = true;
            if (unfilled.isEmpty()) {
                return;
            }
            abandoned = List.copyOf(unfilled);
            unfilled.clear();
        }
        abandoned.forEach(load -> load.miss().abandon());
    }

    private record Load(String cache, Object key, CacheLookup.Miss<?> miss) {}

    /** Isolates the optional dependency on Reactor. */
    private static final class Publishers {

        static Object endWith(Object result, CachedCall call) {
            Mono<Void> writes = Mono.fromFuture(call::writes, true).then();
            if (result instanceof Mono<?> mono) {
                return mono.singleOptional()
                        .delayUntil(value -> writes)
                        .flatMap(Mono::justOrEmpty)
                        .doFinally(signal -> call.end());
            }
            if (result instanceof Flux<?> flux) {
                return Flux.<Object>concat(flux.map(call.elementCopier()), writes)
                        .doFinally(signal -> call.end());
            }
            return result;
        }
    }
}
