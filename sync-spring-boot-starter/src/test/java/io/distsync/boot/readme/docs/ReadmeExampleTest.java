package io.distsync.boot.readme.docs;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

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

/** Runs the example of the README on two nodes. */
@ExtendWith(OutputCaptureExtension.class)
@SlowTest
class ReadmeExampleTest {

    @Test
    void nodesShareTheCountAndHearEachVisit(CapturedOutput output) {
        try (LocalSyncBackend store = LocalSyncBackend.create()) {
            ApplicationContextRunner nodes = new ApplicationContextRunner()
                    .withConfiguration(
                            AutoConfigurations.of(SyncAutoConfiguration.class, SyncListenerAutoConfiguration.class))
                    .withBean(SyncBackend.class, () -> new SimulatedConnection(store, Duration.ofMillis(3)))
                    .withUserConfiguration(VisitsController.class);

            nodes.run(one -> nodes.run(other -> {
                VisitsController first = one.getBean(VisitsController.class);
                VisitsController second = other.getBean(VisitsController.class);

                assertThat(first.visit().count()).isEqualTo(1);
                assertThat(second.visit().count()).isEqualTo(2);

                eventually().untilAsserted(() -> {
                    assertThat(first.read().count()).isEqualTo(2);
                    assertThat(output.getOut().lines().filter(line -> line.matches("Visits: [12]")))
                            .containsExactlyInAnyOrder("Visits: 1", "Visits: 1", "Visits: 2", "Visits: 2");
                });
            }));
        }
        assertThat(output).doesNotContain("WARN");
    }
}
