package io.distsync.admin;

import static io.distsync.testsupport.prerequisite.Prerequisite.CONNECTION;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.distsync.SyncMap;
import io.distsync.Topic;
import io.distsync.internal.recipe.inventory.StoreAccess;
import io.distsync.internal.recipe.queue.MinimumHoldMarkers;
import io.distsync.lease.LossReason;
import io.distsync.lease.Release;
import io.distsync.lock.LockGrant;
import io.distsync.lock.LockOptions;
import io.distsync.testsupport.prerequisite.Needs;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The cases for the kind {@code locks}. */
abstract class LockInventoryCases extends CoordinationTestBase {

    /** No renewal falls into a test, so only a notice can tell a holder about a release. */
    private static final LockOptions EXCLUSIVE = LockOptions.defaults().withLease(Duration.ofHours(1));

    private static final LockOptions SHARED = EXCLUSIVE.shared();

    private final List<CompletableFuture<Optional<LockGrant>>> requests = new CopyOnWriteArrayList<>();

    @Override
    ResourceKind kindOf(Node node) {
        return node.locks.inventory();
    }

    @AfterEach
    void releaseAll() {
        for (var request : requests) {
            if (!request.cancel(false)) {
                request.join().ifPresent(LockGrant::close);
            }
        }
    }

    private CompletableFuture<Optional<LockGrant>> request(Node node, String lock, LockOptions options) {
        var request = node.locks.tryLockAsync(lock, Duration.ofHours(1), options);
        requests.add(request);
        return request;
    }

    private LockGrant acquire(Node node, LockOptions options) {
        return granted(request(node, name, options));
    }

    private CompletableFuture<Optional<LockGrant>> enqueue(Node node, LockOptions options) {
        int before = (int) detail("waiterCount");
        var request = request(node, name, options);
        eventually().until(() -> detail("waiterCount").equals(before + 1));
        return request;
    }

    private static LockGrant granted(CompletableFuture<Optional<LockGrant>> request) {
        assertThat(request).succeedsWithin(BOUND);
        return request.join().orElseThrow();
    }

    private static CompletableFuture<LossReason> loss(LockGrant grant) {
        CompletableFuture<LossReason> lost = new CompletableFuture<>();
        grant.onLost(lost::complete);
        return lost;
    }

    private Instant holderSince() {
        return Instant.parse((String) column("holders", "since").get(0));
    }

    @Test
    @DisplayName("O10: shared holders hold together, and a shared request behind an exclusive one waits")
    void holdersAndWaiters() {
        Node a = new Node(nodes);
        Node b = new Node(nodes);
        LockGrant first = acquire(a, SHARED);
        LockGrant second = acquire(b, SHARED);
        var writer = enqueue(b, EXCLUSIVE);
        var unused = enqueue(a, SHARED);

        assertThat(column("holders", "owner")).containsExactly(a.name(), b.name());
        assertThat(column("holders", "token"))
                .containsExactly(first.token().toString(), second.token().toString());
        assertThat(column("waiters", "owner")).containsExactly(b.name(), a.name());
        assertThat(find().problems()).isEmpty();
        assertThat(find().actions()).hasSize(2);
        assertThat(operator.service().status().topics()).isEmpty();

        Resource part = kind.find(name, ResourceQuery.defaults().withLimit(1).withCursor("1"))
                .orElseThrow();
        assertThat(part.actions())
                .extracting(Resource.Offer::expected)
                .containsExactly(second.token().toString());

        first.close();
        second.close();
        assertThat(column("holders", "token"))
                .containsExactly(granted(writer).token().toString());
    }

    @Test
    @DisplayName("O11: the age of a holder counts from its grant, and not from its request")
    void ageExcludesTheWait() {
        Node a = new Node(nodes);
        Node b = new Node(nodes);
        Instant start = a.time().instant();
        LockGrant first = acquire(a, EXCLUSIVE);
        assertThat(holderSince()).isBetween(start, a.time().instant());
        var second = enqueue(b, EXCLUSIVE);

        b.wakeAfter(Duration.ofMinutes(5));
        Instant released = b.time().instant();
        first.close();
        granted(second);

        eventually()
                .untilAsserted(() ->
                        assertThat(holderSince()).isBetween(released, b.time().instant()));
    }

    @Test
    @DisplayName("O12: a filter finds the given names of busy locks, whether or not they are escaped")
    void names() {
        Node a = new Node(nodes);
        List<String> busy = List.of(name + ":plain", name + " nightly report", name + ":M\u00fcller");
        busy.forEach(lock -> granted(request(a, lock, EXCLUSIVE)));
        granted(request(a, name + ":free", EXCLUSIVE)).close();

        assertThat(list(name)).extracting(Resource::name).hasSameElementsAs(busy);
        assertThat(list(ResourceQuery.defaults().withFilter(name).withLimit(2)))
                .extracting(Resource::name)
                .hasSameElementsAs(busy);
        Resource report = list(name + " nightly report").get(0);
        assertThat(kind.find(report.id(), ResourceQuery.defaults())).isPresent();
        assertThat(kind.find(report.name(), ResourceQuery.defaults()).map(Resource::id))
                .contains(report.id());
        assertThat(kind.find(name + ":free", ResourceQuery.defaults())).isEmpty();
    }

    @Test
    @DisplayName("O12: a filter misses no lock whose name is truncated, and finds a Spring Integration key")
    void longNames() {
        Node a = new Node(nodes);
        String order = name + " f\u00fcr M\u00fcller".repeat(20) + ", Nr. 4711";
        String key = "integration:" + name + " a b";
        var grants = List.of(granted(request(a, order, EXCLUSIVE)), granted(request(a, key, EXCLUSIVE)));
        Resource truncated = kind.find(order, ResourceQuery.defaults()).orElseThrow();

        for (String filter : List.of(order, "4711", truncated.name())) {
            assertThat(list(filter)).extracting(Resource::id).contains(truncated.id());
        }
        assertThat(list(key))
                .extracting(Resource::id)
                .contains(kind.find(key, ResourceQuery.defaults()).orElseThrow().id());
        grants.forEach(grant -> grant.close());
    }

    @Test
    @DisplayName("O13: an undecodable entry is a problem of its lock, and can be released")
    void undecodableEntry() {
        granted(request(operator, name + ":sound", EXCLUSIVE));
        tamper("lock:" + name, garbage("q/1"));

        assertThat(list(name)).extracting(Resource::name).containsOnly(name, name + ":sound");
        assertThat(find().problems()).containsExactly("The entry 'q/1' cannot be decoded.");
        assertThat(find().toString()).doesNotContain("secret");

        kind.perform(offered("release"));
        acquire(operator, EXCLUSIVE);
    }

    @Test
    @DisplayName("O14: a release reaches the holder before its renewal, and never hits a successor on the same node")
    void releaseConnectedHolder() {
        Node a = new Node(nodes);
        LockGrant old = acquire(a, EXCLUSIVE);
        var lost = loss(old);
        var next = enqueue(a, EXCLUSIVE);
        assertWarnsAboutFencing();
        Action release = offered("release");

        kind.perform(release);

        assertThat(lost).succeedsWithin(BOUND).isEqualTo(LossReason.GONE);
        LockGrant successor = granted(next);
        assertThat(successor.token()).isGreaterThan(old.token());
        assertStale(release);
        assertStale(new Action("locks", name, "release", offered("release").target(), release.expected(), Map.of()));
        assertThat(old.release()).isEqualTo(Release.ALREADY_LOST);
        assertThat(column("holders", "token")).containsExactly(successor.token().toString());

        var lostAgain = loss(successor); // The node follows the notices by now.
        kind.perform(offered("release"));
        assertThat(lostAgain).succeedsWithin(BOUND).isEqualTo(LossReason.GONE);
    }

    @Test
    @DisplayName("O14: a released holder that is cut off continues, is fenced, and harms nobody when it returns")
    @Needs(CONNECTION)
    void releaseCutOffHolder() {
        Node a = new Node(nodes);
        LockGrant old = acquire(a, EXCLUSIVE);
        var next = enqueue(new Node(nodes), EXCLUSIVE);
        a.cut();

        kind.perform(offered("release"));

        LockGrant successor = granted(next);
        assertThat(old.isValid()).isTrue();
        try (SyncMap<String> guarded = operator.service().map(Topic.of("guarded:" + name, String.class))) {
            assertThat(List.of(successor, old))
                    .map(grant -> guarded.commit(
                                    commit -> commit.fence("x", grant.token().version()))
                            .isCommitted())
                    .containsExactly(true, false);
        }
        a.heal();
        assertThat(loss(old)).succeedsWithin(BOUND).isEqualTo(LossReason.GONE);
        assertThat(old.release()).isEqualTo(Release.ALREADY_LOST);
        assertThat(column("holders", "token")).containsExactly(successor.token().toString());
    }

    @Test
    @DisplayName("O14: a released holder that was paused releases only its own grant")
    void releasePausedHolder() {
        Node a = new Node(nodes);
        LockGrant old = acquire(a, EXCLUSIVE);
        a.wakeAfter(Duration.ofHours(2));

        kind.perform(offered("release"));

        LockGrant successor = acquire(operator, EXCLUSIVE);
        assertThat(old.release()).isEqualTo(Release.ALREADY_LOST);
        assertThat(column("holders", "token")).containsExactly(successor.token().toString());
    }

    @Test
    @DisplayName("O15: a minimum hold is listed without a holder, and can be released")
    void minimumHold() {
        MinimumHoldMarkers markers = new MinimumHoldMarkers(operator.service(), operator.time());
        LockGrant grant = acquire(operator, EXCLUSIVE);
        assertThat(markers.begin(name, Duration.ofHours(1))).isTrue();
        assertThat(list(name).get(0).actions()).hasSize(2);
        grant.close();

        assertThat(list(name).get(0).details()).containsEntry("holderCount", 0).containsKey("minimumHold");
        Action release = offered("release");
        kind.perform(release);

        assertThat(list(name)).isEmpty();
        assertThat(markers.begin(name, Duration.ofHours(1))).isTrue();
        assertStale(release);
    }

    @Test
    @DisplayName("O16: an action keeps the options of the topic")
    void options() {
        StoreAccess store = new StoreAccess(operator.service());
        acquire(operator, EXCLUSIVE);
        var before = store.describe("lock:" + name).orElseThrow().options();

        kind.perform(offered("release"));

        assertThat(store.describe("lock:" + name).orElseThrow().options()).isEqualTo(before);
    }

    @Test
    @DisplayName("O16: a malformed action or cursor is rejected")
    void malformedRequests() {
        String token = "0000000000000001-0000000000000001";
        for (Action action : List.of(
                new Action("locks", name, "steal", "q/1", token, Map.of()),
                new Action("locks", name, "release", "", token, Map.of()),
                new Action("locks", name, "release", "q/1", "", Map.of()),
                new Action("locks", "", "release", "q/1", token, Map.of()))) {
            assertThatIllegalArgumentException().as("%s", action).isThrownBy(() -> kind.perform(action));
        }
        ResourceQuery query = ResourceQuery.defaults().withCursor("x");
        assertThatIllegalArgumentException().isThrownBy(() -> kind.list(query));
        assertThatIllegalArgumentException().isThrownBy(() -> kind.find(name, query));
    }
}
