package io.distsync.boot.web;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncMap;
import io.distsync.Topic;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.SyncFlux;
import io.distsync.error.SkippedChangesException;
import io.distsync.error.UndecodableStateException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.test.StepVerifier;

class SyncFluxMapTest {

    private static final Topic<String> TOPIC = Topic.of("users", String.class);

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final Node node = new Node(store);
    private final SyncMap<String> map = node.service.map(TOPIC);
    private final Flux<List<String>> changes = SyncFlux.changes(map)
            .map(commit -> commit.stream()
                    .map(change -> change.key() + "=" + change.versioned().value())
                    .toList());

    @AfterEach
    void close() {
        node.close();
        store.close();
    }

    @Test
    void emitsTheEntriesAndThenEachCommitUntilTheMapIsClosed() {
        map.put("b", "2");
        map.put("a", "1");

        StepVerifier.create(changes)
                .expectNext(List.of("a=1", "b=2"))
                .then(() -> map.commit(commit -> commit.put("c", "3").delete("a")))
                .expectNext(List.of("c=3", "a=null"))
                .then(map::close)
                .expectComplete()
                .verify(BOUND);
    }

    @Test
    void cancellationReleasesTheReplica() {
        assertThat(changes.blockFirst(BOUND)).isEmpty();

        eventually().until(() -> node.subscriptions() == 0);
    }

    @Test
    void subscriberBehindTheBufferFails() {
        StepVerifier.create(changes, 1)
                .expectNext(List.of())
                .then(() -> {
                    for (int i = 0; i < 300; i++) {
                        map.put("a", "" + i);
                    }
                })
                .thenRequest(1)
                .expectErrorSatisfies(error -> assertThat(error)
                        .isInstanceOfSatisfying(SkippedChangesException.class, gap -> {
                            assertThat(gap.from().revision()).isZero();
                            assertThat(gap.to())
                                    .isEqualTo(map.get("a").orElseThrow().version());
                        }))
                .verify(BOUND);
    }

    @Test
    void undecodableValueFailsAsAChangeAndAsAnEntry() {
        StepVerifier.create(changes)
                .expectNext(List.of())
                .then(() -> node.storeUndecodable(TOPIC, "a"))
                .expectError(UndecodableStateException.class)
                .verify(BOUND);
        StepVerifier.create(changes)
                .expectError(UndecodableStateException.class)
                .verify(BOUND);
    }
}
