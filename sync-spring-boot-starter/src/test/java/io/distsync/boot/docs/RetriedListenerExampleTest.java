package io.distsync.boot.docs;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.SyncListener;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncListenerAutoConfiguration;
import io.distsync.internal.backend.SimulatedConnection;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;

/** Runs the retried listener of docs/state/errors.md beside a second node. */
@ExtendWith(OutputCaptureExtension.class)
class RetriedListenerExampleTest {

    record Display(List<String> attempts) {

        void show(String banner) {
            attempts.add(banner);
            if (banner.equals("broken") || (banner.equals("flaky") && Collections.frequency(attempts, banner) < 2)) {
                throw new IllegalStateException("cannot show " + banner);
            }
        }
    }

    @EnableResilientMethods
    static class Resilience {}

    static class Banners {

        private final Display display;

        Banners(Display display) {
            this.display = display;
        }

        @Retryable(maxRetries = 2, delay = 100, multiplier = 2)
        @SyncListener(topic = "banner")
        public void changed(String banner) {
            display.show(banner);
        }
    }

    @Test
    void laterChangesWaitForTheRetriesAndOnlyTheLastFailureIsLogged(CapturedOutput output) {
        Display display = new Display(new CopyOnWriteArrayList<>());
        try (SyncBackend store = LocalSyncBackend.create();
                SyncService other = SyncService.using(store)) {
            new ApplicationContextRunner()
                    .withConfiguration(
                            AutoConfigurations.of(SyncAutoConfiguration.class, SyncListenerAutoConfiguration.class))
                    .withUserConfiguration(Resilience.class)
                    .withBean(SyncBackend.class, () -> new SimulatedConnection(store, Duration.ofMillis(1)))
                    .withBean(Banners.class, display)
                    .run(context -> {
                        for (String banner : List.of("flaky", "broken", "fine")) {
                            other.send(Topic.of("banner", String.class), banner);
                        }

                        eventually().until(() -> display.attempts().contains("fine"));
                    });
        }

        assertThat(display.attempts()).containsExactly("flaky", "flaky", "broken", "broken", "broken", "fine");
        assertThat(output).contains("cannot show broken").doesNotContain("cannot show flaky");
    }
}
