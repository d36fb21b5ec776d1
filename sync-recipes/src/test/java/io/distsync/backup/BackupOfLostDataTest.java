package io.distsync.backup;

import static io.distsync.backup.DirectStore.PLAIN;
import static io.distsync.backup.DirectStore.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.History;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.StoreAdmin;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TimedPage;
import io.distsync.backend.TopicDetails;
import io.distsync.error.NotAppliedException;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.version.Version;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@SlowTest
class BackupOfLostDataTest extends BackupTestBase {

    @ParameterizedTest(name = "{0} later commits")
    @ValueSource(ints = {0, 1, 2, 3})
    @DisplayName("K2: a backup fails if the store loses its data, even if the application writes the topics again")
    void lossOfTheDataFailsTheBackup(int laterCommits) {
        for (int i = 100; i < 300; i++) {
            from.write("t" + i, put("a", "old"), put("b", "old"));
            for (int commit = 0; commit < laterCommits; commit++) {
                to.write("t" + i, put("a", "new"));
            }
        }

        assertThatThrownBy(() -> backUp(losingItsDataAt("t116")))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("has lost data");
        assertThat(file.getParent()).isEmptyDirectory();
    }

    @Test
    void lossIsNoticedAmongManyTopics() {
        IntStream.range(10_000, 13_000).forEach(i -> from.write("t" + i, put("", "1")));

        assertThatThrownBy(() -> backUp(losingItsDataAt("t12900"))).hasMessageContaining("has lost data");
    }

    @Test
    void lossIsNoticedBeforeAnyAffectedTopicIsCopied() {
        from.write("orders", put("", "1"));

        assertThatThrownBy(() -> backUp(losingItsDataAt("orders"))).hasMessageContaining("has lost data");
    }

    @Test
    void droppedIdleTopicAndTrimmedLogAreNoLoss() throws IOException {
        from.write("idle", PLAIN.withIdleMillis(1_000), List.of(put("", "{}")));
        from.write("trimmed", put("", "{}"));
        from.write("z", put("", "{}"));

        backUp(InterceptedBackend.before(source, "peek", "z", count -> {
            from.fill("trimmed", PLAIN, 2_000, "2");
            time.advance(Duration.ofMinutes(10));
        }));

        assertThat(from.topics()).containsExactly("trimmed", "z");
        assertThat(SyncBackups.verify(file).topics()).isEqualTo(3);
    }

    /** Returns the source, whose topics are those of the target once the backup has reached the given topic. */
    private SyncBackend losingItsDataAt(String firstLost) {
        return new InterceptedBackend(source, (operation, topic, request) -> request.get()) {
            private SyncBackend store = source;
            private boolean copying;

            @Override
            public CompletionStage<Page> peek(String topic, Selection selection, int maxBytes) {
                copying = true; // The copy starts with a read of the marker of a restore.
                return current().peek(topic, selection, maxBytes);
            }

            private StoreAdmin current() {
                return store.admin().orElseThrow();
            }

            @Override
            public CompletionStage<Optional<TopicDetails>> describe(String topic) {
                store = copying && topic.equals(firstLost) ? target : store;
                return current().describe(topic);
            }

            @Override
            public CompletionStage<TimedPage> peekTimed(String topic, Selection selection, int maxBytes) {
                return current().peekTimed(topic, selection, maxBytes);
            }

            @Override
            public CompletionStage<History> history(String topic, Version after, int limit) {
                return store.history(topic, after, limit);
            }
        };
    }
}
