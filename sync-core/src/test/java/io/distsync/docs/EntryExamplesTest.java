package io.distsync.docs;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.CasResult;
import io.distsync.DistributedSync;
import io.distsync.LeaseOptions;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.error.AbsentStateException;
import java.time.Duration;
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
    private final List<Long> refusals = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void claim() {
        Topic<Integer> discounts = Topic.of("vouchers", Integer.class);
        Topic<String> statuses = Topic.of("orders", String.class);
        String code = "spring";
        String id = "4711";
        service.map(discounts).put(code, 10);
        service.map(statuses).put(id, "paid");

        claim(cluster.node(), code, id);
        claim(service, code, id);

        assertThat(shown).containsExactly("10 true", "null false");
        assertThatThrownBy(() -> claim(service, code, "unknown")).isInstanceOf(AbsentStateException.class);
    }

    private void claim(SyncService service, String code, String id) {
        SyncMap<Integer> vouchers = service.map(Topic.of("vouchers", Integer.class));
        Integer discount = vouchers.asMap().remove(code); // null if it was already redeemed

        SyncMap<String> orders = service.map(Topic.of("orders", String.class));
        Versioned<String> before = orders.getAndUpdate(id, status -> status.equals("paid") ? "shipping" : status);
        boolean isMine = before.value().equals("paid");

        show(discount + " " + isMine);
    }

    @Test
    void session() {
        String token = "valid";

        SyncMap<String> sessions = service.map(Topic.of("sessions", String.class));
        sessions.put(token, "ada", LeaseOptions.ttl(Duration.ofMinutes(30))); // At the login.
        boolean isLoggedIn = sessions.expire(token, Duration.ofMinutes(30)); // In each later request.

        assertThat(isLoggedIn).isTrue();
        assertThat(sessions.expire("expired", Duration.ofMinutes(30))).isFalse();
        assertThat(sessions.updateIfPresent("expired", user -> "bob")).isEmpty();
        assertThat(cluster.stored(sessions)).containsOnlyKeys("valid");
    }

    @Test
    void room() {
        SyncMap<Integer> rooms = cluster.node().map(Topic.of("rooms", Integer.class));
        joinAndLeave();
        assertThat(cluster.stored(rooms)).isEmpty();

        rooms.put("lobby", 1);
        joinAndLeave();
        assertThat(cluster.stored(rooms)).isEqualTo(Map.of("lobby", 1));
    }

    private void joinAndLeave() {
        SyncMap<Integer> rooms = service.map(Topic.of("rooms", Integer.class));
        // A member joins.
        rooms.compute("lobby", members -> Optional.of(members.orElse(0) + 1));
        // A member leaves. The last member removes the room.
        rooms.compute("lobby", members -> members.map(count -> count - 1).filter(count -> count > 0));
    }

    @Test
    void featureFlag() {
        SyncMap<Boolean> remote = cluster.node().map(Topic.of("flags", Boolean.class));
        remote.put("new-checkout", true);

        SyncMap<Boolean> flags = service.map(Topic.of("flags", Boolean.class).withInitial(() -> false));
        DistributedSync<Boolean> newCheckout = flags.sync("new-checkout");
        boolean isEnabled = newCheckout.get();

        assertThat(isEnabled).isTrue();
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
        CasResult<String> result = requests.putIfAbsent(requestId, orderId, LeaseOptions.ttl(Duration.ofDays(1)));
        boolean isFirst = result.isCommitted();
        String storedOrderId = result.current().value();

        show((isFirst ? "created " : "already created ") + storedOrderId);
    }

    @Test
    void rateLimit() {
        List<SyncService> nodes = List.of(service, cluster.node());

        IntStream.range(0, 15).forEach(i -> admit(nodes.get(i % 2), "ada"));
        admit(service, "bob");

        assertThat(refusals).hasSize(5).allMatch(seconds -> seconds >= 1 && seconds <= 61);
    }

    private void admit(SyncService service, String user) {
        SyncMap<Long> calls = service.map(Topic.of("calls", Long.class).withInitial(() -> 0L));
        LeaseOptions window = LeaseOptions.ttlOnCreate(Duration.ofMinutes(1));
        if (calls.update(user, count -> count + 1, window).value() > 10) {
            long seconds = calls.timeToLive(user).orElse(Duration.ZERO).toSeconds() + 1;
            refuse(seconds);
        }
    }

    private void refuse(long seconds) {
        refusals.add(seconds);
    }

    private void show(Object text) {
        shown.add(text);
    }
}
