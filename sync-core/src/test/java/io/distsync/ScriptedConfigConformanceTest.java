package io.distsync;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.config.ConfigChange;
import io.distsync.config.ConfigConformance;
import io.distsync.config.ConfigDocument;
import io.distsync.config.SyncConfig;
import org.junit.jupiter.api.Test;

/** Runs the configuration suite on a {@link ScriptedBackend}, which can delay feeds and break connections. */
class ScriptedConfigConformanceTest extends ConfigConformance {

    @Override
    protected ServiceFixture createFixture() {
        return new ScriptedFixture();
    }

    @Test
    void writeAfterAReadOrAWriteNeedsNoRead() {
        try (ServiceFixture fixture = createFixture()) {
            ScriptedBackend backend = (ScriptedBackend) fixture.connect();
            try (SyncService service =
                            fixture.configure(SyncService.builder(backend)).build();
                    SyncConfig config = SyncConfig.builder(service, "orders").build()) {
                ConfigDocument empty = config.read("default");
                int reads = backend.reads();

                ConfigDocument first =
                        config.write(ConfigChange.of(empty).set("a", "1")).document();
                config.write(ConfigChange.of(first).set("b", "2"));

                assertThat(backend.reads()).isEqualTo(reads);
                assertThat(config.read("default").values()).containsOnlyKeys("a", "b");
            }
        }
    }
}
