package io.distsync;

import static io.distsync.Nodes.failureOf;
import static io.distsync.Nodes.join;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.ScriptedBackend.Held;
import io.distsync.error.NotAppliedException;
import io.distsync.version.Version;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests that the failure of one operation does not affect the other operations of its batch. */
class BatchIsolationTest extends ScriptedStoreTestBase {

    record OldItem(String name) {}

    record OldCart(List<OldItem> items) {}

    record NewItem(String name, int quantity) {}

    record NewCart(List<NewItem> items) {}

    @Test
    void compareAndSetThatWouldDropAnUnknownPropertyFailsAlone() {
        String name = nodes.newName();
        nodes.open().map(Topic.of(name, NewCart.class)).put("cart", new NewCart(List.of(new NewItem("tea", 2))));
        SyncMap<OldCart> carts = nodes.open().map(Topic.of(name, OldCart.class));
        Version version = carts.get("cart").orElseThrow().version();
        OldCart replacement = new OldCart(List.of(new OldItem("milk"), new OldItem("sugar")));
        Held held = new Held();
        connection().next(held);
        CompletableFuture<?> inFlight = carts.putAsync("first", replacement);
        CompletableFuture<?> lossy = carts.compareAndSetAsync("cart", version, replacement);
        CompletableFuture<Versioned<OldCart>> sameBatch = carts.putAsync("other", replacement);

        held.release();

        join(inFlight);
        assertThat(failureOf(() -> lossy))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("quantity");
        assertThat(join(sameBatch).value()).isEqualTo(replacement);
        assertThat(carts.get("cart").orElseThrow().version()).isEqualTo(version);
    }
}
