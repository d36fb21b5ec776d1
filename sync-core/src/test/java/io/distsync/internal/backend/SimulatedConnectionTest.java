package io.distsync.internal.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.BackendInfo;
import io.distsync.backend.Change;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.FeedState;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Scope;
import io.distsync.backend.Subscription;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.error.ServiceClosedException;
import io.distsync.testsupport.api.InheritedMethods;
import io.distsync.time.VirtualTime;
import io.distsync.version.Version;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class SimulatedConnectionTest {

    private static final Duration DELAY = Duration.ofMillis(1);

    private final VirtualTime time = new VirtualTime();
    private final List<String> events = new ArrayList<>();

    @AutoClose
    private final LocalSyncBackend store =
            LocalSyncBackend.builder().maxPayloadBytes(100).build();

    private final SimulatedConnection connection = new SimulatedConnection(store, DELAY, time);

    record Untyped(Object value) {}

    @Test
    void replyArrivesAfterTheDelayAndBeforeTheFeed() {
        follow();
        CompletableFuture<CommitResult> reply = put();
        CompletableFuture<Void> delivered = connection.whenDelivered();
        assertThat(reply).isNotDone();

        time.advance(DELAY);
        assertThat(reply).isCompleted();
        assertThat(delivered).isNotDone();
        assertThat(events).isEmpty();

        time.advance(DELAY);
        assertThat(delivered).isCompleted();
        assertThat(events).containsExactly("snapshot", "CURRENT", "changes");
    }

    @Test
    void onlyKnownMethodsBypassTheDelay() {
        assertThat(InheritedMethods.of(SimulatedConnection.class))
                .containsExactly("admin", "origin", "readClock", "unwrap");
    }

    @Test
    void localStoreStillDeclaresASingleProcess() {
        assertThat(connection.info().details()).containsEntry(BackendInfo.SINGLE_PROCESS, "true");
    }

    @Test
    void closedSubscriptionDropsEventsInTransit() {
        follow().close();

        time.advance(DELAY.multipliedBy(2));

        assertThat(events).isEmpty();
    }

    @Test
    void closeDeliversOutstandingRepliesAndRefusesRequests() {
        CompletableFuture<CommitResult> reply = put();

        connection.close();

        assertThat(reply).isCompleted();
        assertThat(put())
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(ServiceClosedException.class);
    }

    @Test
    void valuesAreStoredAsBytesOfLimitedSize() {
        Topic<Untyped> topic = Topic.of("untyped", Untyped.class);
        try (SimulatedConnection threaded = new SimulatedConnection(store, DELAY);
                SyncService service = SyncService.using(threaded)) {
            service.send(topic, new Untyped(new BigDecimal("10.10")));

            assertThat(service.fetchLatest(topic).orElseThrow().value()).isEqualTo(new Untyped(10.1));
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> service.send(topic, new Untyped("x".repeat(100))))
                    .withMessageContaining("sync.max-payload-size");
        }
    }

    private CompletableFuture<CommitResult> put() {
        List<Mutation> put = List.of(Mutation.put("key", Payload.ofInteger(1)));
        return connection
                .commit(Commit.of("topic", new RequestId(1, 1), Version.ABSENT, List.of(), put))
                .toCompletableFuture();
    }

    private Subscription follow() {
        return connection.follow("topic", Version.ABSENT, Scope.entries(), new ChangeListener() {
            @Override
            public void onSnapshot(Page page) {
                events.add("snapshot");
            }

            @Override
            public void onChanges(List<Change> changes) {
                events.add("changes");
            }

            @Override
            public void onReset(Version from, Version to) {
                events.add("reset");
            }

            @Override
            public void onState(FeedState state) {
                events.add(state.name());
            }
        });
    }
}
