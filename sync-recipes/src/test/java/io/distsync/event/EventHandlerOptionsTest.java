package io.distsync.event;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class EventHandlerOptionsTest {

    private final EventHandlerOptions defaults = EventHandlerOptions.fromNow();

    @Test
    void onlyAHandlerThatWouldStopRetriesForADay() {
        assertThat(defaults.processing().retryTime()).isEqualTo(Duration.ofDays(1));
        assertThat(defaults.withFailurePolicy(FailurePolicy.PARK).processing().retryTime())
                .isEqualTo(Duration.ofSeconds(30));
    }

    @Test
    void explicitRetryTimeSurvivesOtherOptions() {
        EventHandlerOptions options = defaults.withRetryTime(Duration.ofSeconds(30))
                .withFailurePolicy(FailurePolicy.STOP)
                .withFilter(EventFilter.all());

        assertThat(options.processing().retryTime()).isEqualTo(Duration.ofSeconds(30));
    }
}
