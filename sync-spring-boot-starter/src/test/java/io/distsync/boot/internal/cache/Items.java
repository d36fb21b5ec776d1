package io.distsync.boot.internal.cache;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.springframework.cache.annotation.CacheConfig;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import reactor.core.publisher.Mono;

/** A bean with each cache annotation for each type of result. The test supplies the body of each method. */
@CacheConfig(cacheNames = Prices.STRICT)
class Items {

    @Cacheable(key = "#key")
    public String load(String key, Supplier<String> body) {
        return body.get();
    }

    @Cacheable(key = "#key", sync = true)
    public String syncLoad(String key, Supplier<String> body) {
        return body.get();
    }

    @CachePut(key = "#key")
    public String put(String key, Supplier<String> body) {
        return body.get();
    }

    @CacheEvict(key = "#key")
    public String evict(String key, Supplier<String> body) {
        return body.get();
    }

    @CacheEvict(key = "#key", beforeInvocation = true)
    public String evictFirst(String key, Supplier<String> body) {
        return body.get();
    }

    @CacheEvict(allEntries = true)
    public String evictAll(Supplier<String> body) {
        return body.get();
    }

    @Cacheable(key = "#key")
    public CompletableFuture<String> loadFuture(String key, Supplier<CompletableFuture<String>> body) {
        return body.get();
    }

    @Cacheable(key = "#key", sync = true)
    public CompletableFuture<String> syncLoadFuture(String key, Supplier<CompletableFuture<String>> body) {
        return body.get();
    }

    @CachePut(key = "#key")
    public CompletableFuture<String> putFuture(String key, Supplier<CompletableFuture<String>> body) {
        return body.get();
    }

    @CacheEvict(key = "#key")
    public CompletableFuture<String> evictFuture(String key, Supplier<CompletableFuture<String>> body) {
        return body.get();
    }

    @CacheEvict(key = "#key", beforeInvocation = true)
    public CompletableFuture<String> evictFirstFuture(String key, Supplier<CompletableFuture<String>> body) {
        return body.get();
    }

    @CacheEvict(allEntries = true)
    public CompletableFuture<String> evictAllFuture(Supplier<CompletableFuture<String>> body) {
        return body.get();
    }

    @Cacheable(key = "#key")
    public Mono<String> loadMono(String key, Supplier<Mono<String>> body) {
        return body.get();
    }

    @Cacheable(key = "#key", sync = true)
    public Mono<String> syncLoadMono(String key, Supplier<Mono<String>> body) {
        return body.get();
    }

    @CachePut(key = "#key")
    public Mono<String> putMono(String key, Supplier<Mono<String>> body) {
        return body.get();
    }

    @CacheEvict(key = "#key")
    public Mono<String> evictMono(String key, Supplier<Mono<String>> body) {
        return body.get();
    }

    @CacheEvict(key = "#key", beforeInvocation = true)
    public Mono<String> evictFirstMono(String key, Supplier<Mono<String>> body) {
        return body.get();
    }

    @CacheEvict(allEntries = true)
    public Mono<String> evictAllMono(Supplier<Mono<String>> body) {
        return body.get();
    }

    enum Operation {
        LOAD,
        SYNC_LOAD,
        PUT,
        EVICT,
        EVICT_FIRST,
        EVICT_ALL;

        boolean loads() {
            return this == LOAD || this == SYNC_LOAD;
        }

        String plain(Items items, String key, Supplier<String> body) {
            return switch (this) {
                case LOAD -> items.load(key, body);
                case SYNC_LOAD -> items.syncLoad(key, body);
                case PUT -> items.put(key, body);
                case EVICT -> items.evict(key, body);
                case EVICT_FIRST -> items.evictFirst(key, body);
                case EVICT_ALL -> items.evictAll(body);
            };
        }

        CompletableFuture<String> future(Items items, String key, Supplier<CompletableFuture<String>> body) {
            return switch (this) {
                case LOAD -> items.loadFuture(key, body);
                case SYNC_LOAD -> items.syncLoadFuture(key, body);
                case PUT -> items.putFuture(key, body);
                case EVICT -> items.evictFuture(key, body);
                case EVICT_FIRST -> items.evictFirstFuture(key, body);
                case EVICT_ALL -> items.evictAllFuture(body);
            };
        }

        Mono<String> mono(Items items, String key, Supplier<Mono<String>> body) {
            return switch (this) {
                case LOAD -> items.loadMono(key, body);
                case SYNC_LOAD -> items.syncLoadMono(key, body);
                case PUT -> items.putMono(key, body);
                case EVICT -> items.evictMono(key, body);
                case EVICT_FIRST -> items.evictFirstMono(key, body);
                case EVICT_ALL -> items.evictAllMono(body);
            };
        }
    }
}
