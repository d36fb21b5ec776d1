package io.distsync.boot.autoconfigure.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class UnreadyInstanceWatchTest {

    @Test
    void onlyAnUninterruptedRefusalIsReportedAndOnlyOnce(CapturedOutput output) {
        VirtualTime time = new VirtualTime();
        AtomicBoolean isUnready = new AtomicBoolean();
        new UnreadyInstanceWatch(isUnready::get, time).start();

        for (int i = 0; i < 4; i++) {
            isUnready.set(i % 2 == 0);
            time.advance(Duration.ofSeconds(4));
        }
        assertThat(output).doesNotContain("health-check.path");

        isUnready.set(true);
        time.advance(Duration.ofMinutes(1));
        assertThat(output.getAll()).containsOnlyOnce("health-check.path");
    }
}
