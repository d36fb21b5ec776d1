package io.distsync.registry;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import org.junit.jupiter.api.Test;

class RegistryStatusTest {

    @Test
    void viewsAndRegistrationsAreKnownUntilTheyEnd() {
        try (SyncService service = SyncService.local();
                SyncRegistry registry = SyncRegistry.using(service)) {
            assertThat(registry.views()).isEmpty();
            ServiceView view = registry.instances("orders");
            Registration registration = registry.register(ServiceInstance.of("orders", "10.0.0.7", 8080));

            assertThat(registry.views()).containsOnlyKeys("orders").containsValue(view);
            assertThat(registry.registrations()).containsExactly(registration);

            registration.close();
            eventually().until(() -> registry.registrations().isEmpty());
        }
    }
}
