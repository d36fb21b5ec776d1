package io.distsync.boot.internal.cache;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A bean with one method for each form of caching. The test supplies the body of each method. */
class Prices {

    /** A cache without a settling time, so only tokens protect it. */
    static final String STRICT = "strict";

    /** A cache whose settling time outlasts the test. */
    static final String SETTLING = "settling";

    static final SampleValues.Unit UNDECIDED = new SampleValues.Unit("?");

    @Cacheable(cacheNames = STRICT, key = "#key", unless = "#result?.cents == 0")
    public Price plain(Object key, Supplier<Price> body) {
        return body.get();
    }

    @Cacheable(cacheNames = STRICT, key = "#key", sync = true)
    public Price sync(Object key, Supplier<Price> body) {
        return body.get();
    }

    @Cacheable(cacheNames = STRICT, key = "#key")
    public Optional<Price> optional(Object key, Supplier<Price> body) {
        return Optional.ofNullable(body.get());
    }

    @Cacheable(cacheNames = STRICT, key = "#key")
    public CompletableFuture<Price> future(Object key, Supplier<Price> body) {
        return start(body);
    }

    @Cacheable(cacheNames = STRICT, key = "#key", sync = true)
    public CompletableFuture<Price> syncFuture(Object key, Supplier<Price> body) {
        return start(body);
    }

    @Cacheable(cacheNames = STRICT, key = "#key")
    public Mono<Price> mono(Object key, Supplier<Price> body) {
        return Mono.fromFuture(() -> start(body));
    }

    @Cacheable(cacheNames = STRICT, key = "#key", sync = true)
    public Mono<Price> syncMono(Object key, Supplier<Price> body) {
        return Mono.fromFuture(() -> start(body));
    }

    @Cacheable(cacheNames = STRICT, key = "#key")
    public Flux<Price> flux(Object key, Supplier<Price> body) {
        return Mono.fromFuture(() -> start(body)).flux();
    }

    @Cacheable(cacheNames = STRICT, key = "#key")
    public Object any(Object key, Supplier<?> body) {
        return body.get();
    }

    @Cacheable(cacheNames = STRICT, key = "#key")
    public SampleValues.Unit verdict(Object key) {
        return UNDECIDED;
    }

    @Cacheable(STRICT)
    public CompletableFuture<String> thread(Object key) {
        return CompletableFuture.completedFuture(Thread.currentThread().getName());
    }

    @Cacheable(cacheNames = STRICT, sync = true)
    public CompletableFuture<String> syncThread(Object key) {
        return thread(key);
    }

    @Cacheable(
            cacheNames = {SETTLING, STRICT},
            key = "#key")
    public Mono<Price> monoOfTwoCaches(Object key, Supplier<Price> body) {
        return Mono.fromSupplier(body);
    }

    @CachePut(cacheNames = STRICT, key = "#key")
    public Price put(Object key, Price price) {
        return price;
    }

    @CacheEvict(STRICT)
    public void evict(Object key) {}

    @CacheEvict(STRICT)
    public Mono<Void> evictReactively(Object key) {
        return Mono.empty();
    }

    @CacheEvict(cacheNames = STRICT, key = "#key", beforeInvocation = true)
    public void evictFirst(Object key, Runnable body) {
        body.run();
    }

    @CacheEvict(cacheNames = STRICT, allEntries = true)
    public void clear() {}

    @Cacheable(cacheNames = SETTLING, key = "#key")
    public Price readSettling(Object key, Supplier<Price> body) {
        return body.get();
    }

    @CachePut(cacheNames = SETTLING, key = "#key")
    public Price putSettling(Object key, Supplier<Price> body) {
        return body.get();
    }

    @CacheEvict(SETTLING)
    public void evictSettling(Object key) {}

    static <T> CompletableFuture<T> start(Supplier<T> task) {
        return CompletableFuture.supplyAsync(task, command -> new Thread(command).start());
    }

    record Price(long cents) {}

    enum Form {
        PLAIN,
        SYNC,
        OPTIONAL,
        FUTURE,
        SYNC_FUTURE,
        MONO,
        SYNC_MONO,
        FLUX;

        @Nullable
        Price read(Prices prices, Object key, Supplier<Price> body) {
            return switch (this) {
                case PLAIN -> prices.plain(key, body);
                case SYNC -> prices.sync(key, body);
                case OPTIONAL -> prices.optional(key, body).orElse(null);
                case FUTURE -> prices.future(key, body).join();
                case SYNC_FUTURE -> prices.syncFuture(key, body).join();
                case MONO -> prices.mono(key, body).block();
                case SYNC_MONO -> prices.syncMono(key, body).block();
                case FLUX -> prices.flux(key, body).blockLast();
            };
        }
    }
}
