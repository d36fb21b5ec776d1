package io.distsync.boot.internal.cache;

import static java.util.Objects.requireNonNull;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.security.core.userdetails.User;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A bean with mutable results in a cache that returns copies. */
public class Drafts {

    static final String CACHE = "drafts";

    @Cacheable(cacheNames = CACHE, key = "#key")
    public Draft plain(Object key, Supplier<Draft> body) {
        return body.get();
    }

    @Cacheable(cacheNames = CACHE, key = "#key", sync = true)
    public Draft sync(Object key, Supplier<Draft> body) {
        return body.get();
    }

    @Cacheable(cacheNames = CACHE, key = "#key")
    public CompletableFuture<Draft> future(Object key, Supplier<Draft> body) {
        return Prices.start(body);
    }

    @Cacheable(cacheNames = CACHE, key = "#key", sync = true)
    public CompletableFuture<Draft> syncFuture(Object key, Supplier<Draft> body) {
        return Prices.start(body);
    }

    @Cacheable(cacheNames = CACHE, key = "#key")
    public Mono<Draft> mono(Object key, Supplier<Draft> body) {
        return Mono.fromSupplier(body);
    }

    @Cacheable(cacheNames = CACHE, key = "#key")
    public Flux<Draft> flux(Object key, Supplier<Draft> body) {
        return Mono.fromSupplier(body).flux();
    }

    @Cacheable(cacheNames = CACHE, key = "#key", sync = true)
    public Flux<Draft> syncFlux(Object key, Supplier<Draft> body) {
        return Mono.fromSupplier(body).flux();
    }

    @CachePut(cacheNames = CACHE, key = "#key")
    public Draft put(Object key, Draft draft) {
        return draft;
    }

    @Cacheable(CACHE)
    public User user(String name) {
        return (User) User.withUsername(name)
                .password("secret")
                .roles("USER", "ADMIN")
                .build();
    }

    static final class Draft {
        String text;

        /** A draft with an editor cannot be copied. */
        transient @Nullable Object editor;

        Draft(String text) {
            this.text = text;
        }
    }

    enum Form {
        PLAIN,
        SYNC,
        FUTURE,
        SYNC_FUTURE,
        MONO,
        FLUX,
        SYNC_FLUX;

        /** Passes the result to the action at the first moment at which a caller can have it. */
        Draft read(Drafts drafts, Object key, Supplier<Draft> body, Consumer<Draft> action) {
            Flux<Draft> results = switch (this) {
                case PLAIN -> Flux.just(drafts.plain(key, body));
                case SYNC -> Flux.just(drafts.sync(key, body));
                case FUTURE -> Mono.fromFuture(drafts.future(key, body)).flux();
                case SYNC_FUTURE ->
                    Mono.fromFuture(drafts.syncFuture(key, body)).flux();
                case MONO -> drafts.mono(key, body).flux();
                case FLUX -> drafts.flux(key, body);
                case SYNC_FLUX -> drafts.syncFlux(key, body);
            };
            return requireNonNull(results.doOnNext(action).blockLast());
        }
    }
}
