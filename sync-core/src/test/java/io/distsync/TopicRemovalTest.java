package io.distsync;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.StoreAdmin;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the parts of a removal that do not depend on the backend. */
class TopicRemovalTest {

    private static final Topic<String> CART = Topic.of("cart:42", String.class);

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final SyncService service = SyncService.using(store);

    @BeforeEach
    void write() {
        service.map(CART).put("tea", "green");
    }

    @AfterEach
    void close() {
        service.close();
        store.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock:a", "events:a", "sync.fences"})
    void topicOfTheLibraryIsRefused(String name) {
        assertThatThrownBy(() -> service.removeTopic(CART.withName(name)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(name);
    }

    @Test
    void backendThatCannotPurgeDeletesNothing() {
        service.send(CART, "state");
        try (SyncService limited = SyncService.using(new ForwardingSyncBackend(store) {
            @Override
            public Optional<StoreAdmin> admin() {
                return Optional.empty();
            }
        })) {
            assertThatThrownBy(() -> limited.removeTopic(CART)).isInstanceOf(RejectedException.class);
        }

        assertThat(service.fetchLatest(CART)).isPresent();
    }

    @Test
    void writeBeforeThePurgeIsRemovedToo() {
        try (SyncService remover = afterEachRead(count -> {
            if (count == 2) {
                service.map(CART).put("milk", "late");
            }
        })) {
            remover.removeTopic(CART);
        }

        assertThat(service.map(CART).get("milk")).isEmpty();
    }

    @Test
    void steadyWriterEndsTheRemovalWithAnUnknownOutcome() {
        try (SyncService remover = afterEachRead(count -> service.map(CART).put("item " + count, "late"))) {
            assertThatThrownBy(() -> remover.removeTopic(CART))
                    .isInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining("keep writing");
        }
    }

    @Test
    void nodeForgetsTheTopic() {
        service.removeTopic(CART);

        eventually().untilAsserted(() -> {
            System.gc();
            assertThat(service.findTopic(CART.name())).isEmpty();
        });
    }

    private SyncService afterEachRead(IntConsumer action) {
        AtomicInteger reads = new AtomicInteger();
        return SyncService.using(new ForwardingSyncBackend(store) {
            @Override
            public CompletionStage<Page> read(String topic, Selection selection) {
                return super.read(topic, selection)
                        .whenComplete((page, failure) -> action.accept(reads.incrementAndGet()));
            }
        });
    }
}
