package io.distsync;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.internal.backend.SimulatedConnection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntUnaryOperator;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogRetentionTest {

    private static final Topic<String> TOPIC = Topic.of("page", String.class);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void largeValuesShortenTheLog(boolean serializes) {
        assertThat(retentions(serializes, TOPIC, builder -> builder, write -> 100_000))
                .containsExactly(1_000L, 256L);
    }

    @Test
    void choiceOutlivesTheRuntimeOfATopicWithAnIdleExpiry() {
        IntUnaryOperator collecting = write -> {
            if (write % 100 == 99) {
                System.gc();
            }
            return 100_000;
        };

        assertThat(retentions(false, TOPIC.withIdleExpiry(Duration.ofHours(1)), builder -> builder, collecting))
                .containsExactly(1_000L, 256L);
    }

    @Test
    void oneLargeWriteChangesNothing() {
        assertThat(retentions(true, TOPIC, builder -> builder, write -> write == 0 ? 1_000_000 : 10))
                .containsExactly(1_000L);
    }

    @Test
    void runsOfSmallValuesDoNotMakeTheChoiceFlap() {
        assertThat(retentions(true, TOPIC, builder -> builder, write -> write % 150 < 60 ? 150_000 : 10))
                .containsExactly(1_000L, 256L);
    }

    @Test
    void retentionOfTheApplicationStays() {
        Retention chosen = Retention.changes(1_000);

        assertThat(retentions(false, TOPIC.withRetention(chosen), builder -> builder, write -> 100_000))
                .containsExactly(1_000L);
        assertThat(retentions(false, TOPIC, builder -> builder.defaultRetention(chosen), write -> 100_000))
                .containsExactly(1_000L);
    }

    /** Returns each retention that 320 writes have switched to. */
    private static List<Long> retentions(
            boolean serializes,
            Topic<String> topic,
            UnaryOperator<SyncService.Builder> settings,
            IntUnaryOperator sizes) {
        List<Long> switches = new CopyOnWriteArrayList<>();
        try (LocalSyncBackend store = LocalSyncBackend.create();
                SimulatedConnection connection = new SimulatedConnection(store, Duration.ZERO)) {
            SyncBackend recording = new ForwardingSyncBackend(serializes ? connection : store) {
                @Override
                public CompletionStage<CommitResult> commit(Commit commit) {
                    long changes = commit.options().retention().changes();
                    if (switches.isEmpty() || switches.get(switches.size() - 1) != changes) {
                        switches.add(changes);
                    }
                    return super.commit(commit);
                }
            };
            try (SyncService service =
                    settings.apply(SyncService.builder(recording)).build()) {
                for (int write = 0; write < 320; write++) {
                    service.send(topic, "x".repeat(sizes.applyAsInt(write)));
                }
            }
        }
        return switches;
    }
}
