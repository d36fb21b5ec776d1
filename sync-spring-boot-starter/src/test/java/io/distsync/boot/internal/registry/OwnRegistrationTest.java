package io.distsync.boot.internal.registry;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.SyncOwnRegistration;
import io.distsync.boot.autoconfigure.InvalidSyncPropertyException;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.registry.SyncRegistrationAutoConfiguration;
import io.distsync.registry.InstanceStatus;
import io.distsync.registry.Registration;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.SyncRegistry;
import io.distsync.testsupport.tier.ServerTest;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.Banner;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;

/** Tests the application's registration as another node sees it. */
@ServerTest
class OwnRegistrationTest {

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final SyncService otherNode = SyncService.using(store);
    private final SyncRegistry registry = SyncRegistry.using(otherNode);
    private final ApplicationContextRunner contexts = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(SyncAutoConfiguration.class, SyncRegistrationAutoConfiguration.class))
            .withBean(SyncBackend.class, () -> store, definition -> definition.setDestroyMethodName(""))
            .withPropertyValues("sync.registry.register=true", "spring.application.name=orders");

    private Runnable runner = () -> {};

    @AfterEach
    void close() {
        registry.close();
        otherNode.close();
        store.close();
    }

    private List<ServiceInstance> orders() {
        return registry.fetch("orders").all();
    }

    private void awaitStatus(InstanceStatus expected) {
        eventually()
                .untilAsserted(() ->
                        assertThat(orders()).extracting(ServiceInstance::status).containsExactly(expected));
    }

    @Test
    void registrationFollowsTheReadiness() {
        contexts.run(context -> {
            AvailabilityChangeEvent.publish(context, ReadinessState.REFUSING_TRAFFIC);
            awaitStatus(InstanceStatus.DOWN);

            AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
            awaitStatus(InstanceStatus.UP);
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"DOWN", "DRAINING"})
    void readinessKeepsTheStatusOfTheApplication(InstanceStatus own) {
        contexts.run(context -> {
            Registration registration =
                    context.getBean(SyncOwnRegistration.class).current();
            AvailabilityChangeEvent.publish(context, ReadinessState.REFUSING_TRAFFIC);
            registration.update(instance -> instance.withStatus(own));
            AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
            registration.update(instance -> instance.withWeight(2));

            assertThat(orders()).singleElement().returns(own, ServiceInstance::status);
        });
    }

    @Test
    void readinessOfAChildContextIsIgnored() {
        contexts.run(context -> {
            try (GenericApplicationContext child = new GenericApplicationContext(context)) {
                child.refresh();
                AvailabilityChangeEvent.publish(child, ReadinessState.REFUSING_TRAFFIC);
            }

            assertThat(orders()).singleElement().returns(InstanceStatus.UP, ServiceInstance::status);
        });
    }

    @Test
    void instanceIsDownWhileItsRunnersRun() {
        runner = () -> assertThat(orders()).singleElement().returns(InstanceStatus.DOWN, ServiceInstance::status);

        try (ConfigurableApplicationContext context = start()) {
            assertThat(context.isRunning()).isTrue();
            awaitStatus(InstanceStatus.UP);
        }
    }

    @Test
    void readinessTimeoutSparesASlowRunner() {
        runner = () -> awaitStatus(InstanceStatus.UP);

        start("--sync.lifecycle.readiness-timeout=10ms").close();
    }

    @Test
    void registrationUsesProperties() {
        contexts.withPropertyValues(
                        "sync.registry.service=shop/orders",
                        "sync.registry.host=10.0.0.7",
                        "sync.registry.port=8443",
                        "sync.registry.id=orders-1",
                        "sync.registry.secure=true",
                        "sync.registry.weight=3",
                        "sync.registry.pool=blue",
                        "sync.registry.zone=eu-1",
                        "sync.registry.metadata.version=2.1")
                .run(context -> assertThat(registry.fetch("shop/orders").all())
                        .containsExactly(new ServiceInstance(
                                "shop/orders",
                                "orders-1",
                                "10.0.0.7",
                                8443,
                                true,
                                3,
                                "blue",
                                "eu-1",
                                Map.of("version", "2.1"),
                                InstanceStatus.UP)));
        assertThat(registry.fetch("shop/orders").all()).isEmpty();
    }

    @Test
    void nameHostAndIdHaveDefaults() {
        contexts.withPropertyValues("sync.registry.port=8080")
                .run(context -> assertThat(orders()).singleElement().satisfies(instance -> {
                    assertThat(instance.host()).isEqualTo(HostAddress.ofThisMachine());
                    assertThat(instance.id()).isEqualTo(instance.host() + ":8080");
                }));
    }

    @ParameterizedTest
    @CsvSource({
        "server.address=10.0.0.7, http://10.0.0.7:8080, 10.0.0.7:8080",
        "server.address=127.0.0.1, http://127.0.0.1:8080, found:8080",
        "server.address=0.0.0.0, http://found:8080, found:8080",
        "server.address=::, http://found:8080, found:8080",
        "server.address=, http://found:8080, found:8080",
        "server.ssl.bundle=web, https://found:8080, found:8080",
        "server.ssl.enabled=false, http://found:8080, found:8080",
    })
    void addressDefaultsToWebServer(String property, String uri, String id) {
        contexts.withBean(HostAddress.class, () -> () -> "found")
                .withPropertyValues("local.server.port=8080", property)
                .run(context -> assertThat(orders())
                        .singleElement()
                        .returns(uri, OwnRegistrationTest::uri)
                        .returns(id, ServiceInstance::id));
    }

    @Test
    void mappedPortIgnoresWebServerAddress() {
        contexts.withBean(HostAddress.class, () -> () -> "found")
                .withPropertyValues(
                        "local.server.port=8080",
                        "server.address=127.0.0.1",
                        "server.ssl.bundle=web",
                        "sync.registry.port=80")
                .run(context ->
                        assertThat(orders()).singleElement().returns("http://found:80", OwnRegistrationTest::uri));
    }

    private static String uri(ServiceInstance instance) {
        return (instance.secure() ? "https://" : "http://") + instance.host() + ":" + instance.port();
    }

    @Test
    void hostComesFromHostAddressBean() {
        contexts.withBean(HostAddress.class, () -> () -> "10.0.0.8")
                .run(context -> assertThat(orders())
                        .singleElement()
                        .returns("10.0.0.8", ServiceInstance::host)
                        .returns(0, ServiceInstance::port));
    }

    @Test
    void registersWebServerPortAndDrainsBeforeShutdown() {
        List<InstanceStatus> seen = new CopyOnWriteArrayList<>();
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(Web.class)
                .bannerMode(Banner.Mode.OFF)
                .initializers(it -> {
                    GenericApplicationContext beans = (GenericApplicationContext) it;
                    beans.registerBean(
                            SyncBackend.class, () -> store, definition -> definition.setDestroyMethodName(""));
                    beans.registerBean(
                            ShutdownObserver.class,
                            () -> new ShutdownObserver(
                                    () -> seen.add(orders().get(0).status())));
                })
                .run(
                        "--server.port=0",
                        "--sync.registry.register=true",
                        "--sync.registry.host=localhost",
                        "--spring.application.name=orders")) {
            assertThat(orders())
                    .singleElement()
                    .returns(
                            context.getEnvironment().getRequiredProperty("local.server.port", Integer.class),
                            ServiceInstance::port)
                    .returns(InstanceStatus.UP, ServiceInstance::status);
        }
        assertThat(seen).containsExactly(InstanceStatus.DRAINING);
        assertThat(orders()).isEmpty();
    }

    @Test
    void restartedContextRegistersAgain() {
        contexts.run(context -> {
            context.getSourceApplicationContext().stop();
            assertThat(orders()).singleElement().returns(InstanceStatus.DRAINING, ServiceInstance::status);

            context.getSourceApplicationContext().start();
            assertThat(orders()).singleElement().returns(InstanceStatus.UP, ServiceInstance::status);
        });
    }

    @Test
    void applicationCanUpdateRegistration() {
        contexts.run(context -> {
            context.getBean(SyncOwnRegistration.class).current().update(instance -> instance.withWeight(7));

            assertThat(orders()).singleElement().returns(7, ServiceInstance::weight);
        });
    }

    @Test
    void failedHealthCheckMarksInstanceDown() {
        try (ConfigurableApplicationContext context = start(
                "--server.address=127.0.0.1",
                "--sync.registry.health-check.path=/missing",
                "--sync.registry.health-check.interval=10ms")) {
            assertThat(context.isRunning()).isTrue();
            eventually()
                    .during(Duration.ofMillis(100))
                    .untilAsserted(() ->
                            assertThat(orders()).singleElement().returns(InstanceStatus.DOWN, ServiceInstance::status));
        }
    }

    @Test
    void actuatorHealthCheckUsesManagementServer() {
        try (ConfigurableApplicationContext context = start(
                "--server.address=127.0.0.1",
                "--management.server.port=0",
                "--management.endpoint.health.probes.enabled=true",
                "--sync.registry.health-check.path=/actuator/health/liveness",
                "--sync.registry.health-check.interval=10ms")) {
            assertThat(context.getEnvironment().getProperty("local.management.port"))
                    .isNotEqualTo(context.getEnvironment().getProperty("local.server.port"));
            eventually()
                    .untilAsserted(() -> assertThat(orders())
                            .singleElement()
                            .returns("127.0.0.1", ServiceInstance::host)
                            .returns(InstanceStatus.UP, ServiceInstance::status));
        }
    }

    /** Starts an application with a web server on the store of this test. */
    private ConfigurableApplicationContext start(String... arguments) {
        return new SpringApplicationBuilder(Web.class)
                .bannerMode(Banner.Mode.OFF)
                .initializers((GenericApplicationContext context) -> {
                    context.registerBean(
                            SyncBackend.class, () -> store, definition -> definition.setDestroyMethodName(""));
                    context.registerBean(CommandLineRunner.class, () -> unused -> runner.run());
                })
                .run(Stream.concat(
                                Stream.of(
                                        "--server.port=0",
                                        "--sync.registry.register=true",
                                        "--spring.application.name=orders"),
                                Arrays.stream(arguments))
                        .toArray(String[]::new));
    }

    @Test
    void backsOffUnlessEnabled() {
        contexts.withPropertyValues("sync.registry.register=false")
                .run(context -> assertThat(context).doesNotHaveBean(SyncOwnRegistration.class));
        contexts.withPropertyValues("spring.cloud.service-registry.auto-registration.enabled=false")
                .run(context -> assertThat(context).doesNotHaveBean(SyncOwnRegistration.class));
        contexts.withPropertyValues("sync.enabled=false")
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(SyncOwnRegistration.class));
        assertThat(orders()).isEmpty();
    }

    @Test
    void anyApplicationNameIsAValidServiceName() {
        contexts.withPropertyValues("spring.application.name=My Orders")
                .run(context -> assertThat(registry.fetch("My Orders").all()).hasSize(1));
    }

    @ParameterizedTest
    @CsvSource({
        "spring.application.name=, sync.registry.service must be set if spring.application.name is not",
        "sync.registry.service=, sync.registry.service must not be empty",
        "sync.registry.host=, sync.registry.host must not be empty",
        "sync.registry.id=, sync.registry.id must not be empty",
        "sync.registry.port=65536, sync.registry.port must be from 0 to 65535",
        "sync.registry.port=-1, but is '-1'",
        "sync.registry.weight=1001, sync.registry.weight must be from 0 to 1000",
        "sync.registry.health-check.path=health, sync.registry.health-check.path must be a path",
        "sync.registry.health-check.interval=9ms, sync.registry.health-check.interval must be from 10ms to 1d",
    })
    void invalidPropertyFailsStartup(String property, String message) {
        contexts.withPropertyValues(property)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .isInstanceOf(InvalidSyncPropertyException.class)
                        .hasMessageContaining(message));
    }

    @Test
    void oversizedPropertyFailsStartup() {
        contexts.withPropertyValues("sync.registry.id=" + "x".repeat(1_025))
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .isInstanceOf(InvalidSyncPropertyException.class)
                        .hasMessageContaining("sync.registry.id must have at most 1024 characters"));
        contexts.withPropertyValues("sync.registry.metadata.text=" + "x".repeat(SyncRegistry.MAX_METADATA))
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .isInstanceOf(InvalidSyncPropertyException.class)
                        .hasMessageContaining("sync.registry.metadata must have at most 65536 characters, keys"));
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Web {}

    /** Runs a callback in the phase of the web server's graceful shutdown. */
    private static final class ShutdownObserver implements SmartLifecycle {

        private final Runnable onStop;
        private boolean running;

        ShutdownObserver(Runnable onStop) {
            this.onStop = onStop;
        }

        @Override
        public void start() {
            running = true;
        }

        @Override
        public void stop() {
            running = false;
            onStop.run();
        }

        @Override
        public boolean isRunning() {
            return running;
        }

        @Override
        public int getPhase() {
            return WebServerApplicationContext.GRACEFUL_SHUTDOWN_PHASE;
        }
    }
}
