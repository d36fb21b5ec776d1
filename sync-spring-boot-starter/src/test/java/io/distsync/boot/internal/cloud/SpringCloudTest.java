package io.distsync.boot.internal.cloud;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;

import io.distsync.SyncService;
import io.distsync.backend.Subscription;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.cloud.SyncDiscoveryAutoConfiguration;
import io.distsync.boot.autoconfigure.registry.SyncRegistrationAutoConfiguration;
import io.distsync.registry.InstanceStatus;
import io.distsync.registry.Registration;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.SyncRegistry;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.time.TimeSource;
import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cloud.client.CommonsClientAutoConfiguration;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.composite.CompositeDiscoveryClientAutoConfiguration;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.discovery.simple.SimpleDiscoveryClientAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistrationAutoConfiguration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.cloud.client.serviceregistry.ServiceRegistryAutoConfiguration;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.cloud.commons.util.InetUtilsProperties;
import org.springframework.cloud.commons.util.UtilAutoConfiguration;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClientConfiguration;
import org.springframework.cloud.loadbalancer.config.BlockingLoadBalancerClientAutoConfiguration;
import org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.ServiceInstanceListSuppliers;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;

/** Tests the registry through Spring Cloud's interfaces. A second node registers the instances. */
@SlowTest
class SpringCloudTest {

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final SyncService otherNode = SyncService.using(store);
    private final SyncRegistry registry = SyncRegistry.using(otherNode);
    private final ApplicationContextRunner contexts = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(
                    SyncAutoConfiguration.class,
                    SyncRegistrationAutoConfiguration.class,
                    SyncDiscoveryAutoConfiguration.class,
                    UtilAutoConfiguration.class,
                    CommonsClientAutoConfiguration.class,
                    CompositeDiscoveryClientAutoConfiguration.class,
                    SimpleDiscoveryClientAutoConfiguration.class,
                    ServiceRegistryAutoConfiguration.class,
                    AutoServiceRegistrationAutoConfiguration.class,
                    LoadBalancerAutoConfiguration.class,
                    BlockingLoadBalancerClientAutoConfiguration.class))
            .withBean(SyncBackend.class, () -> store, definition -> definition.setDestroyMethodName(""));

    @AfterEach
    void close() {
        registry.close();
        otherNode.close();
        store.close();
    }

    private Registration register(String id, int weight, String zone) {
        return registry.register(ServiceInstance.of("orders", "10.0.0.7", 8080)
                .withId(id)
                .withWeight(weight)
                .withZone(zone)
                .withMetadata(Map.of("version", "2.1")));
    }

    /** Returns how often the load balancer selected each instance. */
    private static Map<String, Integer> choose(ApplicationContext context, String service, int times) {
        LoadBalancerClient client = context.getBean(LoadBalancerClient.class);
        Map<String, Integer> chosen = new TreeMap<>();
        for (int i = 0; i < times; i++) {
            chosen.merge(Objects.requireNonNull(client.choose(service)).getInstanceId(), 1, Integer::sum);
        }
        return chosen;
    }

    @Test
    void firstLookupReturnsAvailableInstances() {
        register("a", 2, "eu-1");
        register("b", 1, "").drain();
        contexts.run(context -> {
            DiscoveryClient client = context.getBean(DiscoveryClient.class);

            assertThat(client.getInstances("orders")).singleElement().satisfies(instance -> {
                assertThat(instance.getInstanceId()).isEqualTo("a");
                assertThat(instance.getServiceId()).isEqualTo("orders");
                assertThat(instance.getUri()).hasToString("http://10.0.0.7:8080");
                assertThat(instance.getMetadata()).isEqualTo(Map.of("version", "2.1", "weight", "2", "zone", "eu-1"));
            });
            assertThat(client.getInstances("users")).isEmpty();
        });
    }

    @Test
    void metadataSetsTheWeightTheZoneAndThePool() {
        contexts.withPropertyValues(
                        "sync.registry.register=true",
                        "spring.application.name=orders",
                        "sync.registry.metadata.weight=9",
                        "sync.registry.metadata.zone=eu-1",
                        "sync.registry.metadata.pool=blue")
                .run(context -> {
                    assertThat(context.getBean(DiscoveryClient.class)
                                    .getInstances("orders")
                                    .get(0)
                                    .getMetadata())
                            .isEqualTo(Map.of("weight", "9", "zone", "eu-1", "pool", "blue"));
                    assertThat(registry.fetch("orders").all())
                            .extracting(ServiceInstance::weight, ServiceInstance::zone, ServiceInstance::pool)
                            .containsExactly(tuple(9, "eu-1", "blue"));
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"weight", "zone", "pool"})
    void contradictionInTheMetadataFailsTheStart(String name) {
        contexts.withPropertyValues(
                        "sync.registry.register=true",
                        "spring.application.name=orders",
                        "sync.registry." + name + "=1",
                        "sync.registry.metadata." + name + "=9")
                .run(context ->
                        assertThat(context).getFailure().hasStackTraceContaining("agree with sync.registry." + name));
    }

    @Test
    void callerReceivesTheWeightInTheMetadataOfAProvider() {
        registry.register(ServiceInstance.of("orders", "10.0.0.7", 8080).withMetadata(Map.of("weight", "9")));

        contexts.run(context -> assertThat(context.getBean(DiscoveryClient.class)
                        .getInstances("orders")
                        .get(0)
                        .getMetadata())
                .containsEntry("weight", "9"));
    }

    @Test
    void listsTheServicesOfTheStoreWithinThirtySeconds() {
        VirtualTime time = new VirtualTime();
        Registration orders = register("a", 1, "");
        contexts.withBean(TimeSource.class, () -> time).run(context -> {
            DiscoveryClient client = context.getBean(DiscoveryClient.class);
            assertThat(client.getServices()).containsExactly("orders");

            orders.close();
            registry.register(ServiceInstance.of("My Users", "10.0.0.8", 8080));
            time.advance(Duration.ofSeconds(30));

            assertThat(client.getServices()).containsExactly("My Users");
        });
    }

    @Test
    void listsOnlyServicesWithInstances() {
        register("a", 1, "");
        contexts.withPropertyValues("sync.registry.register=true", "spring.application.name=shop")
                .run(context -> {
                    DiscoveryClient client = context.getBean(DiscoveryClient.class);
                    ReactiveDiscoveryClient reactive = context.getBean(ReactiveDiscoveryClient.class);
                    assertThat(client.getInstances("orders")).hasSize(1);
                    assertThat(client.getInstances("misspelt")).isEmpty();

                    assertThat(client.getServices()).containsExactly("orders", "shop");
                    assertThat(reactive.getServices().collectList().block(BOUND))
                            .containsExactly("orders", "shop");
                });
    }

    @Test
    void ipv6HostHasBrackets() {
        registry.register(ServiceInstance.of("orders", "::1", 8080));
        contexts.run(
                context -> assertThat(context.getBean(DiscoveryClient.class).getInstances("orders"))
                        .singleElement()
                        .satisfies(instance -> assertThat(instance.getUri())
                                .hasToString("http://[::1]:8080")
                                .hasHost("[::1]")));
    }

    @Test
    void reactiveClientReturnsInstances() {
        register("a", 1, "");
        contexts.run(context -> assertThat(context.getBean(ReactiveDiscoveryClient.class)
                        .getInstances("orders")
                        .collectList()
                        .block(BOUND))
                .singleElement()
                .returns("a", org.springframework.cloud.client.ServiceInstance::getInstanceId));
    }

    @Test
    void roundRobinDropsDeregisteredInstance() {
        register("a", 1, "");
        Registration leaving = register("b", 1, "");
        contexts.run(context -> {
            assertThat(choose(context, "orders", 10)).isEqualTo(Map.of("a", 5, "b", 5));

            leaving.close();
            eventually().until(() -> choose(context, "orders", 2).equals(Map.of("a", 2)));
            assertThat(choose(context, "orders", 10)).isEqualTo(Map.of("a", 10));
        });
    }

    @Test
    void loadBalancerSkipsUnavailableInstances() {
        register("a", 1, "");
        register("b", 1, "").drain();
        register("c", 1, "").update(instance -> instance.withStatus(InstanceStatus.DOWN));
        register("d", 0, "");
        contexts.run(context -> assertThat(choose(context, "orders", 10)).isEqualTo(Map.of("a", 10)));
    }

    @Test
    void loadBalancerAppliesWeights() {
        register("a", 3, "");
        register("b", 1, "");
        contexts.withPropertyValues("spring.cloud.loadbalancer.configurations=weighted")
                .run(context -> assertThat(choose(context, "orders", 40)).isEqualTo(Map.of("a", 30, "b", 10)));
    }

    @Test
    void loadBalancerPrefersTheZone() {
        register("a", 1, "eu-1");
        register("b", 1, "us-1");
        contexts.withPropertyValues(
                        "spring.cloud.loadbalancer.configurations=zone-preference",
                        "spring.cloud.loadbalancer.zone=us-1")
                .run(context -> assertThat(choose(context, "orders", 10)).isEqualTo(Map.of("b", 10)));
    }

    @Test
    void loadBalancerOfOneServiceHasItsOwnConfiguration() {
        register("a", 1, "eu-1");
        register("b", 1, "us-1");
        contexts.withPropertyValues(
                        "spring.cloud.loadbalancer.clients.orders.configurations=zone-preference",
                        "spring.cloud.loadbalancer.zone=us-1")
                .run(context -> assertThat(choose(context, "orders", 10)).isEqualTo(Map.of("b", 10)));
    }

    /** Spring Cloud registers default configurations in the order of a hash map. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void customSupplierTakesPrecedence(boolean applicationFirst) {
        register("a", 1, "");
        contexts.run(context -> {
            try (var client = new AnnotationConfigApplicationContext()) {
                client.setParent(context.getSourceApplicationContext());
                TestPropertyValues.of("loadbalancer.client.name=orders").applyTo(client);
                client.register(applicationFirst ? ApplicationSupplier.class : SupplierConfiguration.class);
                client.register(applicationFirst ? SupplierConfiguration.class : ApplicationSupplier.class);
                client.register(LoadBalancerClientConfiguration.class);
                client.refresh();

                assertThat(client.getBean(ServiceInstanceListSupplier.class)
                                .get()
                                .blockFirst(BOUND))
                        .singleElement()
                        .returns("application", org.springframework.cloud.client.ServiceInstance::getInstanceId);
            }
        });
    }

    @Test
    void servicesThatAreNotRegisteredAreLeftToOtherClients() {
        register("a", 1, "");
        contexts.withPropertyValues(
                        "spring.cloud.discovery.client.simple.instances.users[0].instanceId=u",
                        "spring.cloud.discovery.client.simple.instances.users[0].uri=http://10.0.0.9:80")
                .run(context -> {
                    assertThat(choose(context, "users", 2)).isEqualTo(Map.of("u", 2));
                    assertThat(choose(context, "orders", 2)).isEqualTo(Map.of("a", 2));
                });
    }

    @Test
    void unregisteredNameWithSpaceFallsBackToOtherClients() {
        contexts.withPropertyValues(
                        "spring.cloud.discovery.client.simple.instances[my users][0].instanceId=u",
                        "spring.cloud.discovery.client.simple.instances[my users][0].uri=http://10.0.0.9:80")
                .run(context -> {
                    assertThat(context.getBean(DiscoveryClient.class).getInstances("my users"))
                            .hasSize(1);
                    assertThat(choose(context, "my users", 2)).isEqualTo(Map.of("u", 2));
                    assertThat(context.getBean(ReactiveDiscoveryClient.class)
                                    .getInstances("my users")
                                    .collectList()
                                    .block(BOUND))
                            .isEmpty();
                });
    }

    @Test
    void onlyFirstCallersWaitForUnreachableStore() {
        SyncBackend unreachable = mock(SyncBackend.class, delegatesTo(store));
        Subscription nothing = () -> {};
        doReturn(nothing).when(unreachable).follow(any(), any(), any(), any());
        try (SyncService service = SyncService.builder(unreachable)
                        .timeout(Duration.ofMillis(50))
                        .build();
                SyncRegistry unread = SyncRegistry.using(service)) {
            CloudInstances instances = new CloudInstances(unread, TimeSource.system(), () -> true);
            List<Runnable> reads = new ArrayList<>();
            SyncDiscoveryClient client = new SyncDiscoveryClient(instances);

            CompletableFuture<Void> wait = Objects.requireNonNull(instances.loading("orders", reads::add));
            assertThat(instances.loading("orders", reads::add)).isSameAs(wait);
            new SyncReactiveDiscoveryClient(instances)
                    .getInstances("orders")
                    .subscribe()
                    .dispose();
            assertThat(wait).isNotCancelled();

            assertThat(client.getInstances("orders")).isEmpty();
            assertThat(reads).hasSize(1);
            reads.get(0).run();
            assertThat(wait).isCompleted();
            assertThat(instances.loading("orders", reads::add)).isNull();
            assertThat(client.getServices()).isEmpty();
        }
    }

    @Test
    void registrationIsExposedToSpringCloud() {
        contexts.withPropertyValues(
                        "sync.registry.register=true",
                        "sync.registry.host=10.0.0.8",
                        "sync.registry.port=8080",
                        "spring.application.name=orders",
                        "spring.cloud.service-registry.auto-registration.fail-fast=true")
                .run(context -> {
                    assertThat(context).hasNotFailed().hasSingleBean(AutoServiceRegistration.class);
                    SyncServiceRegistry cloud = (SyncServiceRegistry) context.getBean(ServiceRegistry.class);
                    CloudRegistration registration = context.getBean(CloudRegistration.class);
                    assertThat(registration.getHost()).isEqualTo("10.0.0.8");
                    assertThat(cloud.<String>getStatus(registration)).isEqualTo("UP");

                    cloud.setStatus(registration, "out_of_service");

                    assertThat(registry.fetch("orders").all())
                            .singleElement()
                            .returns(InstanceStatus.DRAINING, ServiceInstance::status);
                    assertThatThrownBy(() -> cloud.setStatus(registration, "AWAY"))
                            .isInstanceOf(IllegalArgumentException.class);
                });
    }

    @Test
    void everyRegistrationPublishesEvent() {
        List<Object> hosts = new CopyOnWriteArrayList<>();
        contexts.withBean(EventRecorder.class, () -> new EventRecorder(hosts))
                .withPropertyValues(
                        "sync.registry.register=true", "sync.registry.host=10.0.0.8", "spring.application.name=orders")
                .run(context -> {
                    assertThat(hosts).containsExactly("10.0.0.8");
                    context.getSourceApplicationContext().stop();
                    context.getSourceApplicationContext().start();
                    assertThat(hosts).hasSize(2);
                });
    }

    @Test
    void hostComesFromInetUtils() {
        contexts.withBean(InetUtils.class, OtherAddress::new)
                .withPropertyValues("sync.registry.register=true", "spring.application.name=orders")
                .run(context -> assertThat(registry.fetch("orders").all())
                        .singleElement()
                        .returns("10.0.0.99", ServiceInstance::host));
    }

    @Test
    void backsOffWhenDisabledOrWithoutLibrary() {
        contexts.withPropertyValues("sync.registry.discovery.enabled=false")
                .run(context -> assertThat(context).doesNotHaveBean(SyncDiscoveryClient.class));
        contexts.withPropertyValues("spring.cloud.discovery.enabled=false")
                .run(context -> assertThat(context).doesNotHaveBean(SyncDiscoveryClient.class));
        contexts.withPropertyValues("sync.registry.loadbalancer.enabled=false")
                .run(context -> assertThat(context)
                        .hasSingleBean(SyncDiscoveryClient.class)
                        .doesNotHaveBean(LoadBalancerConfiguration.class));
        new ApplicationContextRunner()
                .withInitializer(new LocalModeByDefault())
                .withConfiguration(
                        AutoConfigurations.of(SyncAutoConfiguration.class, SyncDiscoveryAutoConfiguration.class))
                .withClassLoader(new FilteredClassLoader("org.springframework.cloud"))
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean("syncDiscoveryClient"));
    }

    /** Listens for the same event as Spring Cloud's discovery health indicators. */
    private record EventRecorder(List<Object> hosts) implements ApplicationListener<InstanceRegisteredEvent<?>> {

        @Override
        public void onApplicationEvent(InstanceRegisteredEvent<?> event) {
            hosts.add(((CloudRegistration) event.getConfig()).getHost());
        }
    }

    /** A class that an application names in {@code @LoadBalancerClients(defaultConfiguration = …)}. */
    static final class ApplicationSupplier {

        @Bean
        ServiceInstanceListSupplier applicationSupplier() {
            return ServiceInstanceListSuppliers.from(
                    "orders", new DefaultServiceInstance("application", "orders", "10.0.0.9", 80, false));
        }
    }

    private static final class OtherAddress extends InetUtils {

        OtherAddress() {
            super(new InetUtilsProperties());
        }

        @Override
        public HostInfo findFirstNonLoopbackHostInfo() {
            HostInfo found = new HostInfo();
            found.setIpAddress("10.0.0.99");
            return found;
        }
    }
}
