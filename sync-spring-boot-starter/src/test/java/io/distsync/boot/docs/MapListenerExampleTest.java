package io.distsync.boot.docs;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.SyncTopic;
import io.distsync.backend.Change;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.SyncListener;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncListenerAutoConfiguration;
import io.distsync.internal.backend.SimulatedConnection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.stereotype.Component;

/** Runs the map listener of docs/state/listeners.md beside a second node. */
class MapListenerExampleTest {

    @SyncTopic("carts")
    record Cart(int items) {}

    interface CartDisplay {
        void show(String text);
    }

    @Component
    record Carts(SyncMap<Cart> carts, CartDisplay display) {

        void save(String user, Cart cart) {
            carts.put(user, cart);
        }

        @SyncListener(prefix = "eu/")
        void changed(String key, @Nullable Cart cart, Change.Cause cause) {
            show(key + ": " + (cart == null ? cause : cart));
        }

        private void show(String text) {
            display.show(text);
        }
    }

    @Test
    void methodReceivesTheChangesOfBothNodes() {
        List<String> shown = new CopyOnWriteArrayList<>();
        try (SyncBackend store = LocalSyncBackend.create();
                SyncBackend connection = new SimulatedConnection(store, Duration.ofMillis(1));
                SyncService other = SyncService.using(connection)) {
            new ApplicationContextRunner()
                    .withConfiguration(
                            AutoConfigurations.of(SyncAutoConfiguration.class, SyncListenerAutoConfiguration.class))
                    .withBean(SyncBackend.class, () -> new SimulatedConnection(store, Duration.ofMillis(1)))
                    .withBean(CartDisplay.class, () -> shown::add)
                    .withBean(Carts.class)
                    .run(context -> {
                        Carts carts = context.getBean(Carts.class);
                        carts.save("us/bob", new Cart(1));
                        carts.save("eu/ann", new Cart(2));
                        eventually().until(() -> !shown.isEmpty());

                        other.map(carts.carts().topic()).remove("eu/ann");

                        eventually().until(() -> shown.size() > 1);
                        assertThat(shown).containsExactly("eu/ann: Cart[items=2]", "eu/ann: DELETE");
                    });
        }
    }
}
