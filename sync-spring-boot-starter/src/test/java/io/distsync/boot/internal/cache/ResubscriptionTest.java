package io.distsync.boot.internal.cache;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.cache.SyncCacheAutoConfiguration;
import io.distsync.internal.backend.SimulatedConnection;
import io.distsync.testsupport.tier.SlowTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.reactivestreams.Publisher;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.context.i18n.LocaleContextHolder;
import org.springframework.core.NestedExceptionUtils;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** Compares asynchronous methods on a near cache with the same methods on Caffeine, which reports a miss at once. */
@SlowTest
class ResubscriptionTest {

    private static final String LOCALE = "T(org.springframework.context.i18n.LocaleContextHolder).locale.language";

    @EnableCaching
    static class Quotes {

        private final AtomicInteger calls = new AtomicInteger();
        private final AtomicInteger loads = new AtomicInteger();

        @Cacheable("quotes")
        public Mono<Integer> mono(int failures) {
            calls.incrementAndGet();
            return Mono.fromSupplier(() -> load(failures));
        }

        @Cacheable("quotes")
        public Mono<Integer> denied() {
            throw new SecurityException("call " + calls.incrementAndGet());
        }

        @Cacheable("quotes")
        public Flux<Integer> flux(int failures) {
            return Flux.defer(() -> Flux.just(load(failures), 0));
        }

        @Cacheable("quotes")
        public Publisher<Integer> publisher() {
            return Mono.fromSupplier(() -> load(0)).flux();
        }

        @Cacheable(cacheNames = "quotes", condition = "#failures < 5")
        public CompletionStage<Integer> stage(int failures) {
            calls.incrementAndGet();
            return CompletableFuture.completedFuture(failures).thenApply(this::load);
        }

        @Cacheable("quotes")
        public CompletionStage<@Nullable Integer> absent() {
            calls.incrementAndGet();
            return CompletableFuture.completedStage(null);
        }

        @Cacheable(cacheNames = "quotes", key = LOCALE)
        public Mono<String> text(int failures) {
            Locale locale = LocaleContextHolder.getLocale();
            return Mono.fromSupplier(() -> locale + " " + load(failures));
        }

        @Cacheable(cacheNames = "quotes", key = LOCALE)
        public Mono<String> row() {
            return Mono.just(current());
        }

        @Cacheable(cacheNames = "quotes", key = LOCALE)
        public CompletableFuture<String> future() {
            return CompletableFuture.completedFuture(current());
        }

        @Cacheable(cacheNames = "quotes", key = LOCALE, sync = true)
        public CompletableFuture<String> sharedFuture() {
            return CompletableFuture.completedFuture(current());
        }

        @CachePut(cacheNames = "quotes", key = LOCALE)
        public String put() {
            return current();
        }

        @CacheEvict(cacheNames = "quotes", key = LOCALE)
        public String evict() {
            return "evicted";
        }

        /** Returns the number of loads after which the given number of further ones has failed. */
        public int after(int failures) {
            return loads.get() + failures;
        }

        private String current() {
            return LocaleContextHolder.getLocale() + " " + load(0);
        }

        private int load(int failures) {
            if (loads.incrementAndGet() <= failures) {
                throw new IllegalStateException("load " + loads);
            }
            return loads.get();
        }

        public String counts() {
            return calls + " calls, " + loads + " loads";
        }
    }

    private interface Script extends Function<Quotes, List<Callable<@Nullable Object>>> {}

    static Stream<Named<Script>> scripts() {
        return Stream.of(
                script(
                        "retry",
                        quotes -> List.of(
                                () -> quotes.mono(2).retry(2).block(BOUND),
                                () -> quotes.mono(2).block(BOUND))),
                script(
                        "retries run out",
                        quotes -> List.of(
                                () -> quotes.mono(2).retry(1).block(BOUND),
                                () -> quotes.mono(2).block(BOUND))),
                script(
                        "miss, subscribed twice",
                        quotes -> List.of(
                                () -> quotes.mono(0).repeat(1).collectList().block(BOUND))),
                script(
                        "hit, subscribed twice",
                        quotes -> List.of(
                                () -> quotes.mono(0).block(BOUND),
                                () -> quotes.mono(0).repeat(1).collectList().block(BOUND))),
                script(
                        "method throws",
                        quotes -> List.of(() -> quotes.denied().retry(2).block(BOUND))),
                script(
                        "publisher",
                        quotes -> twice(() ->
                                Flux.from(quotes.publisher()).collectList().block(BOUND))),
                script("stage", quotes -> twice(() -> join(quotes.stage(0)))),
                script("failed stage", quotes -> twice(() -> join(quotes.stage(1)))),
                script("stage that is not cached", quotes -> twice(() -> join(quotes.stage(5)))),
                script("stage of null", quotes -> twice(() -> join(quotes.absent()))));
    }

    static Stream<Named<Script>> generatedScripts() {
        return LongStream.range(0, 10)
                .mapToObj(seed -> script("seed " + seed, quotes -> {
                    Random random = new Random(seed);
                    List<Callable<@Nullable Object>> steps = List.of(
                            () -> retried(quotes, random.nextInt(3)),
                            () -> quotes.row().block(BOUND),
                            () -> join(quotes.future()),
                            () -> join(quotes.sharedFuture()),
                            quotes::put,
                            quotes::evict,
                            quotes::evict);
                    List<Locale> locales = List.of(Locale.GERMAN, Locale.FRENCH, Locale.getDefault());
                    return Stream.generate(
                                    () -> in(locales.get(random.nextInt(3)), steps.get(random.nextInt(steps.size()))))
                            .limit(100)
                            .toList();
                }));
    }

    private static @Nullable String retried(Quotes quotes, int failures) {
        return quotes.text(quotes.after(failures))
                .retryWhen(Retry.fixedDelay(1, Duration.ofMillis(1)))
                .block(BOUND);
    }

    private static Callable<@Nullable Object> in(Locale locale, Callable<@Nullable Object> step) {
        return () -> {
            LocaleContextHolder.setLocale(locale);
            try {
                return step.call();
            } finally {
                LocaleContextHolder.resetLocaleContext();
            }
        };
    }

    private static Named<Script> script(String name, Script script) {
        return Named.of(name, script);
    }

    private static List<Callable<@Nullable Object>> twice(Callable<@Nullable Object> step) {
        return List.of(step, step);
    }

    private static @Nullable Object join(CompletionStage<?> stage) throws Exception {
        return stage.toCompletableFuture().get(BOUND.toSeconds(), TimeUnit.SECONDS);
    }

    @ParameterizedTest
    @MethodSource({"scripts", "generatedScripts"})
    void resultsAreThoseOfCaffeine(Script script) {
        List<String> expected = run(
                new ApplicationContextRunner().withBean(CaffeineCacheManager.class, () -> {
                    CaffeineCacheManager caffeine = new CaffeineCacheManager();
                    caffeine.setAsyncCacheMode(true);
                    return caffeine;
                }),
                script);

        try (LocalSyncBackend store = LocalSyncBackend.create()) {
            assertThat(run(node(store), script)).isEqualTo(expected);
        }
    }

    /** Without the token of a miss, a later value could overwrite a newer write. */
    @Test
    void secondSubscriptionLeavesTheCachedValueAlone() {
        try (LocalSyncBackend store = LocalSyncBackend.create()) {
            Script script =
                    quotes -> twice(() -> quotes.mono(0).repeat(1).collectList().block(BOUND));

            assertThat(run(node(store), script)).containsExactly("[1, 2]", "[1, 1]", "1 calls, 2 loads");
        }
    }

    @Test
    void delayedRetryKeepsTheKeyOfItsCall() {
        try (LocalSyncBackend store = LocalSyncBackend.create()) {
            Script script = quotes -> List.of(
                    in(Locale.GERMAN, () -> retried(quotes, 1)),
                    () -> retried(quotes, 0),
                    in(Locale.GERMAN, () -> retried(quotes, 0)));

            assertThat(run(node(store), script)).startsWith("de 2", Locale.getDefault() + " 3", "de 2");
        }
    }

    @Test
    void subscriptionAfterAnEvictionStoresNothing() {
        try (LocalSyncBackend store = LocalSyncBackend.create()) {
            Script script = quotes -> List.of(in(Locale.GERMAN, () -> {
                Mono<String> old = quotes.row();
                old.block(BOUND);
                quotes.evict();
                old.block(BOUND);
                return quotes.row().block(BOUND);
            }));

            assertThat(run(node(store), script)).startsWith("de 2");
        }
    }

    @Test
    void retriedFluxIsCached() {
        try (LocalSyncBackend store = LocalSyncBackend.create()) {
            Script script =
                    quotes -> twice(() -> quotes.flux(1).retry(1).collectList().block(BOUND));

            assertThat(run(node(store), script)).containsExactly("[2, 0]", "[2, 0]", "0 calls, 2 loads");
        }
    }

    private static ApplicationContextRunner node(LocalSyncBackend store) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncCacheAutoConfiguration.class))
                .withBean(SyncBackend.class, () -> new SimulatedConnection(store, Duration.ZERO))
                .withPropertyValues(
                        "sync.cache.enabled=true",
                        "sync.cache.defaults.settling-time=0",
                        "sync.cache.defaults.negative-time-to-live=1h");
    }

    private static List<String> run(ApplicationContextRunner application, Script script) {
        List<String> results = new ArrayList<>();
        application.withUserConfiguration(Quotes.class).run(context -> {
            Quotes quotes = context.getBean(Quotes.class);
            for (Callable<@Nullable Object> step : script.apply(quotes)) {
                try {
                    results.add(String.valueOf(step.call()));
                } catch (Exception e) {
                    results.add(NestedExceptionUtils.getMostSpecificCause(e).toString());
                }
            }
            results.add(quotes.counts());
        });
        return results;
    }
}
