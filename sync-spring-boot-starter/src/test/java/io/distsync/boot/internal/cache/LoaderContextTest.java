package io.distsync.boot.internal.cache;

import static io.distsync.testsupport.wait.Waits.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.cache.SyncCacheAutoConfiguration;
import io.distsync.cache.CacheLookup;
import io.distsync.testsupport.tier.SlowTest;
import io.micrometer.context.ContextRegistry;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ApplicationContext;
import org.springframework.core.task.TaskDecorator;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Tests cached methods that run on another thread than their caller. */
@ExtendWith(OutputCaptureExtension.class)
@SlowTest
class LoaderContextTest {

    private static final ThreadLocal<String> TENANT = ThreadLocal.withInitial(() -> "none");

    private final ApplicationContextRunner plain = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncCacheAutoConfiguration.class))
            .withUserConfiguration(Tenants.class)
            .withPropertyValues(
                    "sync.cache.enabled=true",
                    "sync.cache.caches.timed.hard-timeout=1m",
                    "sync.cache.defaults.load-wait=30s",
                    "sync.cache.caches.refreshed.refresh-ahead=0.01",
                    "sync.cache.caches.refreshed.time-to-live=10s",
                    "sync.cache.caches.refreshed.jitter=0");

    @EnableCaching
    public static class Tenants {

        private final CompletableFuture<String> invoked = new CompletableFuture<>();

        @Cacheable(cacheNames = "timed", sync = true)
        public String timed(int key) {
            return TENANT.get();
        }

        @Cacheable(cacheNames = "tenants", sync = true)
        public String direct(int key) {
            return TENANT.get();
        }

        @Cacheable(cacheNames = "refreshed", sync = true)
        public String refreshed() {
            return TENANT.get();
        }

        @Cacheable("tenants")
        public CompletableFuture<String> future(int key) {
            return CompletableFuture.completedFuture(TENANT.get());
        }

        @Cacheable(cacheNames = "tenants", sync = true)
        public CompletableFuture<String> sharedFuture(int key) {
            return CompletableFuture.completedFuture(TENANT.get());
        }

        @Cacheable("tenants")
        public Mono<String> mono(int key) {
            invoked.complete("mono");
            return Mono.just(TENANT.get());
        }

        public CompletableFuture<String> monoInvoked() {
            return invoked.copy().orTimeout(20, TimeUnit.SECONDS);
        }
    }

    private static Runnable withTenant(Runnable task) {
        String tenant = TENANT.get();
        return () -> {
            TENANT.set(tenant);
            try {
                task.run();
            } finally {
                TENANT.remove();
            }
        };
    }

    @BeforeEach
    void enterTenant() {
        TENANT.set("acme");
    }

    @AfterEach
    void leaveTenant() {
        TENANT.remove();
    }

    /** Lets the call wait for another load on an event loop, so that it continues on another thread even in local mode. */
    private static String delayed(ApplicationContext context, int key, Supplier<CompletableFuture<String>> call) {
        SpringCache cache =
                (SpringCache) requireNonNull(context.getBean(CacheManager.class).getCache("tenants"));
        CacheLookup.Miss<Object> other =
                (CacheLookup.Miss<Object>) cache.getNativeCache().lookup(key);
        CompletableFuture<CompletableFuture<String>> started = new CompletableFuture<>();
        Schedulers.single().schedule(withTenant(() -> started.complete(call.get())));
        CompletableFuture<String> result = started.join();
        assertThat(result).isNotDone();
        other.abandon();
        return result.join();
    }

    @Test
    void taskDecoratorCarriesThreadLocalsToEveryKindOfMethod(CapturedOutput output) {
        plain.withBean(TaskDecorator.class, () -> LoaderContextTest::withTenant).run(context -> {
            Tenants tenants = context.getBean(Tenants.class);

            assertThat(tenants.timed(1)).isEqualTo("acme");
            assertThat(delayed(context, 1, () -> tenants.future(1))).isEqualTo("acme");
            assertThat(delayed(context, 2, () -> tenants.sharedFuture(2))).isEqualTo("acme");
            assertThat(delayed(context, 3, () -> tenants.mono(3).toFuture())).isEqualTo("acme");
            assertThat(tenants.sharedFuture(4).join()).isEqualTo("acme");
            assertThat(tenants.refreshed()).isEqualTo("acme");
            TENANT.set("later");
            eventually().pollInSameThread().until(() -> !tenants.refreshed().equals("acme"));
            assertThat(tenants.refreshed()).isEqualTo("later");
        });
        assertThat(output).doesNotContain("thread-local");
    }

    @Test
    void lateSubscriberDoesNotLendItsTenantToTheMethod() {
        plain.withBean(TaskDecorator.class, () -> LoaderContextTest::withTenant).run(context -> {
            Tenants tenants = context.getBean(Tenants.class);
            AtomicReference<Mono<String>> ofAcme = new AtomicReference<>(Mono.empty());

            delayed(context, 1, () -> {
                ofAcme.set(tenants.mono(1));
                return tenants.monoInvoked();
            });
            TENANT.set("other");

            assertThat(requireNonNull(ofAcme.get()).block()).isEqualTo("acme");
        });
    }

    @Test
    void contextPropagationNeedsNoDecorator() {
        ContextRegistry.getInstance().registerThreadLocalAccessor("tenant", TENANT);
        try {
            plain.run(context -> {
                Tenants tenants = context.getBean(Tenants.class);

                assertThat(delayed(context, 1, () -> tenants.mono(1).toFuture()))
                        .isEqualTo("acme");
                assertThat(tenants.timed(1)).isEqualTo("acme");
            });
        } finally {
            ContextRegistry.getInstance().removeThreadLocalAccessor("tenant");
        }
    }

    @Test
    void changeOfThreadWithoutADecoratorIsReportedOnce(CapturedOutput output) {
        plain.withClassLoader(new FilteredClassLoader("io.micrometer.context")).run(context -> {
            Tenants tenants = context.getBean(Tenants.class);
            assertThat(tenants.direct(0)).isEqualTo("acme");
            assertThat(output).doesNotContain("thread-local");

            tenants.timed(1);
            tenants.timed(2);
            delayed(context, 1, () -> tenants.future(1));
        });
        assertThat(output)
                .containsOnlyOnce("loader of cache 'timed'")
                .containsOnlyOnce("loader of cache 'tenants'")
                .contains("TaskDecorator");
    }

    @Test
    void decoratorThatNeedsARequestFailsNoLoad(CapturedOutput output) {
        plain.withBean(TaskDecorator.class, () -> task -> {
                    throw new IllegalStateException("no request");
                })
                .run(context ->
                        assertThat(context.getBean(Tenants.class).timed(1)).isEqualTo("none"));
        assertThat(output).contains("loader of cache 'timed'", "no request");
    }
}
