package io.distsync;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.internal.backend.SimulatedConnection;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Tests the calls of {@code asMap()} whose replies are lost or late. */
class ReconnectedWritesTest {

    private static final Topic<String> TOPIC = Topic.of("names", String.class);

    private final AtomicBoolean breaks = new AtomicBoolean();

    @Test
    void brokenConnectionFailsNoWriteOfAnExistingKey() {
        try (LocalSyncBackend store = LocalSyncBackend.create();
                SimulatedConnection connection = new SimulatedConnection(store, Duration.ZERO);
                SyncService other = SyncService.using(connection);
                SyncService node = SyncService.builder(new Breaking(connection))
                        .timeout(BOUND)
                        .build()) {
            other.map(TOPIC).putAll(Map.of("ada", "Ada", "bob", "Bob"));
            ConcurrentMap<String, String> names = node.map(TOPIC).asMap();

            breaks.set(true);
            assertThat(names.put("ada", "new")).isEqualTo("Ada");
            breaks.set(true);
            assertThat(names.putIfAbsent("bob", "new")).isEqualTo("Bob");

            assertThat(breaks).isFalse();
            assertThat(names).isEqualTo(Map.of("ada", "new", "bob", "Bob"));
        }
    }

    @Test
    void loadThatHasSeenARemovalIsStoredAlthoughTheReplyOfTheRemovalIsLate() {
        CompletableFuture<Void> replies = new CompletableFuture<>();
        try (LocalSyncBackend store = LocalSyncBackend.create();
                SimulatedConnection connection = new SimulatedConnection(store, Duration.ZERO);
                SyncService other = SyncService.using(connection);
                SyncService node = SyncService.using(new ForwardingSyncBackend(connection) {
                    @Override
                    public CompletionStage<CommitResult> commit(Commit commit) {
                        return super.commit(commit).thenCombine(replies, (reply, released) -> reply);
                    }
                })) {
            other.map(TOPIC).put("ada", "old");
            ConcurrentMap<String, String> names = node.map(TOPIC).asMap();
            var removal = node.map(TOPIC).removeAsync("ada");
            eventually().until(() -> other.map(TOPIC).get("ada").isEmpty());

            names.computeIfAbsent("ada", key -> {
                replies.complete(null);
                assertThat(removal).succeedsWithin(BOUND);
                return "new";
            });

            assertThat(names).containsEntry("ada", "new");
        }
    }

    private final class Breaking extends ForwardingSyncBackend {

        Breaking(SimulatedConnection connection) {
            super(connection);
        }

        @Override
        public CompletionStage<CommitResult> commit(Commit commit) {
            return breaks.getAndSet(false)
                    ? CompletableFuture.failedFuture(new OutcomeUnknownException("the connection broke"))
                    : super.commit(commit);
        }
    }
}
