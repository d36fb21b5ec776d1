package io.distsync.boot.internal.cloud;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.WebFluxApplications;
import io.distsync.boot.autoconfigure.cloud.SyncDiscoveryAutoConfiguration;
import io.distsync.boot.autoconfigure.registry.SyncRegistrationAutoConfiguration;
import io.distsync.registry.Registration;
import io.distsync.registry.SyncRegistry;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.SlowTest;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.composite.CompositeDiscoveryClientAutoConfiguration;
import org.springframework.cloud.client.discovery.composite.reactive.ReactiveCompositeDiscoveryClientAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClientConfiguration;
import org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration;
import org.springframework.cloud.loadbalancer.config.LoadBalancerCacheAutoConfiguration;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.cloud.loadbalancer.support.ServiceInstanceListSuppliers;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Tests the load balancer for a service that another library knows. */
@SlowTest
class OtherDiscoveryTest {

    private static final ServiceInstance USERS = new DefaultServiceInstance("u", "users", "10.0.0.9", 80, false);

    /** Whether each lookup of the other library ran on a thread that must not block. */
    private final Queue<Boolean> lookups = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean isDown = new AtomicBoolean();

    private volatile List<ServiceInstance> others = List.of(USERS);

    private final ApplicationContextRunner contexts = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(
                    SyncAutoConfiguration.class,
                    SyncRegistrationAutoConfiguration.class,
                    SyncDiscoveryAutoConfiguration.class,
                    CompositeDiscoveryClientAutoConfiguration.class,
                    ReactiveCompositeDiscoveryClientAutoConfiguration.class,
                    LoadBalancerAutoConfiguration.class,
                    LoadBalancerCacheAutoConfiguration.class))
            .withPropertyValues("spring.cloud.loadbalancer.cache.ttl=1h");

    private List<ServiceInstance> lookUp() {
        lookups.add(Schedulers.isInNonBlockingThread());
        if (isDown.get()) {
            throw new IllegalStateException("the other registry is down");
        }
        return others;
    }

    private final class Blocking implements DiscoveryClient {
        @Override
        public String description() {
            return "blocking";
        }

        @Override
        public List<ServiceInstance> getInstances(String service) {
            return lookUp();
        }

        @Override
        public List<String> getServices() {
            return List.of("users");
        }
    }

    private final class Reactive implements ReactiveDiscoveryClient {
        @Override
        public String description() {
            return "reactive";
        }

        @Override
        public Flux<ServiceInstance> getInstances(String service) {
            return Mono.fromSupplier(OtherDiscoveryTest.this::lookUp).flatMapIterable(all -> all);
        }

        @Override
        public Flux<String> getServices() {
            return Flux.just("users");
        }
    }

    /** Chooses an instance on an event loop, and returns its id. */
    private static String choose(ApplicationContext context) {
        var balancer = Objects.requireNonNull(
                context.getBean(LoadBalancerClientFactory.class).getInstance("users"));
        return Objects.requireNonNull(Mono.defer(() -> Mono.from(balancer.choose()))
                .subscribeOn(Schedulers.parallel())
                .mapNotNull(Response::getServer)
                .map(ServiceInstance::getInstanceId)
                .defaultIfEmpty("none")
                .block(BOUND));
    }

    private void assertCachedThroughAnOutage(ApplicationContext context) {
        assertThat(choose(context)).isEqualTo("u");
        isDown.set(true);
        assertThat(IntStream.range(0, 200).mapToObj(i -> choose(context))).containsOnly("u");
        assertThat(lookups).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"default", "weighted", "zone-preference"})
    void blockingClientIsCached(String configuration) {
        contexts.withBean(Blocking.class, Blocking::new)
                .withPropertyValues("spring.cloud.loadbalancer.configurations=" + configuration)
                .run(this::assertCachedThroughAnOutage);
    }

    /** Spring Cloud uses reactive clients only beside {@code WebClient}. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "reactiveClientIsCached",
                "reactiveClientIsPreferred",
                "blockingClientStaysOffTheEventLoop",
                "blockingClientIsPreferredToTheRegistry"
            })
    @FullBuildTest
    void besideWebFlux(String scenario) throws Exception {
        WebFluxApplications.callBesideWebFlux(getClass(), scenario);
    }

    void reactiveClientIsCached() {
        contexts.withBean(Reactive.class, Reactive::new).run(this::assertCachedThroughAnOutage);
    }

    void reactiveClientIsPreferred() {
        contexts.withBean(Blocking.class, Blocking::new)
                .withBean(Reactive.class, Reactive::new)
                .run(this::assertCachedThroughAnOutage);
    }

    void blockingClientIsPreferredToTheRegistry() {
        contexts.withBean(Blocking.class, Blocking::new).run(context -> {
            SyncRegistry registry = context.getBean(SyncRegistry.class);
            registry.register(io.distsync.registry.ServiceInstance.of("users", "10.0.0.7", 80)
                    .withId("own"));
            eventually().until(() -> !registry.instances("users").all().isEmpty());

            assertCachedThroughAnOutage(context);
        });
    }

    void blockingClientStaysOffTheEventLoop() {
        contexts.withBean(Blocking.class, Blocking::new).run(this::assertCachedThroughAnOutage);

        assertThat(lookups).containsExactly(false);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void registeredInstanceComesAndGoesWithoutTheCache(boolean hasSpringCloudSupplier) {
        contexts.withPropertyValues(
                        "spring.cloud.discovery.blocking.enabled=" + hasSpringCloudSupplier,
                        "spring.cloud.discovery.reactive.enabled=" + hasSpringCloudSupplier)
                .run(context -> {
                    assertThat(choose(context)).isEqualTo("none");
                    Registration own = context.getBean(SyncRegistry.class)
                            .register(io.distsync.registry.ServiceInstance.of("users", "10.0.0.7", 80)
                                    .withId("own"));
                    eventually().until(() -> choose(context).equals("own"));

                    own.close();

                    eventually().until(() -> choose(context).equals("none"));
                });
    }

    @Test
    void otherRegistryWinsWhileItHasInstances() {
        contexts.withBean(Blocking.class, Blocking::new)
                .withPropertyValues("spring.cloud.loadbalancer.cache.enabled=false")
                .run(context -> {
                    SyncRegistry registry = context.getBean(SyncRegistry.class);
                    registry.register(io.distsync.registry.ServiceInstance.of("users", "10.0.0.7", 80)
                            .withId("own"));
                    eventually().until(() -> !registry.instances("users").all().isEmpty());
                    assertThat(choose(context)).isEqualTo("u");
                    assertThat(context.getBean(DiscoveryClient.class).getInstances("users"))
                            .containsExactly(USERS);

                    others = List.of();

                    assertThat(choose(context)).isEqualTo("own");
                    lookups.clear();
                    assertThat(choose(context)).isEqualTo("own");
                    assertThat(lookups).isEmpty();
                });
    }

    /** The configuration of a library that supplies the instances itself. */
    static final class LibrarySupplier {
        @Bean
        @ConditionalOnMissingBean
        ServiceInstanceListSupplier discoveryClientServiceInstanceListSupplier() {
            return ServiceInstanceListSuppliers.from("users", USERS);
        }
    }

    @Test
    void conditionalSupplierOfAnotherLibraryWins() {
        contexts.run(context -> {
            try (var client = new AnnotationConfigApplicationContext()) {
                client.setParent(context.getSourceApplicationContext());
                TestPropertyValues.of("loadbalancer.client.name=users").applyTo(client);
                client.register(
                        SupplierConfiguration.class, LibrarySupplier.class, LoadBalancerClientConfiguration.class);
                client.refresh();

                assertThat(client.getBean(ServiceInstanceListSupplier.class)
                                .get()
                                .blockFirst(BOUND))
                        .containsExactly(USERS);
            }
        });
    }
}
