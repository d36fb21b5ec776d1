package io.distsync.boot.stock.docs;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncListenerAutoConfiguration;
import io.distsync.internal.backend.SimulatedConnection;
import io.distsync.testsupport.tier.SlowTest;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Runs the map of the README on two nodes. */
@ExtendWith(OutputCaptureExtension.class)
@SlowTest
class StockTest {

    @Test
    void moveChangesBothEntries() {
        try (SyncService service = SyncService.local()) {
            SyncMap<Stock.Item> items = service.map(Stock.Item.class);
            Stock stock = new Stock(items);
            stock.add("store/tea", 5);

            stock.move("store/tea", "shelf/tea", 2);

            assertThat(items.asMap())
                    .containsOnly(entry("store/tea", new Stock.Item(3)), entry("shelf/tea", new Stock.Item(2)));
        }
    }

    @Test
    void nodesShareTheMapAndHearItsChanges(CapturedOutput output) {
        try (LocalSyncBackend store = LocalSyncBackend.create()) {
            ApplicationContextRunner nodes = new ApplicationContextRunner()
                    .withConfiguration(
                            AutoConfigurations.of(SyncAutoConfiguration.class, SyncListenerAutoConfiguration.class))
                    .withBean(SyncBackend.class, () -> new SimulatedConnection(store, Duration.ofMillis(3)))
                    .withUserConfiguration(Stock.class);

            nodes.run(one -> nodes.run(other -> {
                one.getBean(Stock.class).add("tea", 2);
                other.getBean(Stock.class).add("tea", 3);
                one.getBean(SyncService.class).map(Stock.Item.class).remove("tea");

                eventually()
                        .untilAsserted(
                                () -> assertThat(output.getOut().lines().filter(line -> line.startsWith("tea: ")))
                                        .hasSize(6)
                                        .containsOnly("tea: Item[count=2]", "tea: Item[count=5]", "tea: removed"));
            }));
        }
        assertThat(output).doesNotContain("WARN");
    }
}
