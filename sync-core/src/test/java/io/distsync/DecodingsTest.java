package io.distsync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.local.LocalSyncBackend;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts how often an update decodes a mutable value. */
class DecodingsTest {

    private static final AtomicInteger DECODINGS = new AtomicInteger();
    private static final Topic<Basket> TOPIC =
            Topic.of("basket", Basket.class).withInitial(() -> new Basket(new ArrayList<>()));

    record Item(String name, int count) {}

    record Basket(List<Item> items) {

        Basket {
            DECODINGS.incrementAndGet();
        }

        Basket add() {
            items.add(new Item("item", items.size()));
            return this;
        }
    }

    @AutoClose
    private final LocalSyncBackend store = LocalSyncBackend.create();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void updateDecodesOnce(boolean isRemote) {
        try (SyncService service = SyncService.using(isRemote ? new RemoteBackend(store) : store)) {
            service.optimisticUpdate(TOPIC, Basket::add);
            DECODINGS.set(0);

            IntStream.range(0, 100).forEach(i -> service.optimisticUpdate(TOPIC, Basket::add));

            assertThat(DECODINGS)
                    .as("with one more after each garbage collection")
                    .hasValueBetween(100, 120);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyOneCallerReceivesTheCheckedCopy(boolean isRemote) {
        try (SyncService service = SyncService.using(isRemote ? new RemoteBackend(store) : store)) {
            service.optimisticUpdate(TOPIC, Basket::add);

            assertThatThrownBy(() -> service.optimisticUpdate(TOPIC, basket -> {
                        basket.add();
                        throw new IllegalStateException("after a change in place");
                    }))
                    .hasMessageContaining("in place");
            service.optimisticUpdate(TOPIC, Basket::add);

            assertThat(service.fetchLatest(TOPIC).orElseThrow().value().items()).hasSize(2);
        }
    }
}
