package io.distsync.docs;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.CasResult;
import io.distsync.DistributedSync;
import io.distsync.LeaseOptions;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.SyncTopic;
import io.distsync.Topic;
import io.distsync.Versioned;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs the examples in docs/state/entries.md. {@link DocumentationTest} checks that both copies match. */
class EntryExamplesTest {

    private final ExampleCluster cluster = new ExampleCluster();
    private final SyncService service = cluster.node();
    private final List<Object> shown = new CopyOnWriteArrayList<>();

    @SyncTopic("carts")
    static class Cart {
        public List<String> items = new ArrayList<>();

        Cart add(String item) {
            items.add(item);
            return this;
        }
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void cart() {
        cluster.node().map(Topic.of(Cart.class)).update("ada", cart -> cart.add("tea"));

        SyncMap<Cart> carts = service.map(Cart.class);
        carts.update("ada", cart -> cart.add("milk"), LeaseOptions.ttl(Duration.ofDays(7)));
        Cart current = carts.get("ada").map(Versioned::value).orElseGet(Cart::new);

        assertThat(current.items).containsExactly("tea", "milk");
        assertThat(cluster.stored(carts)).usingRecursiveComparison().isEqualTo(Map.of("ada", current));
    }

    @Test
    void claim() {
        Topic<Integer> discounts = Topic.of("vouchers", Integer.class);
        Topic<String> statuses = Topic.of("orders", String.class);
        String code = "spring";
        String id = "4711";
        service.map(discounts).put(code, 10);
        service.map(statuses).put(id, "paid");

        for (SyncService node : List.of(cluster.node(), service)) {
            SyncMap<Integer> vouchers = node.map(discounts);
            SyncMap<String> orders = node.map(statuses);

            Integer discount = vouchers.asMap().remove(code); // null if it was already redeemed

            Versioned<String> before = orders.getAndUpdate(id, status -> status.equals("paid") ? "shipping" : status);
            boolean isMine = before.value().equals("paid");

            shown.add(discount + " " + isMine);
        }

        assertThat(shown).containsExactly("10 true", "null false");
    }

    @Test
    void session() {
        SyncMap<String> remote = cluster.node().map(Topic.of("sessions", String.class));
        remote.put("valid", "ada");
        SyncMap<String> sessions = service.map(remote.topic());

        for (String token : List.of("valid", "expired")) {
            boolean isLoggedIn = sessions.expire(token, Duration.ofMinutes(30));
            show(isLoggedIn);
        }

        assertThat(shown).containsExactly(true, false);
        assertThat(cluster.stored(sessions)).containsOnlyKeys("valid");
    }

    @Test
    void room() {
        SyncMap<Integer> rooms = service.map(Topic.of("rooms", Integer.class));
        joinAndLeave(rooms);
        assertThat(cluster.stored(rooms)).isEmpty();

        cluster.node().map(rooms.topic()).put("lobby", 1);
        joinAndLeave(rooms);
        assertThat(cluster.stored(rooms)).isEqualTo(Map.of("lobby", 1));
    }

    private static void joinAndLeave(SyncMap<Integer> rooms) {
        rooms.compute("lobby", members -> Optional.of(members.orElse(0) + 1));
        rooms.compute("lobby", members -> members.map(count -> count - 1).filter(count -> count > 0));
    }

    @Test
    void featureFlag() {
        SyncMap<Boolean> remote = cluster.node().map(Topic.of("flags", Boolean.class));
        remote.put("new-checkout", true);

        SyncMap<Boolean> flags = service.map(Topic.of("flags", Boolean.class).withInitial(() -> false));
        DistributedSync<Boolean> newCheckout = flags.sync("new-checkout");
        show(newCheckout.get() ? "new checkout" : "old checkout");

        assertThat(shown).containsExactly("new checkout");
        remote.remove("new-checkout");
        eventually().until(() -> !newCheckout.get());
    }

    @Test
    void idempotencyKey() {
        order(service, "request-1", "order-1");
        order(cluster.node(), "request-1", "order-2");

        assertThat(shown).containsExactly("created order-1", "already created order-1");
    }

    private void order(SyncService service, String requestId, String orderId) {
        SyncMap<String> requests = service.map(Topic.of("requests", String.class));
        CasResult<String> first = requests.putIfAbsent(requestId, orderId, LeaseOptions.ttl(Duration.ofDays(1)));
        show((first.isCommitted() ? "created " : "already created ")
                + first.current().value());
    }

    @Test
    void rateLimit() {
        List<SyncService> nodes = List.of(service, cluster.node());

        assertThat(IntStream.range(0, 15)
                        .filter(i -> retryAfter(nodes.get(i % 2), "ada").isEmpty()))
                .hasSize(10);
        assertThat(retryAfter(service, "ada").orElseThrow()).isBetween(1L, 61L);
        assertThat(retryAfter(service, "bob")).isEmpty();
    }

    private static Optional<Long> retryAfter(SyncService service, String user) {
        SyncMap<Long> calls = service.map(Topic.of("calls", Long.class).withInitial(() -> 0L));
        LeaseOptions window = LeaseOptions.ttlOnCreate(Duration.ofMinutes(1));
        if (calls.update(user, count -> count + 1, window).value() <= 10) {
            return Optional.empty();
        }
        return Optional.of(calls.timeToLive(user).orElse(Duration.ZERO).toSeconds() + 1);
    }

    private void show(Object text) {
        shown.add(text);
    }
}
