package io.distsync.boot.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Selection;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.docs.ShopSettings.Settings;
import io.distsync.version.Version;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Runs the first example in docs/state/types.md, next to a node with an older type. */
class ShopSettingsTest {

    private static final Topic<OldSettings> OLD = Topic.of("shop-settings", OldSettings.class);

    record OldSettings(String currency) {}

    @AutoClose
    private final ExampleNodes nodes = new ExampleNodes();

    private final ApplicationContextRunner application = nodes.contexts()
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class))
            .withPropertyValues("sync.timeout=60s")
            .withBean(ShopSettings.class);

    @Test
    void valueIsStoredUnderTheAnnotatedName() {
        application.run(context -> context.getBean(ShopSettings.class).limitItems(5));

        assertThat(storedJson()).isEqualTo("{\"currency\":\"EUR\",\"max\":5}");
    }

    @Test
    void missingPropertyComesFromTheInitialValue() {
        nodes.node().send(OLD, new OldSettings("USD"));

        application.run(context -> {
            Settings current = context.getBean(ShopSettings.class).current();
            assertThat(current).isEqualTo(new Settings("USD", 20));
        });
    }

    @Test
    void oldNodeKeepsAnUnknownPropertyUntilItPuts() {
        application.run(context -> context.getBean(ShopSettings.class).limitItems(5));
        SyncService old = nodes.node();

        Version seen = old.sync(OLD).update(current -> new OldSettings("USD")).version();
        assertThat(storedJson()).isEqualTo("{\"currency\":\"USD\",\"max\":5}");

        old.compareAndSet(OLD, seen, new OldSettings("GBP"));
        assertThat(storedJson()).isEqualTo("{\"currency\":\"GBP\",\"max\":5}");

        old.sync(OLD).put(new OldSettings("CHF"));
        assertThat(storedJson()).isEqualTo("{\"currency\":\"CHF\"}");
    }

    private String storedJson() {
        var page = nodes.connect()
                .read(OLD.name(), Selection.keys(""))
                .toCompletableFuture()
                .join();
        return new String(page.entries().get(0).payload().bytes(), UTF_8);
    }
}
