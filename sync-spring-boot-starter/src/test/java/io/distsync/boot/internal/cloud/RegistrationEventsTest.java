package io.distsync.boot.internal.cloud;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.cloud.SyncDiscoveryAutoConfiguration;
import io.distsync.boot.autoconfigure.registry.SyncRegistrationAutoConfiguration;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.SyncRegistry;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.RegistrationLifecycle;
import org.springframework.context.ApplicationListener;

/** Tests Spring Cloud's registration events and lifecycle callbacks. */
class RegistrationEventsTest {

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final SyncService otherNode = SyncService.using(store);
    private final SyncRegistry registry = SyncRegistry.using(otherNode);
    private final ApplicationContextRunner contexts = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    SyncAutoConfiguration.class,
                    SyncRegistrationAutoConfiguration.class,
                    SyncDiscoveryAutoConfiguration.class))
            .withBean(SyncBackend.class, () -> store, definition -> definition.setDestroyMethodName(""))
            .withPropertyValues("sync.registry.register=true", "spring.application.name=orders");

    @AfterEach
    void close() {
        registry.close();
        otherNode.close();
        store.close();
    }

    private List<ServiceInstance> orders() {
        return registry.fetch("orders").all();
    }

    private static Map<String, String> metadata(Registration registration) {
        return Objects.requireNonNull(registration.getMetadata());
    }

    @Test
    void metadataIsAddedBeforeTheInstanceIsRegistered() {
        List<ServiceInstance> before = new CopyOnWriteArrayList<>();
        contexts.withBean(Preparation.class, () -> event -> {
                    before.addAll(orders());
                    Map<String, String> metadata = metadata(event.getRegistration());
                    metadata.put("build", "42");
                    metadata.put("weight", "7");
                    metadata.put("zone", "eu-1");
                    metadata.remove("secret");
                })
                .withPropertyValues("sync.registry.metadata.secret=x", "sync.registry.metadata.version=2.1")
                .run(context -> assertThat(orders())
                        .singleElement()
                        .returns(Map.of("version", "2.1", "build", "42"), ServiceInstance::metadata)
                        .returns(7, ServiceInstance::weight)
                        .returns("eu-1", ServiceInstance::zone));
        assertThat(before).isEmpty();
    }

    @Test
    void weightInMetadataMustBeANumber() {
        contexts.withBean(
                        Preparation.class,
                        () -> event -> metadata(event.getRegistration()).put("weight", "much"))
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("must be a whole number from 0 to 1000, but is 'much'"));
    }

    @Test
    void lifecycleBeansAreCalledAroundTheRegistration() {
        Steps steps = new Steps();
        contexts.withBean(Steps.class, () -> steps).withBean(OtherLibrary.class).run(context -> {
            assertThat(steps.calls).containsExactly("before start", "after start");
            eventually()
                    .untilAsserted(() -> assertThat(orders())
                            .singleElement()
                            .returns(Map.of("before start", "done", "after start", "done"), ServiceInstance::metadata));
        });
        assertThat(steps.calls).containsExactly("before start", "after start", "before stop", "after stop");
    }

    @FunctionalInterface
    private interface Preparation extends ApplicationListener<InstancePreRegisteredEvent> {}

    /** Records each step in a list and in the metadata. */
    private static final class Steps implements RegistrationLifecycle<Registration> {

        private final List<String> calls = new CopyOnWriteArrayList<>();

        private void recordStep(String step, Registration registration) {
            calls.add(step);
            metadata(registration).put(step, "done");
        }

        @Override
        public void postProcessBeforeStartRegister(Registration registration) {
            recordStep("before start", registration);
        }

        @Override
        public void postProcessAfterStartRegister(Registration registration) {
            recordStep("after start", registration);
        }

        @Override
        public void postProcessBeforeStopRegister(Registration registration) {
            recordStep("before stop", registration);
        }

        @Override
        public void postProcessAfterStopRegister(Registration registration) {
            recordStep("after stop", registration);
        }
    }

    /** Handles only the registration type of another library. */
    private static final class OtherLibrary implements RegistrationLifecycle<OtherRegistration> {

        @Override
        public void postProcessBeforeStartRegister(OtherRegistration registration) {}

        @Override
        public void postProcessAfterStartRegister(OtherRegistration registration) {}

        @Override
        public void postProcessBeforeStopRegister(OtherRegistration registration) {}

        @Override
        public void postProcessAfterStopRegister(OtherRegistration registration) {}
    }

    private interface OtherRegistration extends Registration {}
}
